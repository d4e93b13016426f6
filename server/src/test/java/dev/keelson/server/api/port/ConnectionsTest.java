package dev.keelson.server.api.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.server.config.ServerConfig.Connections;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Pings in both directions, and ports that are shared. */
@Timeout(120)
class ConnectionsTest {
  private static final long MILLI = 1_000_000;
  private static final long HOUR = 3_600_000 * MILLI;
  private static final ListenAddress ANY =
      TestPort.listener(false, ListenAddress.Serves.EVERYTHING);

  @Test
  void aClientThatPingsMoreOftenThanItMayIsDisconnected() throws IOException {
    try (var port = TestPort.start(ANY, new Connections(false, HOUR, 0, 0));
        var client = new RawHttp2(port.address())) {
      assertThat(client.pingUntilGoodbye(10)).endsWith("too_many_pings");
    }
  }

  @Test
  void aClientThatAnswersNoPingIsDisconnected() throws IOException {
    var connections = new Connections(false, HOUR, 10 * MILLI, 10 * MILLI);
    try (var port = TestPort.start(ANY, connections);
        var client = new RawHttp2(port.address())) {
      client.awaitEnd();
    }
  }

  @Test
  void aPortIsSharedByThoseWhoAskForIt() {
    var sharing = new Connections(true, HOUR, 0, 0);
    try (var first = TestPort.start(ANY, sharing)) {
      var same = new ListenAddress(first.address(), false, ListenAddress.Serves.EVERYTHING);
      try (var second = TestPort.start(same, sharing)) {
        assertThat(second.address()).isEqualTo(first.address());
      }
      assertThatThrownBy(() -> TestPort.start(same, TestPort.CONNECTIONS))
          .hasMessageContaining("Failed to bind");
    }
  }
}
