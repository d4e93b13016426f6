package dev.keelson.client.guide;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.client.Codec;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.StoreUnderTest;
import dev.keelson.client.recipe.AcknowledgedQueue;
import dev.keelson.client.recipe.DistributedLock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Compiles and runs the guide's code. */
class ClientGuideTest {
  private static final Guide GUIDE =
      new Guide(
          Path.of(System.getProperty("keelson.root"), "docs", "start", "java-client.md"),
          List.of(Path.of("src/test/java/dev/keelson/client/guide/GuideExamples.java")));

  @Test
  void everySnippetOfTheGuideIsThatOfTheExamples() throws IOException {
    GUIDE.check();
  }

  @Test
  @Timeout(600)
  void everyExampleRuns() throws Exception {
    var said = new CopyOnWriteArrayList<String>();
    var examples = new GuideExamples(said::add);
    try (var store = StoreUnderTest.keelson(1);
        var client = KeelsonClient.builder().endpoints(store.endpoints()).build()) {
      String endpoint = store.endpoints().get(0);
      examples.connect(endpoint, endpoint, endpoint);
      assertThat(said).containsExactly("hello");
      examples.failures(client);
      examples.transaction(client);
      assertThat(client.kv().get("sold-out")).isPresent();
      examples.watch(client);
      said.clear();
      examples.stream(client);
      assertThat(said).contains("orders/1");
      examples.typed(client);
      assertThat(said).contains("changed: true");
      examples.cache(client);
      assertThat(said).contains("open: [open, open: two apples]");
      examples.lease(client);
      assertThat(client.kv().get("workers/7")).isEmpty();
      examples.mutex(client);
      assertThat(client.kv().get("report").orElseThrow().text()).startsWith("written with token");
      examples.election(client);
      assertThat(client.kv().get("schedule")).isPresent();
      examples.quotas(client);
      assertThat(said).contains("tenants/a/ has 1");
      var selector = examples.selector(client);
      await().atMost(ofSeconds(60)).until(() -> client.kv().get("poller").isPresent());
      selector.close();
      examples.services(client);
      var mail = new AcknowledgedQueue<>(client, "queues/mail", Codec.UTF8);
      Thread shutdown = examples.queue(KeelsonClient.connect(endpoint));
      assertThat(Runtime.getRuntime().removeShutdownHook(shutdown)).isTrue();
      await().atMost(ofSeconds(60)).until(mail::size, n -> n == 0);
      shutdown.start();
      shutdown.join();
      acknowledgeFenced(examples, client, mail);
      examples.pipeline(client);
      assertThat(said)
          .contains("10.0.0.7:8080", "sending welcome", "0 orders, invoice for order 42")
          .doesNotContain("a handler is still running");
      var closed = KeelsonClient.connect(endpoint);
      closed.close();
      said.clear();
      examples.consume(new AcknowledgedQueue<>(closed, "queues/mail", Codec.UTF8));
      assertThat(said).noneMatch(line -> line.startsWith("will be retried"));
    }
  }

  private static void acknowledgeFenced(
      GuideExamples examples, KeelsonClient client, AcknowledgedQueue<String> queue)
      throws InterruptedException {
    queue.add("owned");
    queue.add("lost");
    try (var owner = new DistributedLock(client, "locks/orders").acquire()) {
      examples.fencedAcknowledgement(queue, owner);
      client.kv().delete(owner.key());
      examples.fencedAcknowledgement(queue, owner);
    }
    assertThat(client.kv().get("last-order").orElseThrow().text()).isEqualTo("owned");
    assertThat(queue.size()).isOne();
  }
}
