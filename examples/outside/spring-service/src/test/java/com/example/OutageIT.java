package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyValue;
import dev.keelson.embedded.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs two processes of the service through a failover and through complete outages. */
class OutageIT {
  private static final Duration LONGER_THAN_EVERY_LEASE = Duration.ofSeconds(8);

  private final List<String> issued = new ArrayList<>();

  @Test
  void recoversWithoutARestartAndStopsQuicklyWhileTheStoreIsDown(@TempDir Path data)
      throws Exception {
    try (var cluster = EmbeddedCluster.builder().members(3).onDisk(data).start();
        var client =
            KeelsonClient.builder()
                .endpoints(cluster.endpoints())
                .namespace("invoices/")
                .callTimeout(Duration.ofMinutes(1))
                .build()) {
      killAll(cluster);
      try (var first = new Instance("first", cluster.endpoints());
          var second = new Instance("second", cluster.endpoints())) {
        List<Instance> both = List.of(first, second);
        await().until(() -> first.hasStarted() && second.hasStarted());
        assertAliveButUnhealthy(first);

        cluster.restore();
        assertWorking(client, both, "B");
        assertThat(first.get("/actuator/metrics/keelson.client.calls").body()).contains("KV/Txn");

        cluster.kill(cluster.awaitLeader());
        assertWorking(client, both, "C");

        await().until(() -> client.kv().get("mailer").isPresent());
        long grants = client.kv().get("mailer").orElseThrow().version();
        killAll(cluster);
        await().during(LONGER_THAN_EVERY_LEASE).until(() -> !isHealthy(first));
        assertAliveButUnhealthy(second);
        assertThat(second.issue().join().statusCode()).isEqualTo(503);
        cluster.restore();
        assertWorking(client, both, "D");
        await().until(() -> client.kv().get("mailer").orElseThrow().version() > grants);

        assertThat(issued).doesNotHaveDuplicates();
        assertThat(client.kv().run(Get.prefix("issued/")).keyValues())
            .allMatch(invoice -> invoice.version() == 1)
            .map(KeyValue::text)
            .containsAll(issued);

        // One of them is the leader, and neither has noticed the outage yet.
        killAll(cluster);
        assertQuickShutdown(both);
      }
    }
  }

  /** The configuration, the lock, the election, the scheduled job and the health check all work. */
  private void assertWorking(KeelsonClient client, List<Instance> instances, String series) {
    await().ignoreExceptions().until(() -> client.kv().put("config/series", series) > 0);
    for (Instance instance : instances) {
      await().until(() -> isHealthy(instance));
    }
    long now = client.kv().put("marker", series);
    await()
        .until(() -> client.kv().get("audited").filter(kv -> kv.modRevision() > now).isPresent());
    await().until(() -> issueConcurrently(instances).stream().allMatch(n -> n.startsWith(series)));
    await()
        .until(
            () -> {
              String last = client.kv().get("last").orElseThrow().text();
              return client
                  .kv()
                  .get("report")
                  .filter(report -> report.text().startsWith(last + " invoices"))
                  .isPresent();
            });
  }

  /** Returns an invoice number for each instance, or an empty string where it failed. */
  private List<String> issueConcurrently(List<Instance> instances) throws IOException {
    var requests = List.of(instances.get(0).issue(), instances.get(1).issue());
    List<String> numbers =
        requests.stream()
            .map(request -> request.join())
            .map(response -> response.statusCode() == 200 ? response.body() : "")
            .toList();
    numbers.stream().filter(number -> !number.isEmpty()).forEach(issued::add);
    return numbers;
  }

  private static void assertQuickShutdown(List<Instance> instances) throws Exception {
    for (Instance instance : instances) {
      instance.issue(); // still waits for the lock at shutdown
    }
    Thread.sleep(300);
    long start = System.nanoTime();
    instances.forEach(instance -> instance.process.destroy());
    for (Instance instance : instances) {
      assertThat(instance.process.waitFor(2, TimeUnit.MINUTES)).isTrue();
    }
    var taken = Duration.ofNanos(System.nanoTime() - start);
    System.out.println("shutdown took " + taken.toMillis() + " ms");
    assertThat(taken).isLessThan(Duration.ofSeconds(5));
  }

  private static void assertAliveButUnhealthy(Instance instance) throws IOException {
    assertThat(instance.get("/actuator/health").body()).contains("\"keelson\":{\"status\":\"DOWN");
    assertThat(instance.get("/actuator/health/liveness").statusCode()).isEqualTo(200);
  }

  private static boolean isHealthy(Instance instance) throws IOException {
    return instance.get("/actuator/health").statusCode() == 200;
  }

  private static void killAll(EmbeddedCluster cluster) {
    IntStream.range(0, cluster.size()).filter(cluster::isUp).forEach(cluster::kill);
  }

  private static ConditionFactory await() {
    return Awaitility.await().pollInterval(Duration.ofMillis(250)).atMost(Duration.ofMinutes(5));
  }
}
