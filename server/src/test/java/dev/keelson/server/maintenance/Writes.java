package dev.keelson.server.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.server.TestClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One write after the other to a key, each of which must succeed, until the test has seen enough.
 */
final class Writes {
  private static final String KEY = "key";

  private final AtomicInteger count = new AtomicInteger();
  private final CompletableFuture<Void> written;
  private volatile boolean done;

  private Writes(int clientPort) {
    written =
        CompletableFuture.runAsync(
            () -> {
              try (var client = new TestClient(clientPort)) {
                while (!done) {
                  client.put(KEY, String.valueOf(count.get() + 1));
                  count.incrementAndGet();
                }
              }
            },
            Thread::startVirtualThread);
  }

  /** Begins to write at the member with this port. */
  static Writes to(int clientPort) {
    return new Writes(clientPort);
  }

  /** Waits until so many more have succeeded. */
  void awaitMore(int more) {
    int enough = count.get() + more;
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> written.isCompletedExceptionally() || count.get() >= enough);
    assertThat(written).isNotCompletedExceptionally();
  }

  /** Ends them; then every member reads the last one. */
  void endAndRead(SecureCluster cluster) {
    done = true;
    written.join();
    assertThat(count.get()).isPositive();
    for (int member = 0; member < SecureCluster.MEMBERS; member++) {
      try (var client = new TestClient(cluster.clientPort(member))) {
        assertThat(client.get(KEY)).isEqualTo(String.valueOf(count.get()));
      }
    }
  }
}
