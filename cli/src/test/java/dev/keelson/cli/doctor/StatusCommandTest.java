package dev.keelson.cli.doctor;

import static dev.keelson.cli.doctor.DrillCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.ctl.Run;
import dev.keelson.embedded.EmbeddedCluster;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class StatusCommandTest {
  @Test
  void showsTheTermAndIndexOfAMemberWithoutALeader() {
    try (var cluster = EmbeddedCluster.start(3)) {
      String survivor = cluster.endpoints().getFirst();
      cluster.kill(1);
      cluster.kill(2);
      var environment = Map.of("ETCDCTL_ENDPOINTS", survivor);

      soon()
          .untilAsserted(
              () ->
                  assertThat(Run.of("status --command-timeout=30s", environment).said())
                      .containsPattern("no leader +3\\.\\S+ +\\S+ \\S*B +\\d+ +\\d+"));
    }
  }
}
