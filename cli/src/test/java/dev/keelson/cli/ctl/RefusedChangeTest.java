package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.machine.net.ReservedPort;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class RefusedChangeTest {
  @Test
  void refusedMemberAddIsNotReportedAsUncertain() {
    try (var cluster = EmbeddedCluster.builder().members(2).start();
        var peer = ReservedPort.any()) {
      cluster.stop(1);

      Run refused =
          Run.of(
              "member add third --command-timeout=60s --peer-urls=" + peer.url(),
              Map.of("ETCDCTL_ENDPOINTS", cluster.endpoint(0), "ETCDCTL_DIAL_TIMEOUT", "60s"));

      assertThat(refused).isEqualTo(new Run(1, "Error: etcdserver: unhealthy cluster\n"));

      String flags =
          " --peer-urls=127.0.0.1:1 --dial-timeout=60s --command-timeout=60s --endpoints="
              + cluster.endpoint(0);
      for (String line : List.of("member add third", "member update 1")) {
        Run invalid = Run.of(line + flags, Map.of());
        assertThat(invalid.said())
            .startsWith("Error: etcdserver: given member URLs are invalid")
            .contains("http://HOST:PORT");
        assertThat(invalid.exitCode()).isOne();
      }
    }
  }
}
