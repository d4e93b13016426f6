package dev.keelson.cli.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.api.console.LeasesRequest;
import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.api.quota.QuotaGrpc;
import dev.keelson.api.quota.QuotaListRequest;
import dev.keelson.client.Delete;
import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyRange;
import dev.keelson.embedded.EmbeddedCluster;
import dev.keelson.server.support.values.ValueDecoder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class DemoTest {
  private static EmbeddedCluster cluster;
  private static KeelsonClient client;

  private final List<String> said = new CopyOnWriteArrayList<>();

  @BeforeAll
  static void start() {
    cluster = EmbeddedCluster.builder().flag("election-timeout", "20000").start();
    client = KeelsonClient.connect(cluster.endpoint(0));
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.close();
  }

  @BeforeEach
  void empty() {
    var _ = client.kv().run(Delete.range(KeyRange.all()));
  }

  private void during(ThrowingRunnable expectation) {
    try (var demo = new Demo(_ -> KeelsonClient.connect(cluster.endpoint(0)), said::add)) {
      demo.start();
      await()
          .atMost(Duration.ofMinutes(2))
          .failFast(() -> assertThat(said).noneMatch(line -> line.contains("fail")))
          .untilAsserted(expectation);
    }
  }

  @Test
  void emptyStoreGetsDataThatTheNextRunKeeps() {
    during(
        () -> {
          var quotas =
              client.raw().read(QuotaGrpc.getListMethod(), QuotaListRequest.getDefaultInstance());
          var leases =
              client.raw().read(InspectGrpc.getLeasesMethod(), LeasesRequest.getDefaultInstance());
          assertThat(quotas.join().getQuotasList()).hasSize(1);
          assertThat(leases.join().getQueuesList())
              .hasSize(2)
              .allMatch(queue -> queue.getLength() == 4);
        });

    assertThat(client.kv().run(Get.range(KeyRange.all())).keyValues())
        .allMatch(one -> DemoData.PREFIXES.stream().anyMatch(one.key().utf8()::startsWith));
    assertThat(decoded("/registry/deployments/shop/checkout"))
        .contains("kind: Deployment", "image: shop/checkout:2.5.0", "containerPort: 8443");
    assertThat(decoded("/registry/secrets/shop/database"))
        .contains("kind: Secret")
        .doesNotContain("bm90");

    client.kv().put("/config/shop/banner", "edited");
    long revision = client.kv().put("/other", "");
    during(
        () ->
            assertThat(client.kv().get("/tenants/next-order").orElseThrow().modRevision())
                .isGreaterThan(revision + 4));

    assertThat(said.getLast()).contains("keeping the data", "/tenants/");
    assertThat(client.kv().get("/config/shop/banner").orElseThrow().value().utf8())
        .isEqualTo("edited");
  }

  private static String decoded(String key) {
    var stored = client.kv().get(key).orElseThrow();
    return new ValueDecoder(List.of())
        .decode(stored.key().toByteString(), stored.value().toByteString(), false)
        .text();
  }

  @Test
  void storeWithOtherKeysIsLeftAlone() {
    for (String key : List.of("orders/1", Demo.MARKER)) {
      said.clear();
      long revision = client.kv().put(key, "real");

      during(() -> assertThat(said).singleElement().asString().contains("--demo writes nothing"));

      assertThat(client.kv().run(Get.range(KeyRange.all()).modifiedSince(revision + 1)).keyValues())
          .isEmpty();
    }
  }
}
