package dev.keelson.spring.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.keelson.client.ClientClosedException;
import dev.keelson.client.KeelsonClient;
import dev.keelson.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class NamedLocksTest {
  private static final Duration TTL = Duration.ofMinutes(10);

  @Test
  @SuppressWarnings("LockNotBeforeTry") // the store ends with the test
  void closingTheClientEndsTheWaitsForALocalHolder() {
    try (var cluster = EmbeddedCluster.start(1)) {
      var waiters = new ArrayList<FutureTask<?>>();
      try (var client = KeelsonClient.connect(cluster.endpoint(0))) {
        Lock lock = new KeelsonLockRegistry(client, "locks/", TTL).obtain("a");
        lock.lock();
        waiters.add(new FutureTask<>(lock::lock, true));
        waiters.add(new FutureTask<>(() -> lock.tryLock(1, TimeUnit.HOURS)));
        for (var waiter : waiters) {
          var thread = new Thread(waiter);
          thread.setDaemon(true);
          thread.start();
          await().atMost(TTL).until(() -> thread.getState() == Thread.State.TIMED_WAITING);
        }
      }

      for (var waiter : waiters) {
        assertThatThrownBy(() -> waiter.get(1, TimeUnit.MINUTES))
            .hasCauseInstanceOf(ClientClosedException.class);
      }
    }
  }

  @Test
  @SuppressWarnings("LockNotBeforeTry") // the store ends with the test
  void registryRemembersOnlyLocksThatAreInUse() {
    try (var cluster = EmbeddedCluster.start(1);
        var client = KeelsonClient.connect(cluster.endpoint(0))) {
      var registry = new KeelsonLockRegistry(client, "locks/", TTL);
      var other = new KeelsonLockRegistry6(client, "locks/", TTL);
      for (int name = 0; name < 10; name++) {
        var lock = registry.obtain(name);
        lock.lock();
        assertThat(other.obtain(name).tryLock()).isFalse();
        assertThat(registry.size()).isOne();
        lock.unlock();
      }
      assertThatThrownBy(() -> registry.obtain("a").lock(Duration.ZERO))
          .isInstanceOf(IllegalArgumentException.class);

      assertThat(registry.size()).isZero();
      assertThat(other.size()).isZero();
    }
  }
}
