package dev.keelson.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.client.recipe.AtomicCounter;
import dev.keelson.client.recipe.DistributedLock;
import dev.keelson.client.recipe.FencedMutex;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A write to a paused member delays only its own caller. */
@Tag("full")
@Tag("safety")
@Timeout(120)
class StalledCallTest {
  @Test
  void sharedRecipesContinueWhileCallsWaitForAPausedMember() throws Exception {
    try (var store = StoreUnderTest.keelson(1);
        var proxy = new CuttingProxy(store.endpoints().get(0));
        var client =
            KeelsonClient.builder()
                .endpoints(proxy.endpoint())
                .callTimeout(Duration.ofHours(1))
                .keepAlive(Duration.ofHours(1), Duration.ofHours(1))
                .build()) {
      var session = client.leases().keep(Duration.ofHours(1));
      var owner = new FencedMutex(client, session, "mutex").lock();
      var paused = new CountDownLatch(1);
      var stalled =
          new FutureTask<>(
              () ->
                  client
                      .kv()
                      .update(
                          Bytes.of("counter"),
                          before -> {
                            proxy.abandonConnections();
                            paused.countDown();
                            return Bytes.of("7");
                          }));
      Background.start(stalled);
      paused.await();
      var claim =
          new FutureTask<>(
              () ->
                  client
                      .coordination()
                      .claimWithLease(
                          session,
                          Bytes.of("claim"),
                          Bytes.EMPTY,
                          Deadline.in(Duration.ofSeconds(14))));
      Background.start(claim);
      owner.close();

      assertThat(claim.get()).isPresent();
      assertThat(new AtomicCounter(client, "counter").add(1)).isOne();
      assertThat(new DistributedLock(client, "mutex").acquire().isHeld()).isTrue();
      assertThat(stalled).isNotDone();
    }
  }
}
