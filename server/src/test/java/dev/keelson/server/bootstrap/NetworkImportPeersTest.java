package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThatCode;

import dev.keelson.machine.net.ReservedPort;
import dev.keelson.server.cluster.EtcdData;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NetworkImportPeersTest {
  /** An event loop that is busy when it is shut down may leave its listener open. */
  @Test
  void portsAreFreeForTheMemberOnceTheAnnouncementIsClosed() throws ConfigException {
    try (var clients = ReservedPort.any();
        var peers = ReservedPort.any()) {
      var config =
          ServerConfig.of(
              "--listen-client-urls=http://" + clients.endpoint(),
              "--advertise-client-urls=http://" + clients.endpoint(),
              "--listen-peer-urls=http://" + peers.endpoint());
      var companions = new NetworkImportPeers(config, new NetworkMemberLookup(Optional.empty()));
      var data = new EtcdData(7, companions.self(1, false), 1, 1);

      assertThatCode(
              () -> {
                for (int round = 0; round < 100; round++) {
                  try (var _ = companions.announce(data, List.of())) {
                    connect(round % 2 == 0 ? clients : peers);
                  }
                }
              })
          .doesNotThrowAnyException();
    }
  }

  private static void connect(ReservedPort port) throws IOException {
    new Socket(InetAddress.ofLiteral("127.0.0.1"), port.number()).close();
  }
}
