package dev.keelson.cli.up;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.embedded.EmbeddedCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class StatusProbeTest {
  @Test
  @Tag("full")
  void statusNamesMemberLeaderAndTerm() {
    try (var cluster = EmbeddedCluster.start(1)) {
      String endpoint = cluster.endpoints().getFirst();
      int port = Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1));

      var status = new StatusProbe(60_000, Optional.empty()).status(port).orElseThrow();

      assertThat(status.leaderId()).isNotZero().isEqualTo(status.memberId());
      assertThat(status.term()).isPositive();
    }
  }

  @Test
  @Timeout(120)
  void whoAcceptsAndSaysNothingIsNotHealthyAndHasNoStatus() throws IOException {
    try (var silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      var probe = new StatusProbe(50, Optional.empty());

      assertThat(probe.isHealthy(silent.getLocalPort())).isFalse();
      assertThat(probe.status(silent.getLocalPort())).isEmpty();
    }
  }

  @Test
  void whoIsNotThereIsNotHealthyAndHasNoStatus() throws IOException {
    // Bound but not listening, so that no other process can listen there.
    try (var bound = new Socket()) {
      bound.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      int free = bound.getLocalPort();

      assertThat(new StatusProbe(1_000, Optional.empty()).isHealthy(free)).isFalse();
      assertThat(new StatusProbe(1_000, Optional.empty()).status(free)).isEmpty();
    }
  }
}
