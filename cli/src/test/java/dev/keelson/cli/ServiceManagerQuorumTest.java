package dev.keelson.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.service.ServiceManager;
import dev.keelson.machine.net.ReservedPort;
import dev.keelson.server.KeelsonServer;
import dev.keelson.server.config.ServerConfig;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What systemd is told of a member that is started before the others of its cluster. */
@Timeout(120)
@Tag("full")
class ServiceManagerQuorumTest {
  @TempDir private Path directory;
  private final LinkedBlockingQueue<String> told = new LinkedBlockingQueue<>();

  @Test
  @Tag("OP12")
  void aMemberIsStartedOnceItsClusterHasAQuorum() throws Exception {
    String socket = directory.resolve("notify").toString();
    var manager = ServiceManager.of(Map.of("NOTIFY_SOCKET", socket));
    try (var systemd = new SystemdSocket();
        var peerOfA = ReservedPort.any();
        var peerOfB = ReservedPort.any()) {
      systemd.listen(socket, told::add);
      String cluster = "a=" + peerOfA.url() + ",b=" + peerOfB.url();
      try (var a = KeelsonServer.start(member("a", peerOfA.url(), cluster))) {
        var reporting =
            Thread.ofVirtual()
                .start(
                    () -> {
                      try {
                        manager.started(a);
                      } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                      }
                    });
        assertThat(a.status().hasLeader()).isFalse();
        assertThat(told).isEmpty();

        try (var _ = KeelsonServer.start(member("b", peerOfB.url(), cluster))) {
          assertThat(told.poll(60, TimeUnit.SECONDS)).isEqualTo("READY=1");
          assertThat(a.status().hasLeader()).isTrue();
          reporting.join();
        }
      }
    }
  }

  private ServerConfig member(String name, String peers, String cluster) throws Exception {
    return ServerConfig.of(
        "--name=" + name,
        "--data-dir=" + directory.resolve(name),
        "--listen-client-urls=http://127.0.0.1:0",
        "--advertise-client-urls=http://127.0.0.1:1",
        "--listen-peer-urls=" + peers,
        "--initial-advertise-peer-urls=" + peers,
        "--initial-cluster=" + cluster);
  }
}
