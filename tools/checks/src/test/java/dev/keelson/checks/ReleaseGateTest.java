package dev.keelson.checks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A release requires that the last run of every shard on its current inputs has passed. */
@Tag("full")
@Tag("safety")
class ReleaseGateTest {
  private static final List<String> SHARDS = List.of("one", "two");

  @TempDir private Path clone;

  /** The real scripts, with shards that run $ACTION, and a build that stops at its first step. */
  @BeforeEach
  void createRepository() throws Exception {
    run(
        """
        git init -q && git config user.name test && git config user.email test@localhost
        git config commit.gpgsign false
        tar -c -C "$ROOT" .ci .gitignore .mvn deploy/release.sh tools/build | tar -x
        echo -Drevision=1.0.0 >.mvn/maven.config && echo '## 1.0.0' >CHANGELOG.md
        mkdir docs && echo '# Results' >docs/results.md
        echo 'all_shards=(one two); install_programs() { :; }' >>.ci/shards.sh
        echo 'inputs_of() { echo "$1"; }' >>.ci/inputs.sh
        echo 'shard() { eval "$ACTION"; }' >>.ci/shards.sh
        echo 'require() { exit 1; }' >>tools/build/machine.sh
        git add -A && git commit -qm first
        """);
  }

  static LongStream seeds() {
    return Seeds.of(ReleaseGateTest.class, 1);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void pendingShardsMatchAModel(long seed) throws Exception {
    var random = new Random(seed);
    Map<String, Boolean> passed = new HashMap<>();
    Map<String, Boolean> saved = new HashMap<>();
    for (int step = 0; step < 40; step++) {
      String shard = pick(random, SHARDS);
      switch (random.nextInt(8)) {
        case 0 -> {
          change(shard + "/input");
          passed.remove(shard);
          saved.remove(shard);
        }
        case 1 -> change("README.md");
        case 2 -> {
          run(".ci/run --save && git add -A && git commit -qm results --allow-empty");
          saved = new HashMap<>(passed);
        }
        case 3 -> {
          run("git clean -qfdx");
          passed = new HashMap<>(saved);
        }
        case 4 -> run("ACTION='touch edited' .ci/run --shard " + shard + " && rm edited");
        default -> {
          String exit = pick(random, List.of("0", "0", "0", "1", "77"));
          String action = "step test sh -c \"exit %s\"".formatted(exit);
          if (random.nextBoolean()) {
            action = "start_in_background " + action + "; await_background";
          }
          run("ACTION='%s' .ci/run --shard %s || :".formatted(action, shard));
          passed.put(shard, exit.equals("0"));
        }
      }
      var model = passed;
      assertThat(run(".ci/run --pending").lines())
          .as("after step %d", step)
          .isEqualTo(SHARDS.stream().filter(name -> !model.getOrDefault(name, false)).toList());
    }
  }

  @Test
  void releaseStartsOnlyAfterEveryShardHasPassed() throws Exception {
    run("ACTION=: .ci/run --shard one");
    assertThat(run("! deploy/release.sh")).contains("have not passed on this product code: two\n");

    run("ACTION=: .ci/run --all");
    assertThat(run("! deploy/release.sh")).contains("failed to prepare machine");
    assertThat(clone.resolve("target/release")).doesNotExist();

    assertThat(releaseWithResults("Not yet measured")).contains("the results page is incomplete");
    assertThat(releaseWithResults("Native: not profiled")).contains("a loss without its cause");
    assertThat(releaseWithResults("Losses without a known cause"))
        .contains("a loss without its cause");
    assertThat(
            releaseWithResults(
                "**Warning:** Keelson lost writes or needed an operator in `damage`."))
        .contains("reports that Keelson lost writes");

    assertThat(run("touch edited && ! deploy/release.sh")).contains("commit or remove", "edited");
  }

  private String releaseWithResults(String page) throws IOException, InterruptedException {
    Files.writeString(clone.resolve("docs/results.md"), page + "\n");
    change("docs/results.md");
    return run("! deploy/release.sh");
  }

  private static String pick(Random random, List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private void change(String file) throws IOException, InterruptedException {
    Files.createDirectories(clone.resolve(file).getParent());
    run("echo change >>" + file + " && git add -A && git commit -qm change");
  }

  private String run(String script) throws IOException, InterruptedException {
    return Shell.run(clone, script);
  }
}
