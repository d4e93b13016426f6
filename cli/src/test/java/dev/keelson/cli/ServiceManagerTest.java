package dev.keelson.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.net.ReservedPort;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that systemd has started reports its state; the test acts as systemd. */
@Timeout(600)
@Tag("extended")
class ServiceManagerTest {
  private static final int TERMINATED = 143;

  @TempDir private Path directory;
  private final ReservedPort clientPort = ReservedPort.any();
  private final ReservedPort peerPort = ReservedPort.any();
  private final BlockingQueue<String> told = new LinkedBlockingQueue<>();
  private final SystemdSocket systemd = new SystemdSocket();

  @AfterEach
  void stopListening() {
    systemd.close();
    clientPort.close();
    peerPort.close();
  }

  @ParameterizedTest(name = "abstract address: {0}")
  @ValueSource(booleans = {false, true})
  void aMemberSaysWhenItServesAndWhenItEnds(boolean isAbstract) throws Exception {
    // In the environment an "@" stands for the zero byte that begins an abstract address.
    String name = (isAbstract ? "" : directory) + "/notify-" + ProcessHandle.current().pid();
    systemd.listen(isAbstract ? "\0" + name : name, told::add);
    String clients = clientPort.url();
    var environment = Map.of("NOTIFY_SOCKET", isAbstract ? "@" + name : name);
    try (var member = KeelsonProcess.start(directory, environment, member(clients))) {
      assertThat(next()).isEqualTo("READY=1");
      assertThat(health(clients)).isEqualTo(200);

      member.terminate();

      assertThat(next()).isEqualTo("STOPPING=1");
      assertThat(member.awaitExit()).isEqualTo(TERMINATED);
      assertThat(told).isEmpty();
    }
  }

  @Test
  void aServiceManagerThatDoesNotListenIsToldOfInTheLog() throws Exception {
    String clients = clientPort.url();
    var environment = Map.of("NOTIFY_SOCKET", directory.resolve("nobody").toString());
    try (var member = KeelsonProcess.start(directory, environment, member(clients))) {
      member.awaitLine("failed to send READY=1 to the service manager");
      assertThat(health(clients)).isEqualTo(200);
    }
  }

  private List<String> member(String clients) {
    String peers = peerPort.url();
    return KeelsonProcess.command(
        "server",
        "--data-dir=" + directory.resolve("m"),
        "--listen-client-urls=" + clients,
        "--advertise-client-urls=" + clients,
        "--listen-peer-urls=" + peers,
        "--initial-advertise-peer-urls=" + peers,
        "--initial-cluster=default=" + peers);
  }

  private String next() throws InterruptedException {
    String state = told.poll(KeelsonProcess.PATIENCE.toSeconds(), TimeUnit.SECONDS);
    return state == null ? "nothing" : state;
  }

  private static int health(String clients) throws Exception {
    try (var client = HttpClient.newHttpClient()) {
      var health = HttpRequest.newBuilder(URI.create(clients + "/health")).build();
      return client.send(health, BodyHandlers.ofString()).statusCode();
    }
  }
}
