package dev.keelson.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.machine.net.ReservedPort;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member goes on when the reader of its log stops reading. */
@Timeout(600)
@Tag("JV-log")
@Tag("extended")
class UnreadLogTest {
  private static final int TERMINATED = 143;

  /** Fills the pipe before the member starts, so that even its first line does not fit. */
  private static final String FILLED = "timeout 1 cat /dev/zero >&2; exec \"$@\"";

  @TempDir private Path directory;

  @Test
  void aMemberWhoseLogNobodyReadsServesAndStops() throws Exception {
    try (var clients = ReservedPort.any();
        var peers = ReservedPort.any()) {
      servesAndStops(clients.url(), peers.url());
    }
  }

  private void servesAndStops(String clients, String peers) throws Exception {
    var command = new ArrayList<>(List.of("sh", "-c", FILLED, "sh"));
    command.addAll(
        KeelsonProcess.command(
            "server",
            "--data-dir=" + directory.resolve("m"),
            "--listen-client-urls=" + clients,
            "--advertise-client-urls=" + clients,
            "--listen-peer-urls=" + peers,
            "--initial-advertise-peer-urls=" + peers,
            "--initial-cluster=default=" + peers));
    // Its standard error is a pipe that is not read.
    var member = new ProcessBuilder(command).start();
    try (var client = HttpClient.newHttpClient()) {
      await().atMost(KeelsonProcess.PATIENCE).until(() -> isWritten(client, clients));
      for (int i = 0; i < 100; i++) {
        assertThat(isWritten(client, clients)).isTrue();
      }

      // The process's own method would close the pipe.
      member.toHandle().destroy();

      assertThat(member.waitFor(KeelsonProcess.PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
      assertThat(member.exitValue()).isEqualTo(TERMINATED);
    } finally {
      member.destroyForcibly();
    }
  }

  private static boolean isWritten(HttpClient client, String url) throws InterruptedException {
    var put =
        HttpRequest.newBuilder(URI.create(url + "/v3/kv/put"))
            .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"aw==\",\"value\":\"dg==\"}"))
            .build();
    try {
      return client.send(put, BodyHandlers.ofString()).statusCode() == 200;
    } catch (IOException e) {
      return false;
    }
  }
}
