package dev.keelson.spring.boot;

import static dev.keelson.spring.boot.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.client.Delete;
import dev.keelson.client.Get;
import dev.keelson.client.KeyValue;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import dev.keelson.client.shedlock.JobLock;
import dev.keelson.spring.integration.KeelsonLockRegistry;
import dev.keelson.testing.Seeds;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** The locks for ShedLock and Spring Integration, with any store that has the etcd API. */
@SuppressWarnings("LockNotBeforeTry") // each test starts with an empty store
@Tag("safety")
abstract class LocksContract extends StarterContract {
  private static final Duration TTL = Duration.ofMinutes(10);

  // guide: scheduled
  @Configuration
  @EnableScheduling
  @EnableSchedulerLock(defaultLockAtMostFor = "10m")
  static class Reports {
    @Scheduled(cron = "0 0 3 * * *")
    @SchedulerLock(name = "report", lockAtLeastFor = "1m")
    public void report() {
      JobLock lock = JobLock.current();
      lock.run(Txn.of(Put.of("report", "written with token " + lock.token())));
    }
  }

  // end

  static class Poller {
    final List<String> events = new CopyOnWriteArrayList<>();

    // guide: events
    @EventListener
    void start(OnGrantedEvent event) {
      events.add("leading " + event.getRole());
    }

    @EventListener
    void stop(OnRevokedEvent event) {
      events.add("following");
    }
    // end
  }

  private KeelsonLockRegistry registry() {
    return new KeelsonLockRegistry(store, "locks/", TTL);
  }

  private List<KeyValue> lockKeys() {
    return store.kv().run(Get.prefix("locks/")).keyValues();
  }

  private ApplicationContextRunner candidate(Poller poller, String ttl) {
    return Applications.runner(endpoint())
        .withBean(Poller.class, () -> poller)
        .withPropertyValues(
            "keelson.lock-registry.leader-role=poller", "keelson.lock-registry.ttl=" + ttl);
  }

  @ParameterizedTest
  @EnumSource
  void lockHasOneValidHolderAndIncreasingTokens(LockOracle.Adapter adapter) {
    for (long seed : Seeds.of(LocksContract.class, 1, 20).toArray()) {
      System.out.println("lock oracle: " + adapter + ", seed " + seed);
      var oracle = new LockOracle(store, adapter, seed);
      oracle.compareWithModel(40);
      oracle.race(3);
    }
  }

  @Test
  void annotatedJobRunsOnceAndReadsItsToken() {
    Applications.runner(endpoint())
        .withUserConfiguration(Reports.class)
        .withPropertyValues("keelson.shedlock.environment=test", "keelson.shedlock.timeout=60")
        .run(
            context -> {
              context.getBean(Reports.class).report();
              context.getBean(Reports.class).report();
            });

    long token = store.kv().get("shedlock:test:report").orElseThrow().createRevision();
    KeyValue report = store.kv().get("report").orElseThrow();
    assertThat(report.text()).isEqualTo("written with token " + token);
    assertThat(report.version()).isOne();
  }

  @Test
  void registryGuardsATransactionAndEscapesNames() throws InterruptedException {
    var registry = registry();
    // guide: registry
    registry.executeLocked(
        "orders/42",
        () -> {
          var owner = registry.ownership("orders/42");
          owner.run(Txn.of(Put.of("orders/42", "shipped")));
        });
    // end
    var lock = registry.obtain("orders/42");
    lock.lock(Duration.ofMinutes(20));

    KeyValue key = lockKeys().get(0);
    assertThat(key.key().utf8()).startsWith("locks/orders%2F42/");
    assertThat(store.leases().find(key.lease()).orElseThrow().ttl()).hasMinutes(20);
    assertThat(store.kv().get("orders/42")).isPresent();
    lock.unlock();
  }

  @Test
  void lockIsReentrantAndBelongsToOneThread() {
    var registry = registry();
    registry.obtain("a").lock();
    registry.obtain("a").lock();
    registry.obtain("a").unlock();

    assertThat(CompletableFuture.supplyAsync(registry.obtain("a")::tryLock).join()).isFalse();
    assertThatThrownBy(CompletableFuture.runAsync(registry.obtain("a")::unlock)::join)
        .hasCauseInstanceOf(IllegalMonitorStateException.class);
    assertThat(lockKeys()).hasSize(1);
    registry.obtain("a").unlock();
    await().until(() -> lockKeys().isEmpty());
  }

  @Test
  void timedWaiterWritesNothingUntilTheHolderUnlocks() throws Exception {
    var held = registry().obtain("a");
    held.lock();
    long revision = store.kv().put("marker", "");
    var other = registry().obtain("a");

    assertThat(other.tryLock(20, TimeUnit.MILLISECONDS)).isFalse();
    assertThat(store.kv().put("marker", "")).isEqualTo(revision + 1);
    var waiter = new FutureTask<>(() -> other.tryLock(5, TimeUnit.MINUTES));
    new Thread(waiter).start();
    held.unlock();
    assertThat(waiter.get()).isTrue();
  }

  @Test
  void lostLockIsReportedAndCanBeAcquiredAgain() throws InterruptedException {
    var lock = registry().obtain("a");
    lock.lock();
    store.leases().revoke(lockKeys().get(0).lease());

    assertThatThrownBy(lock::lock).isInstanceOf(ConcurrentModificationException.class);
    assertThat(lock.tryLock()).isFalse();
    assertThat(lock.tryLock(5, TimeUnit.MINUTES)).isTrue();
    lock.unlock();
    await().until(() -> lockKeys().isEmpty());
  }

  @Test
  void leadershipIsRevokedWithItsKeyGrantedAgainAndReleasedOnStop() {
    var poller = new Poller();
    candidate(poller, "10m")
        .run(
            context -> {
              context.getBean(LockRegistryLeaderInitiator.class).setHeartBeatMillis(10);
              await().until(() -> poller.events.size() == 1);
              store.kv().run(Delete.prefix("locks/"));
              await().until(() -> poller.events.size() == 3);
              assertThat(poller.events)
                  .containsExactly("leading poller", "following", "leading poller");

              context.getBean(LockRegistryLeaderInitiator.class).stop();
              await().until(() -> lockKeys().isEmpty());
            });
  }

  @Test
  @Tag("full")
  void leaderIsGrantedAgainAfterAnOutageLongerThanItsLease() {
    var poller = new Poller();
    candidate(poller, "3s")
        .run(
            context -> {
              var leader = context.getBean(LockRegistryLeaderInitiator.class).getContext();
              await().until(leader::isLeader);
              stopStore();
              try {
                await().until(() -> poller.events.contains("following") && !leader.isLeader());
                poller.events.clear();
              } finally {
                restartStore();
              }
              await().until(() -> poller.events.contains("leading poller"));
            });
  }
}
