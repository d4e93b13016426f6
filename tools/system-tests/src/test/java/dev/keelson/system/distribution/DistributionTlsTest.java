package dev.keelson.system.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.cli.KeelsonProcess;
import dev.keelson.machine.net.ReservedPort;
import dev.keelson.server.KeelsonServer;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.tls.CertificateDirectory;
import dev.keelson.tls.CertificateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands over TLS, as they are installed. */
@Timeout(300)
@Tag("full")
class DistributionTlsTest {
  private static final Path DIST =
      Path.of(System.getProperty("keelson.root")).resolve("cli/target/dist");

  private static final String VERIFIES = "dev.keelson.tls.PathSearch";

  @TempDir private Path scratch;

  @Test
  void everyCommandVerifiesTheServerWithTheSharedVerifier() throws Exception {
    var directory = CertificateDirectory.open(scratch.resolve("ours"), Instant.now());
    CertificateFiles own = directory.member("m1", List.of("127.0.0.1"));
    CertificateFiles client = directory.client();
    Path ours = directory.authority();
    Path others = CertificateDirectory.open(scratch.resolve("others"), Instant.now()).authority();
    try (var clients = ReservedPort.any();
        var peers = ReservedPort.any();
        var member = KeelsonServer.start(config(clients.endpoint(), peers.url(), own, ours))) {
      String flags = " --endpoints=https://" + clients.endpoint() + " --dial-timeout=5s";
      String shown = " --cert=" + client.certificate() + " --key=" + client.key();

      var served = run("put a 1 --cacert=" + ours + shown + flags);
      assertThat(served.lines()).containsExactly("OK");
      assertThat(served.classes()).contains(VERIFIES);

      var again = run("get a --print-value-only --cacert=" + ours + shown + flags);
      assertThat(again.lines()).containsExactly("1");
      assertThat(again.classes()).contains(VERIFIES);

      // Both authorities have the same name.
      var refusing = run("get a --cacert=" + others + shown + flags);
      assertThat(refusing.lines().getLast())
          .contains(
              clients.endpoint() + ": the server's certificate is not signed by a trusted CA");
      assertThat(refusing.classes()).contains(VERIFIES);

      var refused = run("get a --cacert=" + ours + flags);
      assertThat(refused.lines().getLast())
          .containsPattern("Received fatal alert|rejected the client certificate");
      assertThat(member.isRunning()).isTrue();
    }
  }

  private ServerConfig config(String clients, String peers, CertificateFiles own, Path authority)
      throws Exception {
    return ServerConfig.of(
        "--name=m1",
        "--data-dir=" + scratch.resolve("data"),
        "--listen-client-urls=https://" + clients,
        "--advertise-client-urls=https://" + clients,
        "--listen-peer-urls=" + peers,
        "--initial-advertise-peer-urls=" + peers,
        "--initial-cluster=m1=" + peers,
        "--cert-file=" + own.certificate(),
        "--key-file=" + own.key(),
        "--trusted-ca-file=" + authority,
        "--client-cert-auth");
  }

  /** What a command said, and the classes that it loaded. */
  private record Ran(List<String> lines, String classes) {}

  /** Without a class cache, whose classes count as loaded. */
  private Ran run(String line) throws IOException, InterruptedException {
    Path classes = scratch.resolve("classes");
    var command = new ArrayList<String>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("@" + DIST.resolve("command.jvm"));
    command.add("-Djava.library.path=" + DIST.resolve("natives"));
    command.add("-Duser.home=" + scratch);
    command.add("-Xlog:class+load:file=" + classes);
    command.addAll(List.of("-cp", classPath(), "dev.keelson.cli.Main"));
    command.addAll(List.of(line.split(" ")));
    try (var keelson = KeelsonProcess.start(scratch, Map.of(), command)) {
      int _ = keelson.awaitExit();
      return new Ran(keelson.lines(), Files.readString(classes));
    }
  }

  private static String classPath() throws IOException {
    return Files.readAllLines(DIST.resolve("command-class-path")).stream()
        .map(jar -> DIST.resolve("lib").resolve(jar).toString())
        .collect(Collectors.joining(":"));
  }
}
