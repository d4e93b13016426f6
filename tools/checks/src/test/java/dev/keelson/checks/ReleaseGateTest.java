package dev.keelson.checks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A release needs the gate on its own files, and every other shard on an ancestor since the version
 * was set, unless the paths that the shard tests have changed.
 */
@Tag("full")
@Tag("safety")
class ReleaseGateTest {
  private static final List<String> SHARDS = List.of("gate", "helm", "other");
  private static final String CHART = "deploy/helm/chart";

  @TempDir private Path clone;

  /** A shard's last run, and the number of changes that preceded it. */
  private record Run(boolean passed, int changesBefore) {}

  /** The real scripts, with shards that run $ACTION, and a build that stops at its first step. */
  @BeforeEach
  void createRepository() throws Exception {
    run(
        """
        git init -q && git config user.name test && git config user.email test@localhost
        git config commit.gpgsign false
        tar -c -C "$ROOT" .ci .gitignore .mvn deploy/release.sh tools/build | tar -x
        echo -Drevision=1.0.0 >.mvn/maven.config && echo '## 1.0.0' >CHANGELOG.md
        echo 'gate_shards=(gate) all_shards=(gate helm other)' >>.ci/shards.sh
        echo 'install_programs() { :; }' >>.ci/shards.sh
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
    Map<String, Run> runs = new HashMap<>();
    Map<String, Run> saved = new HashMap<>();
    var changes = new ArrayList<String>();
    boolean isSnapshot = false;
    for (int step = 0; step < 60; step++) {
      String shard = pick(random, SHARDS);
      switch (random.nextInt(16)) {
        case 0, 1, 2 -> {
          changes.add(pick(random, List.of("cli/message", "README.md", CHART)));
          change(changes.getLast());
        }
        case 3 -> {
          isSnapshot = random.nextInt(3) == 0;
          setVersion("2.0." + step + (isSnapshot ? "-SNAPSHOT" : ""));
          runs.clear();
          saved.clear();
        }
        case 4, 5 -> {
          run(".ci/run --save && git add -A && git commit -qm results --allow-empty");
          saved = new HashMap<>(runs);
        }
        case 6 -> {
          run("git clean -qfdx");
          runs = new HashMap<>(saved);
        }
        case 7 -> run("ACTION='touch edited' .ci/run --shard " + shard + " && rm edited");
        case 8 -> {
          change("abandoned");
          runShard(shard, random);
          run("git reset -q --hard HEAD~");
          runs.remove(shard);
        }
        default -> runs.put(shard, new Run(runShard(shard, random), changes.size()));
      }
      var pending = new ArrayList<String>();
      var untested = new ArrayList<String>();
      for (String name : SHARDS) {
        Run last = runs.getOrDefault(name, new Run(false, changes.size()));
        var later = changes.subList(last.changesBefore, changes.size());
        boolean needsAll = isSnapshot || name.equals("gate");
        if (!last.passed
            || (needsAll ? !later.isEmpty() : name.equals("helm") && later.contains(CHART))) {
          pending.add(name);
        }
        untested.add(name);
        untested.addAll(later);
      }
      assertThat(run(".ci/run --pending").lines()).as("step %d", step).isEqualTo(pending);
      assertThat(run(".ci/run --list | awk '{ print /^ / ? $NF : $1 }'").lines())
          .as("step %d", step)
          .isEqualTo(untested);
    }
  }

  /** Returns whether the shard has passed. One of its steps may run in a lane. */
  private boolean runShard(String shard, Random random) throws Exception {
    String exit = pick(random, List.of("0", "0", "0", "0", "1", "77"));
    String action = "step test sh -c \"exit %s\"; step next true".formatted(exit);
    if (random.nextBoolean()) {
      action = "steps() { %s; }; lane a steps; lane b true; await_lanes".formatted(action);
    }
    String output = run("ACTION='%s' .ci/run --shard %s || echo REJECTED".formatted(action, shard));
    assertThat(output.contains("REJECTED")).as(output).isEqualTo(!exit.equals("0"));
    return exit.equals("0");
  }

  @Test
  void lateFixRepeatsOnlyTheGateBeforeARelease() throws Exception {
    run("ACTION=: .ci/run --shard gate helm");
    assertThat(run("! deploy/release.sh")).contains("before this commit is released: other\n");

    run("ACTION=: .ci/run --all");
    change("cli/message");
    assertThat(run("! deploy/release.sh")).contains("before this commit is released: gate\n");

    run("ACTION=: .ci/run --all");
    assertThat(run("! deploy/release.sh")).contains("failed to prepare machine");
    assertThat(clone.resolve("target/release")).doesNotExist();

    assertThat(run("touch edited && ! deploy/release.sh")).contains("commit or remove", "edited");
  }

  @ParameterizedTest
  @ValueSource(strings = {"git merge -q --no-edit side", "git commit -q --amend -m reworded"})
  void earlierPassDoesNotHideAFailure(String operation) throws Exception {
    run("ACTION=: .ci/run --all && git checkout -qb side");
    change("side");
    run("ACTION=: .ci/run --shard other && git checkout -q -");
    change("main");
    run("! ACTION='step test false' .ci/run --shard other");

    assertThat(run(operation + " && .ci/run --pending").lines()).containsExactly("gate", "other");
  }

  @ParameterizedTest
  @CsvSource({"true, false", "false, true"})
  void failureInEitherOfTwoClonesBlocksUntilTheNextPass(String own, String other) throws Exception {
    String shard = "ACTION='step test %s' .ci/run --shard other || :";
    run("ACTION=: .ci/run --all; " + shard.formatted(own) + "; mv .keelson .git/own");
    run(shard.formatted(other) + "; .ci/run --save; rm -r .keelson; mv .git/own .keelson");

    assertThat(run(".ci/run --pending").lines()).containsExactly("other");
    assertThat(run("ACTION=: .ci/run --all >/dev/null; .ci/run --pending")).isEmpty();
  }

  @Test
  void failureCountsEvenIfItLeavesAFile() throws Exception {
    run("ACTION=: .ci/run --all; ! ACTION='touch core; step test false' .ci/run --shard other");

    assertThat(run("rm core; .ci/run --pending").lines()).containsExactly("other");
  }

  @ParameterizedTest
  @CsvSource({"raft/src/Node.java, 1", "storage/src/Wal.java, 1", "pom.xml, 1", "cli/message, 0"})
  void changeToTheCoreRepeatsItsExtendedTier(String file, int shards) throws Exception {
    change(file);

    assertThat(run(". .ci/selection.sh; shards_of_changed_paths HEAD~").lines())
        .filteredOn("extended-core"::equals)
        .hasSize(shards);
  }

  /** Each lane waits for the other, so they finish only if they run at the same time. */
  @Test
  void lanesRunInParallelAndReportTheirTimes() throws Exception {
    String output =
        run(
            """
            mkfifo .git/pipe
            export ACTION='lane a timeout 300 sh -c "echo hello >.git/pipe"
              lane b timeout 300 cat .git/pipe; await_lanes'
            .ci/run
            """);

    assertThat(output).contains("[b] hello\n");
    assertThat(output.substring(output.indexOf("== steps")))
        .containsPattern("== lane a: \\d+ s \\(CPU: \\d+ s user")
        .containsPattern("== lane b: \\d+ s \\(CPU: \\d+ s user");
  }

  private void setVersion(String version) throws Exception {
    run("echo -Drevision=" + version + " >.mvn/maven.config && git commit -qam version");
  }

  private static String pick(Random random, List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private void change(String file) throws IOException, InterruptedException {
    Files.createDirectories(clone.resolve(file).getParent());
    run("echo change >>" + file + " && git add -A && git commit -qm " + file);
  }

  private String run(String script) throws IOException, InterruptedException {
    return Shell.run(clone, script);
  }
}
