package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import dev.keelson.member.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All builds report the same version in their status, so only their build ids show an upgrade. */
@Tag("extended")
class DoctorUpgradeTest {
  private static final String UNFINISHED = "unfinished upgrade: ";

  @TempDir private Path folder;

  @Test
  @Tag("extended")
  void doctorAndStatusReportAnUpgradeUntilItIsFinished() {
    var released = ReleasedProgram.compiled();
    assumeTrue(released.isPresent(), "needs the released commit in this clone");
    Clusters.with(
        released.orElseThrow(),
        2,
        cluster -> {
          upgrade(cluster.members().getFirst());

          String behind = "(no build id) on " + cluster.members().getLast().spec().name();
          for (String command : List.of("doctor", "status")) {
            await()
                .atMost(Clusters.PATIENCE)
                .untilAsserted(
                    () ->
                        assertThat(run(command, cluster))
                            .contains(UNFINISHED, behind)
                            .doesNotContain("ACT NOW"));
          }

          upgrade(cluster.members().getLast());
          awaitNothingToDo(cluster);
        });
  }

  private static void upgrade(MemberProcess member) {
    member.stop();
    member.become(Programs.underTest());
    member.start();
    member.awaitServing();
  }

  private void awaitNothingToDo(ProcessCluster cluster) {
    await()
        .atMost(Clusters.PATIENCE)
        .untilAsserted(
            () -> {
              assertThat(run("doctor", cluster)).doesNotContain("ACT NOW", "Error", UNFINISHED);
              assertThat(run("status", cluster)).contains("leader").doesNotContain(UNFINISHED);
            });
  }

  private String run(String command, ProcessCluster cluster) throws IOException {
    var words = new ArrayList<>(Program.Keelson.plain().java());
    words.addAll(List.of(command, "--endpoints=" + String.join(",", cluster.endpoints())));
    Path log = Files.createTempFile(folder, command, ".log");
    try (var process = new TestProcess(words, Map.of(), log)) {
      process.start();
      var _ = process.awaitExit();
      return process.logText();
    }
  }
}
