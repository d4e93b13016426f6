package dev.keelson.system.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.cli.KeelsonProcess;
import dev.keelson.cli.SystemdSocket;
import dev.keelson.machine.net.ReservedPort;
import dev.keelson.member.testing.External;
import dev.keelson.member.testing.Members;
import dev.keelson.member.testing.TestProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The distribution in etcd's place: started as installers start etcd, and asked what they ask. The
 * files in {@code starters} name their sources.
 */
@Timeout(600)
@Tag("extended")
class DistributionStartersTest {
  private static final Path ROOT = Path.of(System.getProperty("keelson.root"));
  private static final Path STARTERS =
      ROOT.resolve("tools/system-tests/src/test/resources/starters");

  /** What each check begins with. */
  private static final String SHELL =
      "set -o pipefail; curl() { command curl -sS --noproxy '*' \"$@\"; }; ";

  private static final Duration BETWEEN_TRIES = Duration.ofMillis(200);

  @TempDir private Path scratch;
  private final List<ReservedPort> ports = new ArrayList<>();
  private final Map<String, String> environment = new HashMap<>();
  private final SystemdSocket systemd = new SystemdSocket();
  private Path data;

  @BeforeEach
  void putTheProgramsOnThePath() throws IOException {
    External.needsEtcdctl();
    External.needsProgram("curl");
    External.needsProgram("openssl");
    Path bin = Files.createDirectory(scratch.resolve("bin"));
    Files.createSymbolicLink(bin.resolve("etcd"), Members.launcher());
    Files.createSymbolicLink(bin.resolve("etcdctl"), External.ETCDCTL);
    data = Files.createDirectory(scratch.resolve("data"));
    environment.put("PATH", bin + ":" + System.getenv("PATH"));
    environment.put("KEELSON_JAVA_HOME", System.getProperty("java.home"));
    environment.put("ETCDCTL_API", "3");
  }

  @AfterEach
  void stopListening() {
    systemd.close();
    ports.forEach(ReservedPort::close);
  }

  @ParameterizedTest(name = "{0}")
  @ValueSource(
      strings = {
        "bitnami",
        "clients",
        "compose",
        "cozystack",
        "debian",
        "etcd-operator",
        "guide",
        "kubeadm",
        "kubespray",
        "openshift",
        "rke2"
      })
  void anInstallerGetsWhatItAsksFor(String name) throws IOException, InterruptedException {
    Path file = STARTERS.resolve(name + ".txt");
    var starter = Starter.read(file, values());
    if (Files.readString(file).contains("{certs}")) {
      makeCertificates(starter, Files.readString(file).contains("peer-ca") ? "peer-ca" : "ca");
    }
    for (var own : starter.files().entrySet()) {
      Path path = data.resolve(own.getKey());
      Files.createDirectories(path.getParent());
      Files.writeString(path, own.getValue());
    }
    var command = new ArrayList<>(List.of("etcd"));
    command.addAll(starter.flags());

    try (var member = start(command, starter.environment())) {
      for (String check : starter.checks()) {
        await(check)
            .atMost(KeelsonProcess.PATIENCE)
            .pollInterval(BETWEEN_TRIES)
            .pollDelay(Duration.ZERO)
            .until(() -> !member.isAlive() || succeeds(check, member));
        assertThat(member.isAlive()).as(member.logTail()).isTrue();
      }
      member.terminate();
      assertThat(member.awaitExit()).isEqualTo(128 + 15);
    }
  }

  private Map<String, String> values() {
    var values = new LinkedHashMap<String, String>();
    for (String port : List.of("client", "peer", "metrics", "http")) {
      ports.add(ReservedPort.any());
      values.put(port, String.valueOf(ports.getLast().number()));
    }
    values.put("data", data.toString());
    values.put("certs", scratch.resolve("certs").toString());
    environment.put("ETCDCTL_ENDPOINTS", "http://127.0.0.1:" + values.get("client"));
    return values;
  }

  /** Makes them, and has etcdctl and curl use those of the client. */
  private void makeCertificates(Starter starter, String peerAuthority)
      throws IOException, InterruptedException {
    Path certificates = Files.createDirectory(scratch.resolve("certs"));
    Path output = scratch.resolve("openssl.log");
    var making =
        new ProcessBuilder(
                STARTERS.resolve("make-certificates").toString(), starter.keys(), peerAuthority)
            .directory(certificates.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    assertThat(making.waitFor()).as(Files.readString(output)).isZero();
    // Some have keys for tokens alone.
    if (starter.toString().contains("https://")) {
      environment.compute(
          "ETCDCTL_ENDPOINTS", (_, url) -> "https" + url.substring("http".length()));
      environment.put("ETCDCTL_CACERT", certificates.resolve("ca.crt").toString());
      environment.put("ETCDCTL_CERT", certificates.resolve("client.crt").toString());
      environment.put("ETCDCTL_KEY", certificates.resolve("client.key").toString());
      Files.writeString(
          scratch.resolve(".curlrc"),
          "cacert = %1$s/ca.crt\ncert = %1$s/client.crt\nkey = %1$s/client.key\n"
              .formatted(certificates));
    }
  }

  /** Keeps a message to systemd for the checks. */
  private void note(String message) {
    try {
      Files.writeString(
          scratch.resolve("notified"),
          message + "\n",
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private TestProcess start(List<String> command, Map<String, String> variables)
      throws IOException, InterruptedException {
    var all = new HashMap<>(environment);
    all.putAll(variables);
    Path socket = scratch.resolve("notify");
    systemd.listen(socket.toString(), this::note);
    all.put("NOTIFY_SOCKET", socket.toString());
    // A shell finds the program on the path of the environment, Java on its own.
    var shell = new ArrayList<>(List.of("sh", "-c", "exec \"$@\"", "sh"));
    shell.addAll(command);
    return KeelsonProcess.start(scratch, all, shell);
  }

  private boolean succeeds(String check, TestProcess member)
      throws IOException, InterruptedException {
    var builder =
        new ProcessBuilder("bash", "-c", SHELL + check)
            .directory(scratch.toFile())
            .redirectErrorStream(true)
            .redirectOutput(scratch.resolve("check.log").toFile());
    builder.environment().putAll(environment);
    builder.environment().put("CURL_HOME", scratch.toString());
    builder.environment().put("server", String.valueOf(member.pid()));
    var process = builder.start();
    if (!process.waitFor(KeelsonProcess.PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
      process.destroyForcibly();
    }
    return process.waitFor() == 0;
  }
}
