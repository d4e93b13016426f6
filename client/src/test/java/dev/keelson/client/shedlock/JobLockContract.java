package dev.keelson.client.shedlock;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.keelson.client.Contract;
import dev.keelson.client.CuttingProxy;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyValue;
import dev.keelson.client.OwnershipLostException;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockExtender;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the provider adds to ShedLock's contract, without sleeping. */
@Tag("safety")
abstract class JobLockContract extends Contract {
  private static final String KEY = "shedlock:default:job";

  private static LockConfiguration job(String name, Duration atMost, Duration atLeast) {
    return new LockConfiguration(Instant.now(), name, atMost, atLeast);
  }

  private Optional<SimpleLock> lock(Duration atMost, Duration atLeast) {
    return new KeelsonLockProvider(client).lock(job("job", atMost, atLeast));
  }

  private void run(String name, Runnable task) {
    new DefaultLockingTaskExecutor(new KeelsonLockProvider(client))
        .executeWithLock(task, job(name, ofHours(1), ZERO));
  }

  private KeyValue key() {
    return client.kv().get(KEY).orElseThrow();
  }

  private Duration ttl() {
    return client.leases().find(key().lease()).orElseThrow().ttl();
  }

  @Test
  void keysAreThoseOfTheJetcdProvider() {
    client.kv().put(KEY, "ADDED:2026-01-01T00:00:00.000Z@other");
    var staging = new KeelsonLockProvider(client, "staging").lock(job("job", ofHours(1), ZERO));

    assertThat(lock(ofHours(1), ZERO)).isEmpty();
    assertThat(client.kv().get("shedlock:staging:job").orElseThrow().text()).startsWith("ADDED:");
    staging.orElseThrow().unlock();
  }

  @Test
  void nestedJobsSeeTheirOwnLocksAndExtensionKeepsTheToken() {
    run(
        "job",
        () -> {
          long token = JobLock.current().token();
          run("inner", () -> assertThat(JobLock.current().token()).isGreaterThan(token));
          LockExtender.extendActiveLock(ofHours(5), ZERO);

          assertThat(JobLock.current().token()).isEqualTo(token).isEqualTo(key().createRevision());
          assertThat(ttl()).isGreaterThan(ofHours(4));
          assertThat(JobLock.current().run(Txn.of(Put.of("k", "v"))).succeeded()).isTrue();
        });

    assertThat(client.kv().get(KEY)).isEmpty();
    assertThatThrownBy(JobLock::current).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void expiredHolderCannotWriteExtendOrReleaseTheNextLock() {
    SimpleLock first = lock(ofMillis(1), ZERO).orElseThrow();
    JobLock expired = JobLock.current();
    await()
        .pollInterval(ofMillis(5))
        .atMost(ofMinutes(1))
        .until(() -> client.kv().get(KEY).isEmpty());
    SimpleLock second = lock(ofHours(1), ZERO).orElseThrow();

    assertThatThrownBy(() -> expired.run(Txn.of(Put.of("k", "v"))))
        .isInstanceOf(OwnershipLostException.class);
    assertThat(first.extend(ofHours(1), ZERO)).isEmpty();
    first.unlock();
    assertThat(key().createRevision()).isEqualTo(JobLock.current().token());
    second.unlock();
  }

  @Test
  void unlockKeepsTheKeyOnALeaseForTheRestOfTheMinimumTime() {
    lock(ofHours(5), ofHours(1)).orElseThrow().unlock();

    assertThat(ttl()).isBetween(ofMinutes(30), ofMinutes(61));
    assertThat(lock(ofHours(1), ZERO)).isEmpty();
  }

  @Test
  void unlockWorksInAnInterruptedOrOtherThreadAndLeavesNoLease() {
    SimpleLock first = lock(ofHours(1), ZERO).orElseThrow();
    long lease = key().lease();
    Thread.currentThread().interrupt();
    first.unlock();
    assertThat(Thread.interrupted()).isTrue();
    CompletableFuture.runAsync(lock(ofHours(1), ZERO).orElseThrow()::unlock).join();

    assertThat(client.kv().get(KEY)).isEmpty();
    assertThat(client.leases().find(lease)).isEmpty();
    assertThatThrownBy(JobLock::current).isInstanceOf(IllegalStateException.class);
  }

  @Test
  @Tag("full")
  void lockThatIsUnlockedDuringAnOutageIsReleasedAfterIt() {
    try (var proxy = new CuttingProxy(store().endpoints().get(0));
        var cutOff = KeelsonClient.connect(proxy.endpoint())) {
      var provider = new KeelsonLockProvider(cutOff);
      SimpleLock lock = provider.lock(job("outage", ofHours(1), ZERO)).orElseThrow();
      proxy.refuse(true);
      lock.unlock();
      assertThat(root().kv().get("shedlock:default:outage")).isPresent();

      proxy.refuse(false);
      await()
          .atMost(ofMinutes(1))
          .until(() -> root().kv().get("shedlock:default:outage").isEmpty());
    }
  }

  @Test
  void outageIsALockException() {
    try (var proxy = new CuttingProxy(store().endpoints().get(0));
        var cutOff = KeelsonClient.connect(proxy.endpoint())) {
      proxy.refuse(true);
      var provider = new KeelsonLockProvider(cutOff.within(ofMillis(20)));

      assertThatThrownBy(() -> provider.lock(job("job", ofHours(1), ZERO)))
          .isInstanceOf(LockException.class)
          .hasMessageContaining(KEY);
    }
  }
}
