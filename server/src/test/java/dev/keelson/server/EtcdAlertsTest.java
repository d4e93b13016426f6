package dev.keelson.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The alerts that etcd's mixin has for Prometheus are true for Keelson, but for a few. */
@Timeout(300)
@Tag("extended")
class EtcdAlertsTest {
  private static final String LEFT_OUT = "-";

  @TempDir Path directory;

  /** An alert, and what it reads; a label may have values that must exist. */
  private record Alert(String name, String metric, List<String> labels) {
    static Alert of(String line) {
      String[] parts = line.split("\\|", -1);
      String labels = parts[2].strip();
      return new Alert(
          parts[0].strip(),
          parts[1].strip(),
          labels.isEmpty() ? List.of() : List.of(labels.split(" ", -1)));
    }

    boolean isLeftOut() {
      return metric.equals(LEFT_OUT);
    }
  }

  private TestCluster start() throws StartException {
    var cluster = new TestCluster(directory, 3, "--metrics=extensive").startAll();
    cluster.client(0).put("first", "1");
    return cluster;
  }

  @Test
  @Tag("OP41")
  void whatTheyReadExists() throws StartException {
    var alerts = alerts().filter(alert -> !alert.isLeftOut()).toList();
    assertThat(alerts).hasSizeGreaterThan(8);

    try (var cluster = start()) {
      // There is no peer before one was met.
      await()
          .untilAsserted(
              () -> {
                var scrape = Scrape.of(cluster.clientPort(0));
                alerts.forEach(alert -> assertIsThere(alert, scrape));
              });
    }
  }

  private static void assertIsThere(Alert alert, Scrape scrape) {
    String family = alert.metric.replaceFirst("_bucket$", "");
    assertThat(scrape.types()).as(alert.name).containsKey(family);
    if (!family.equals(alert.metric)) {
      assertThat(scrape.types()).as(alert.name).containsEntry(family, "histogram");
    }
    for (String label : alert.labels) {
      String[] parts = label.split("=", 2);
      var values = scrape.labelValues(family, parts[0]);
      assertThat(values).as(alert.name + ": " + label).isNotEmpty();
      if (parts.length == 2) {
        assertThat(values).as(alert.name).contains(parts[1].split(",", -1));
      }
    }
  }

  @Test
  void theGuideNamesThoseToLeaveOut() throws IOException {
    String guide =
        Files.readString(
            Path.of(System.getProperty("keelson.root"), "docs", "operate", "monitor.md"));

    assertThat(alerts().filter(Alert::isLeftOut).map(Alert::name))
        .isNotEmpty()
        .allSatisfy(name -> assertThat(guide).contains("`" + name + "`"));
  }

  /** etcdNoLeader and etcdMembersDown, and what a probe hears at the same time. */
  @Test
  @Tag("OP31")
  @Tag("OP32")
  void theLossOfTheQuorumShows() throws Exception {
    try (var cluster = start()) {
      int left = cluster.awaitLeader();
      int lost = (left + 1) % 3;
      long peer = cluster.client(lost).status().getHeader().getMemberId();
      cluster.stop(lost);
      cluster.stop((left + 2) % 3);

      assertAlarming(cluster.clientPort(left), Long.toHexString(peer));
      assertUnhealthy(cluster.clientPort(left));
    }
  }

  private static void assertAlarming(int port, String lostPeer) {
    String failures = "etcd_network_peer_sent_failures_total{To=\"" + lostPeer + "\"}";
    await()
        .untilAsserted(() -> assertThat(Scrape.of(port).value("etcd_server_has_leader")).isZero());
    double before = Scrape.of(port).value(failures);
    await().untilAsserted(() -> assertThat(Scrape.of(port).value(failures)).isGreaterThan(before));
  }

  private static void assertUnhealthy(int port) throws IOException, InterruptedException {
    assertThat(get(port, "/health").statusCode()).isEqualTo(503);
    assertThat(get(port, "/health?serializable=true").statusCode()).isEqualTo(200);
    assertThat(get(port, "/livez").statusCode()).isEqualTo(200);
    var ready = get(port, "/readyz");
    assertThat(ready.statusCode()).isEqualTo(503);
    assertThat(ready.body()).contains("[-]linearizable_read failed");
  }

  private static HttpResponse<String> get(int port, String path)
      throws IOException, InterruptedException {
    var uri = URI.create("http://127.0.0.1:" + port + path);
    try (var http = HttpClient.newHttpClient()) {
      return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
    }
  }

  private static Stream<Alert> alerts() {
    try (var resource = EtcdAlertsTest.class.getResourceAsStream("/etcd-alerts.txt")) {
      return new String(requireNonNull(resource).readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .map(Alert::of);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
