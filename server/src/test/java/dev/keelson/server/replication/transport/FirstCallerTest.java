package dev.keelson.server.replication.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.net.ReservedPort;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class FirstCallerTest {
  /** An event loop that is busy when it is shut down may leave its listener open. */
  @Test
  void peerPortIsFreeForTheMemberAfterwards() throws IOException {
    try (var port = ReservedPort.any()) {
      var config = TransportConfig.defaults(List.of("http://" + port.endpoint()), "3.7.1");

      for (int round = 0; round < 500; round++) {
        assertThat(FirstCaller.await(config, 7, Duration.ZERO)).isEmpty();
      }
    }
  }
}
