package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.embedded.ClientCertificate;
import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.member.testing.Etcdctl;
import dev.keelson.member.testing.External;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clients of other projects over TLS, on members with authentication on: their certificate makes
 * them the user {@code root}.
 */
@Timeout(300)
@Tag("AU22")
@Tag("full")
@Tag("safety")
class SecureClientsTest {
  private static final ByteSequence ROOT = ByteSequence.from("root", StandardCharsets.UTF_8);
  private static EmbeddedCluster cluster;

  @BeforeAll
  static void startWithAuthentication() throws Exception {
    cluster = EmbeddedCluster.builder().members(3).tls().flag("election-timeout", "5000").start();
    try (Client client = jetcd()) {
      var auth = client.getAuthClient();
      auth.userAdd(ROOT, ROOT).get(60, TimeUnit.SECONDS);
      auth.userGrantRole(ROOT, ROOT).get(60, TimeUnit.SECONDS);
      auth.authEnable().get(60, TimeUnit.SECONDS);
    }
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  private static ClientCertificate certificate() {
    return cluster.clientCertificate().orElseThrow();
  }

  private static Client jetcd() throws IOException {
    ClientCertificate own = certificate();
    return Client.builder()
        .endpoints(cluster.endpoints().toArray(String[]::new))
        .sslContext(
            tls ->
                tls.trustManager(own.authority().toFile())
                    .keyManager(own.certificate().toFile(), own.key().toFile()))
        .build();
  }

  @Test
  void jetcdReadsAndWrites() throws IOException {
    try (Client client = jetcd()) {
      JetcdTest.putsGetsAndDeletes(client.getKVClient());
      JetcdTest.comparesAndSwaps(client.getKVClient());
    }
  }

  @Test
  @Tag("full")
  void etcdctlReadsWritesAndAdministers() {
    External.needsEtcdctl();
    assertThat(etcdctl("put", "ctl/a", "1").out()).isEqualTo("OK\n");
    assertThat(etcdctl("get", "ctl/a").out()).isEqualTo("ctl/a\n1\n");
    assertThat(etcdctl("user", "list").out()).isEqualTo("root\n");
    assertThat(etcdctl("endpoint", "status", "--cluster").out().lines())
        .hasSize(3)
        .allMatch(line -> line.startsWith("https://"));

    var stranger = new Etcdctl(cluster.endpoints()).run("get", "ctl/a", "--command-timeout=2s");
    assertThat(stranger.exitCode()).as("without a certificate").isEqualTo(1);
  }

  private static Etcdctl.Result etcdctl(String... arguments) {
    ClientCertificate own = certificate();
    var security =
        Stream.of(
            "--cacert=" + own.authority(), "--cert=" + own.certificate(), "--key=" + own.key());
    var result =
        new Etcdctl(cluster.endpoints())
            .run(Stream.concat(security, Stream.of(arguments)).toArray(String[]::new));
    assertThat(result.exitCode()).as(result.err()).isZero();
    return result;
  }

  @Test
  @Tag("full")
  void pythonReadsWritesAndWatches(@TempDir Path scratch) throws Exception {
    External.needsPythonEtcd3();
    ClientCertificate own = certificate();
    Path program = scratch.resolve("client.py");
    try (InputStream source = SecureClientsTest.class.getResourceAsStream("client.py")) {
      Files.write(program, Objects.requireNonNull(source).readAllBytes());
    }
    Path output = scratch.resolve("output");
    String endpoint = cluster.endpoint(0);
    var process =
        new ProcessBuilder(
                List.of(
                    External.PYTHON.toString(),
                    program.toString(),
                    endpoint.substring(endpoint.lastIndexOf(':') + 1),
                    own.authority().toString(),
                    own.certificate().toString(),
                    own.key().toString()))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor(120, TimeUnit.SECONDS)).as("it ends").isTrue();
    } finally {
      process.destroyForcibly();
    }
    assertThat(Files.readString(output)).isEqualTo("done\n");
  }
}
