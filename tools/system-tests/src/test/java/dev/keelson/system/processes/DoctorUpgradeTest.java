package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.cli.ctl.Run;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.testing.Release;
import dev.keelson.testing.Tier;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** All builds report the same version in their status, so only their build ids show an upgrade. */
@Tag("full")
@Tag("safety")
class DoctorUpgradeTest {
  private static final String UNFINISHED = "unfinished upgrade: ";

  static Stream<Release> releases() {
    return Release.all().stream().filter(release -> release.isNewest() || Tier.isExtended());
  }

  @ParameterizedTest
  @MethodSource("releases")
  void doctorAndStatusReportAnUpgradeUntilItIsFinished(Release release) {
    String build = release.equals(Release.all().getFirst()) ? "no build id" : release.commit();
    Clusters.with(
        ReleasedProgram.of(release),
        2,
        cluster -> {
          upgrade(cluster.members().getFirst());

          String behind = "\\(" + build + "\\w*\\) on " + cluster.members().getLast().spec().name();
          for (String command : List.of("doctor", "status")) {
            await()
                .atMost(Clusters.PATIENCE)
                .untilAsserted(
                    () ->
                        assertThat(run(command, cluster))
                            .contains(UNFINISHED)
                            .containsPattern(behind)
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

  private static void awaitNothingToDo(ProcessCluster cluster) {
    await()
        .atMost(Clusters.PATIENCE)
        .untilAsserted(
            () -> {
              assertThat(run("doctor", cluster)).doesNotContain("ACT NOW", "Error", UNFINISHED);
              assertThat(run("status", cluster)).contains("leader").doesNotContain(UNFINISHED);
            });
  }

  private static String run(String command, ProcessCluster cluster) {
    String endpoints = "--endpoints=" + String.join(",", cluster.endpoints());
    return Run.of(List.of(command, endpoints), "", Map.of()).said();
  }
}
