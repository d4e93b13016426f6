package dev.keelson.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.ctl.Run;
import dev.keelson.client.KeelsonClient;
import dev.keelson.member.testing.TestProcess;
import dev.keelson.server.KeelsonServer;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.testing.MissingPrivilege;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster on link-local IPv6 addresses, in a network namespace of its own. */
@Tag("full")
class LinkLocalTest {
  private static final String NETWORK =
      """
      PATH=$PATH:/usr/sbin:/sbin
      ip link set lo up
      ip link add v0 type veth peer name v-1.a
      for link in v0 v-1.a; do ip link set $link addrgenmode none up; done
      ip address add fe80::1/64 dev v0 nodad
      ip address add fe80::2/64 dev v-1.a nodad
      exec "$@"
      """;

  @TempDir private Path folder;

  private TestProcess inNamespace(String... program) throws IOException {
    var command = new ArrayList<>(List.of("unshare", "-rn", "sh", "-ec", NETWORK, "sh"));
    command.addAll(List.of(program));
    return KeelsonProcess.start(folder, Map.of(), command);
  }

  @Test
  void membersAndClientsUseTheZoneOfAUrl() throws IOException {
    try (var probe = inNamespace("true")) {
      MissingPrivilege.skipUnless(
          probe.awaitExit() == 0, "needs a network namespace with IPv6: " + probe.logText());
    }
    try (var scenario =
        inNamespace(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx512m",
            "-XX:TieredStopAtLevel=1",
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            System.getProperty("java.class.path"),
            Scenario.class.getName())) {
      assertThat(scenario.awaitExit()).as(scenario.logText()).isZero();
    }
  }

  /** Runs in the namespace, where every port is free. */
  static final class Scenario {
    private static final String A = "http://[fe80::1%25v0]:4001";
    private static final String B = "http://[fe80::2%25v-1.a]:4002";
    private static final String PEER_A = "https://[fe80::2%25v-1.a]:5001";
    private static final String PEER_B = "https://[fe80::1%25v0]:5002";

    private Scenario() {}

    static void main() throws Exception {
      try (var _ = start("a", A, PEER_A, "https://[::]:5001", "--initial-cluster=a=" + PEER_A)) {
        assertThat(run("member add b --peer-urls=" + PEER_B)).contains("b=" + PEER_B);
        String both = "--initial-cluster=a=" + PEER_A + ",b=" + PEER_B;
        try (var _ = start("b", B, PEER_B, PEER_B, both, "--initial-cluster-state=existing");
            var client =
                KeelsonClient.builder().endpoints(B).callTimeout(Duration.ofMinutes(1)).build()) {
          assertThat(run("put k v --endpoints=" + B)).isEqualTo("OK\n");
          assertThat(client.cluster().members()).hasSize(2);
          assertThat(run("get k --print-value-only --endpoints=[fe80::1%v0]:4001"))
              .isEqualTo("v\n");
          assertThat(run("doctor --endpoints=" + B))
              .contains("accepts requests from any web origin")
              .doesNotContain("does not serve");
        }
      }
      System.exit(0);
    }

    private static KeelsonServer start(
        String name, String client, String peer, String listenPeer, String... more)
        throws Exception {
      var flags =
          Stream.of(
              "--name=" + name,
              "--data-dir=" + name,
              "--peer-auto-tls",
              "--listen-client-urls=" + client,
              "--advertise-client-urls=" + client,
              "--listen-peer-urls=" + listenPeer,
              "--initial-advertise-peer-urls=" + peer);
      return KeelsonServer.start(
          ServerConfig.of(Stream.concat(flags, Stream.of(more)).toArray(String[]::new)));
    }

    private static String run(String line) {
      return Run.of(
              line + " --dial-timeout=60s --command-timeout=60s", Map.of("ETCDCTL_ENDPOINTS", A))
          .said();
    }
  }
}
