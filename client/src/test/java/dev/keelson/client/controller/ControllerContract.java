package dev.keelson.client.controller;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.keelson.client.Bytes;
import dev.keelson.client.Codec;
import dev.keelson.client.Connection;
import dev.keelson.client.Contract;
import dev.keelson.client.CuttingProxy;
import dev.keelson.client.Delete;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyValue;
import dev.keelson.client.OwnershipLostException;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import dev.keelson.client.observe.MicrometerObserver;
import dev.keelson.client.recipe.Election;
import dev.keelson.client.recipe.LeaderSelector;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The behaviour of a controller on every store. */
@SuppressWarnings("try") // a controller works without being referenced
@Tag("safety")
abstract class ControllerContract extends Contract {
  /** Keeps a copy of each key under "out/". */
  private static final Reconciler<Long> COPY =
      (key, value, context) -> {
        context.run(value.isPresent() ? Put.of("out/" + key, "" + value.get()) : delete(key));
        return Result.done();
      };

  private static Delete delete(String key) {
    return Delete.key("out/" + key);
  }

  private static Controller.Builder<Long> apps(KeelsonClient through) {
    return Controller.of(through, "apps/", Codec.LONG).backoff(ofMillis(1), ofMillis(50));
  }

  @Test
  void reconcilesExistingChangedAndDeletedKeys() {
    client.kv().put("apps/a", "1");
    try (var controller = apps(client).leader("leader").start(COPY)) {
      awaitCopy(client, "a", "1");
      assertThat(controller.isLeading()).isTrue();
      client.kv().put("apps/a", "2");
      awaitCopy(client, "a", "2");
      client.kv().delete("apps/a");
      awaitCopy(client, "a", "");
    }
    soon(() -> new Election(client, "leader").leader().isEmpty());
  }

  @Test
  void changesDuringAReconciliationResultInOneMoreWhileOtherKeysProceed() {
    var seen = new CopyOnWriteArrayList<Long>();
    var proceed = new CountDownLatch(1);
    client.kv().put("apps/slow", "0");
    Reconciler<Long> reconciler =
        (key, value, context) -> {
          if (key.equals("slow")) {
            seen.add(value.orElseThrow());
            proceed.await();
          }
          return COPY.reconcile(key, value, context);
        };
    try (var controller = apps(client).workers(3).start(reconciler)) {
      soon(() -> !seen.isEmpty());
      for (int i = 1; i <= 5; i++) {
        client.kv().put("apps/slow", "" + i);
      }
      client.kv().put("apps/other", "1");
      awaitCopy(client, "other", "1");
      assertThat(seen).containsExactly(0L);
      proceed.countDown();
      awaitCopy(client, "slow", "5");
      assertThat(seen).containsExactly(0L, 5L);
      assertThat(client.kv().get("out/slow").orElseThrow().version()).as("writes").isEqualTo(1);
    }
  }

  @Test
  void everyKindOfFailureIsRetriedAndAgainInRepeats() {
    var calls = new AtomicInteger();
    client.kv().put("apps/a", "1");
    Reconciler<Long> reconciler =
        (key, value, context) ->
            switch (calls.incrementAndGet()) {
              case 1 -> throw new IOException("planted");
              case 2 -> throw new AssertionError("planted");
              case 3 -> throw new InterruptedException("planted");
              case 4 -> {
                Thread.currentThread().interrupt();
                yield Result.againIn(ofMillis(5));
              }
              default -> COPY.reconcile(key, value, context);
            };
    try (var controller = apps(client).start(reconciler)) {
      awaitCopy(client, "a", "1");
    }
  }

  @Test
  void aResyncRepairsWhatNoWatchReports() {
    client.kv().put("apps/a", "1");
    try (var controller = apps(client).resync(ofMillis(20)).start(COPY)) {
      awaitCopy(client, "a", "1");
      client.kv().delete("out/a");
      awaitCopy(client, "a", "1");
    }
  }

  @Test
  void secondaryWatchesReconcileOldAndNewOwnersAndOrphans() {
    client.kv().run(Txn.of(Put.of("apps/a", "1"), Put.of("tasks/1", "orphan")));
    Reconciler<Long> count =
        (key, value, context) -> {
          long tasks = context.list("tasks/").stream().filter(kv -> kv.text().equals(key)).count();
          String mode = context.get("mode").map(KeyValue::text).orElse("");
          context.run(Put.of("out/" + key, mode + tasks));
          return Result.done();
        };
    var builder =
        apps(client)
            .watching(
                "tasks/", task -> Optional.of(task.text()).filter(s -> !s.isEmpty()).orElseThrow())
            .watchingForAll("mode");
    try (var controller = builder.start(count)) {
      awaitCopy(client, "orphan", "1");
      client.kv().run(Txn.of(Put.of("tasks/0-unmappable", ""), Put.of("tasks/1", "a")));
      awaitCopy(client, "orphan", "0");
      awaitCopy(client, "a", "1");
      client.kv().put("mode", "x");
      awaitCopy(client, "a", "x1");
      client.kv().delete("tasks/1");
      awaitCopy(client, "a", "x0");
    }
  }

  @Test
  void anUndecodableValueIsNotReconciledAsADeletion() {
    client.kv().put("apps/a", "1");
    try (var controller = apps(client).start(COPY)) {
      awaitCopy(client, "a", "1");
      client.kv().put("apps/a", "not a number");
      client.kv().put(Bytes.of("apps/").plus(Bytes.copyOf(new byte[] {-1})), Bytes.of("1"));
      client.kv().put("apps/later", "1");
      awaitCopy(client, "later", "1");
      assertThat(copy(client, "a")).isEqualTo("1");
      client.kv().put("apps/a", "2");
      awaitCopy(client, "a", "2");
    }
  }

  @Test
  void ownWritesToTheKeyAreNoConflictButOtherWritesAre() throws Exception {
    var refusal = new CompletableFuture<Throwable>();
    client.kv().put("apps/a", "1");
    Reconciler<Long> reconciler =
        (key, value, context) -> {
          if (value.equals(Optional.of(1L))) {
            context.run(Put.of("apps/a", "2"));
            context.run(Put.of("out/a", "fresh"));
            client.kv().put("apps/a", "3");
            refusal.complete(catchThrowable(() -> context.run(Put.of("out/a", "stale"))));
          }
          return Result.done();
        };
    try (var controller = apps(client).leader("leader").start(reconciler)) {
      soon(refusal::isDone);
      assertThat(refusal.get()).isInstanceOf(ConflictException.class);
      assertThat(copy(client, "a")).isEqualTo("fresh");
    }
  }

  @Test
  void aPausedLeaderCannotWriteAfterTheStandbyTookOver() throws Exception {
    var paused = new CompletableFuture<Bytes>();
    var resume = new CompletableFuture<Void>();
    var refusal = new CompletableFuture<Throwable>();
    client.kv().put("apps/a", "1");
    Reconciler<Long> pausing =
        (key, value, context) -> {
          paused.complete(context.leadership().orElseThrow().ownership().key());
          try {
            new CountDownLatch(1).await();
          } catch (InterruptedException e) {
            resume.join();
            refusal.complete(catchThrowable(() -> context.run(Put.of("out/a", "stale"))));
          }
          return Result.done();
        };
    try (var first = apps(client).leader("leader").start(pausing)) {
      Bytes leaderKey = paused.get();
      try (var second = apps(client).leader("leader").start(COPY)) {
        assertThat(second.isLeading()).isFalse();
        client.kv().delete(leaderKey);
        awaitCopy(client, "a", "1");
        resume.complete(null);
        assertThat(refusal.get()).isInstanceOf(OwnershipLostException.class);
        assertThat(copy(client, "a")).isEqualTo("1");
      }
    }
  }

  @Test
  @Tag("full")
  void startsDuringAnOutageAndCatchesUpAfterACompaction() throws Exception {
    var direct = root().namespace("outage/");
    direct.kv().run(Txn.of(Put.of("apps/a", "1"), Put.of("apps/gone", "1")));
    try (var proxy = new CuttingProxy(store().endpoints().get(0));
        var service = KeelsonClient.builder().endpoints(proxy.endpoint()).build()) {
      proxy.refuse(true);
      try (var controller = apps(service.namespace("outage/").within(ofSeconds(1))).start(COPY)) {
        soon(() -> service.connection().state() == Connection.State.DISCONNECTED);
        proxy.refuse(false);
        awaitCopy(direct, "a", "1");
        awaitCopy(direct, "gone", "1");

        proxy.refuse(true);
        direct.kv().delete("apps/gone");
        direct.kv().put("apps/a", "2");
        direct.kv().compact(direct.kv().put("apps/a", "3"));
        proxy.refuse(false);

        awaitCopy(direct, "a", "3");
        awaitCopy(direct, "gone", "");
      }
    }
  }

  /** With these timeouts, a close that waited for its call or its lease would exceed the test's. */
  @Test
  @Tag("full")
  void leadsAgainAfterAnOutageThatOutlastsItsLeaseAndClosesDuringAnother() throws Exception {
    var direct = root().namespace("long/");
    try (var proxy = new CuttingProxy(store().endpoints().get(0));
        var service =
            KeelsonClient.builder().endpoints(proxy.endpoint()).callTimeout(ofHours(1)).build()) {
      var through = service.namespace("long/");
      proxy.refuse(true);
      var election = LeaderSelector.of(through, "leader").ttl(ofSeconds(3));
      try (var controller = apps(through).leader(election).start(COPY)) {
        for (String value : List.of("1", "2")) {
          direct.kv().put("apps/a", value);
          proxy.refuse(false);
          awaitCopy(direct, "a", value);
          proxy.refuse(true);
          soon(() -> !controller.isLeading());
        }
      }
      var withoutElection = apps(through).start(COPY);
      withoutElection.close();
      soon(() -> !withoutElection.isLeading());
    }
  }

  @Test
  void invalidSettingsAreRejected() {
    assertThatIllegalArgumentException().isThrownBy(() -> apps(client).workers(0));
    assertThatIllegalArgumentException().isThrownBy(() -> apps(client).resync(ofMillis(0)));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> apps(client).backoff(ofMillis(2), ofMillis(1)));
    assertThatIllegalArgumentException().isThrownBy(() -> apps(client).leader("apps"));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> apps(client).leader(LeaderSelector.of(client, "apps")));
    assertThatIllegalArgumentException().isThrownBy(() -> apps(client).watchingForAll("apps/x"));
  }

  private static String copy(KeelsonClient through, String key) {
    return through.kv().get("out/" + key).map(KeyValue::text).orElse("");
  }

  private static void awaitCopy(KeelsonClient through, String key, String expected) {
    soon(() -> copy(through, key).equals(expected));
  }

  private static void soon(Callable<Boolean> condition) {
    await().atMost(ofMinutes(2)).pollInterval(ofMillis(5)).until(condition);
  }

  @Test
  void reconcilerThatExceedsItsTimeoutIsInterruptedRetriedAndCounted() {
    var meters = new SimpleMeterRegistry();
    var calls = new AtomicInteger();
    var sawDepth = new AtomicBoolean();
    Reconciler<String> hangsOnce =
        (key, value, context) -> {
          if (calls.incrementAndGet() == 1) {
            await()
                .atMost(ofSeconds(60))
                .pollInSameThread()
                .until(() -> meters.get("keelson.controller.queue.depth").gauge().value() == 1);
            sawDepth.set(true);
            new CountDownLatch(1).await();
          }
          return Result.done();
        };
    root().kv().put("timed/a", "");
    try (var observed =
        builder().endpoints(store().endpoints()).observer(new MicrometerObserver(meters)).build()) {
      var controller =
          Controller.of(observed, "timed/", Codec.UTF8).timeout(ofSeconds(3)).start(hangsOnce);
      await()
          .atMost(ofSeconds(60))
          .ignoreExceptions()
          .untilAsserted(
              () -> {
                for (String outcome : List.of("timeout", "success")) {
                  var timer =
                      meters
                          .get("keelson.controller.reconciles")
                          .tags("prefix", "timed/", "outcome", outcome)
                          .timer();
                  assertThat(timer.count()).isPositive();
                }
                assertThat(meters.get("keelson.controller.retries").counter().count()).isPositive();
                assertThat(meters.get("keelson.controller.queue.depth").gauge().value()).isZero();
              });
      controller.close();
      assertThat(sawDepth).isTrue();
    }
  }
}
