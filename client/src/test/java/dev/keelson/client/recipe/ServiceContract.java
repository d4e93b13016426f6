package dev.keelson.client.recipe;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.keelson.client.Bytes;
import dev.keelson.client.Changes;
import dev.keelson.client.Codec;
import dev.keelson.client.Connection.State;
import dev.keelson.client.Contract;
import dev.keelson.client.CuttingProxy;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyRange;
import dev.keelson.client.OwnershipLostException;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import dev.keelson.client.Versioned;
import dev.keelson.client.WatchSpec;
import dev.keelson.client.cache.Cache;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a long-running service relies on. */
abstract class ServiceContract extends Contract {
  private static final Duration LONG = ofSeconds(60);

  @Test
  void aWatchGetsTheChangeThatAnotherClientMakesRightAfterIt() throws Exception {
    try (var writer = KeelsonClient.builder().endpoints(store().endpoints()).build()) {
      for (int round = 0; round < 100; round++) {
        var first = new CompletableFuture<Changes>();
        var watcher = root().watches().listen(WatchSpec.key("race" + round), first::complete);
        long revision = writer.kv().put("race" + round, "");
        assertThat(first.get(60, TimeUnit.SECONDS).revision()).isEqualTo(revision);
        watcher.close();
      }
    }
  }

  @Test
  void conditionalWritesKeepTheLease() {
    long lease = client.leases().grant(LONG).id();
    var key = Bytes.of("leased");
    var kv = client.kv();
    List<Runnable> writes =
        List.of(
            () -> kv.update(key, before -> Bytes.of("2")),
            () -> kv.compareAndSet("leased", "1", "2"),
            () -> kv.replace(kv.get(key).orElseThrow(), Bytes.of("2")),
            () -> kv.async().compareAndSet(key, Bytes.of("1"), Bytes.of("2")).join(),
            () -> new AtomicCounter(client, "leased").add(1));
    for (var write : writes) {
      kv.run(Put.of("leased", "1").withLease(lease));
      write.run();
      assertThat(kv.get(key).orElseThrow())
          .matches(now -> now.lease() == lease && now.text().equals("2"));
    }
    assertThat(kv.compareAndSet("absent", "", "1")).isFalse();
  }

  @Test
  void typedValuesCarryTheirRevision() throws Exception {
    var prices = client.kv().typed(Codec.UTF8, Codec.LONG);
    var seen = new CopyOnWriteArrayList<String>();
    var watcher =
        client
            .watches()
            .listen(
                WatchSpec.key("apple"),
                prices.listener(
                    (key, now) -> seen.add(key + now.map(Versioned::value).orElse(0L))));
    assertThat(prices.update("apple", before -> before.orElse(0L) + 30)).isEqualTo(30);

    try (watcher;
        var cache = Cache.of(client, KeyRange.single("apple"), Codec.LONG).start()) {
      var cached = cache.getVersioned("apple").orElseThrow();
      assertThat(prices.replace(cached, 35L)).isTrue();
      assertThat(prices.replace(cached, 40L)).isFalse();
      var stale = Txn.when(cached.isUnchanged()).then(prices.putOperation("apple", 45L));
      assertThat(client.kv().run(stale).succeeded()).isFalse();
      assertThat(prices.deleteIfUnchanged(prices.getVersioned("apple").orElseThrow())).isTrue();
      soon(() -> seen.equals(List.of("apple30", "apple35", "apple0")));
    }
  }

  @Test
  void aLongerNameIsAnotherLockAndAnotherElection() throws Exception {
    var observed = new CopyOnWriteArrayList<Optional<Election.Leader>>();
    var election = new Election(client, "orders");
    try (var session = client.leases().keep(LONG)) {
      new FencedMutex(client, session, "orders/42").lock();
      new ReadWriteLock(client, session, "orders/43").lockForWriting();

      assertThat(election.leader()).isEmpty();
      election.observe(observed::add).close();
      assertThat(observed).as("the first call, without a leader").containsExactly(Optional.empty());
      assertThat(new FencedMutex(client, session, "orders").tryLock(Duration.ZERO)).isPresent();
      assertThat(new DistributedLock(client, "orders").tryAcquire(Duration.ZERO)).isEmpty();
    }
  }

  @Test
  void threadsOfSeveralProcessesTakeALockInTurnWithRisingTokens() throws Exception {
    var locks = List.of(new DistributedLock(client, "l"), new DistributedLock(client, "l"));
    var inside = new AtomicInteger();
    var tokens = new CopyOnWriteArrayList<Long>();
    var threads = Executors.newFixedThreadPool(6);
    var turns =
        Stream.iterate(0, i -> i + 1)
            .limit(24)
            .<Callable<Integer>>map(
                i ->
                    () -> {
                      try (var owner = locks.get(i % 2).acquire()) {
                        int holders = inside.incrementAndGet();
                        owner.run(Txn.of(Put.of("report", "")));
                        tokens.add(owner.token());
                        inside.decrementAndGet();
                        return holders;
                      }
                    });
    for (var turn : threads.invokeAll(turns.toList())) {
      assertThat(turn.get()).isEqualTo(1);
    }
    threads.shutdown();
    assertThat(tokens).hasSize(24).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void aLockIsUsableAgainAfterItsLeaseWasLost() throws Exception {
    var lock = new DistributedLock(client, "l");
    try (var first = lock.acquire()) {
      client.leases().revoke(first.session().id());
      assertThatThrownBy(() -> first.run(Txn.of())).isInstanceOf(OwnershipLostException.class);
      assertThat(lock.tryAcquire(Duration.ZERO)).as("this process still holds it").isEmpty();
    }
    assertThat(lock.tryAcquire(LONG)).hasValueSatisfying(Ownership::close);
  }

  @Test
  void aSelectorCampaignsAgainAfterItsTaskFailsOrItsKeyIsDeleted() throws Exception {
    var terms = new LinkedBlockingQueue<Leadership>();
    var started = new AtomicInteger();
    var interrupted = new AtomicInteger();
    LeaderSelector.Task task =
        leadership -> {
          if (started.incrementAndGet() == 1) {
            throw new IllegalStateException("planted");
          }
          terms.add(leadership);
          assertThatThrownBy(new CountDownLatch(1)::await).isInstanceOf(InterruptedException.class);
          interrupted.incrementAndGet();
        };
    var election = new Election(client, "e");
    try (var selector = LeaderSelector.of(client, "e").value(Bytes.of("me")).start(task)) {
      var second = terms.take().ownership();
      assertThat(election.leader().orElseThrow().value().utf8()).isEqualTo("me");

      client.kv().delete(second.key());

      assertThat(terms.take().ownership().token()).isGreaterThan(second.token());
      assertThat(interrupted).hasValue(1);
      assertThat(selector.isLeading()).isTrue();
    }
    soon(() -> interrupted.get() == 2 && election.leader().isEmpty());
  }

  @Test
  void aTaskThatLosesAnotherLockIsLoggedAsFailed() {
    var logged = new CopyOnWriteArrayList<String>();
    var log = Logger.getLogger(LeaderSelector.class.getName());
    log.setFilter(record -> !logged.add(record.getMessage()));
    var selector =
        LeaderSelector.of(client, "loser")
            .start(
                leadership -> {
                  throw new OwnershipLostException("another lock");
                });
    try (selector) {
      soon(() -> logged.contains("the leader task of loser failed; resigning"));
    } finally {
      log.setFilter(null);
    }
  }

  @Test
  @Tag("full")
  void everythingRecoversFromAnOutageThatOutlastsItsLeases() throws Exception {
    var states = new CopyOnWriteArrayList<State>();
    var terms = new AtomicInteger();
    var event = new CompletableFuture<Changes>();
    LeaderSelector.Task task =
        leadership -> {
          terms.incrementAndGet();
          new CountDownLatch(1).await();
        };
    try (var proxy = new CuttingProxy(store().endpoints().get(0));
        var service =
            KeelsonClient.builder().endpoints(proxy.endpoint()).callTimeout(LONG).build();
        var selector = LeaderSelector.of(service, "outage").ttl(ofSeconds(2)).start(task);
        var cache = Cache.of(service, KeyRange.single("outage-key"), Codec.UTF8).start()) {
      service.connection().listen(states::add);
      var lock = new DistributedLock(service, "outage-lock");
      soon(() -> selector.isLeading() && states.contains(State.CONNECTED));

      proxy.refuse(true);
      service.watches().listen(WatchSpec.key("outage-key"), event::complete);
      var written = service.kv().async().put("outage-key", "after the watch");
      assertThat(lock.tryAcquire(Duration.ZERO)).isEmpty();
      soon(
          () ->
              states.contains(State.DISCONNECTED) && !selector.isLeading() && !cache.isFollowing());
      int before = terms.get();
      proxy.refuse(false);

      assertThat(event.get(60, TimeUnit.SECONDS).revision()).isEqualTo(written.get());
      assertThat(lock.tryAcquire(LONG)).hasValueSatisfying(Ownership::close);
      soon(() -> terms.get() > before && cache.isFollowing() && cache.size() == 1);
      soon(() -> states.get(states.size() - 1) == State.CONNECTED);
    }
  }

  /** With these timeouts, a close that waited for its call or its lease would exceed the test's. */
  @Test
  @Tag("full")
  void closingDoesNotWaitForTheEndOfAnOutage() throws Exception {
    var hour = Duration.ofHours(1);
    try (var proxy = new CuttingProxy(store().endpoints().get(0));
        var service =
            KeelsonClient.builder().endpoints(proxy.endpoint()).callTimeout(hour).build()) {
      var session = service.leases().keep(hour);
      var survivor = service.leases().keep(hour);
      var mutex = new FencedMutex(service, survivor, "closing");
      var owner = mutex.lock();
      var key = service.leases().keepKey(Bytes.of("closing-key"), Bytes.EMPTY, hour);
      proxy.refuse(true);

      owner.close();
      key.close();
      session.close();

      proxy.refuse(false);
      assertThat(mutex.tryLock(LONG)).as("the release has continued").isPresent();
      soon(() -> root().kv().get("closing-key").isEmpty());
    }
  }

  private static void soon(Callable<Boolean> condition) {
    await().atMost(LONG).pollInterval(Duration.ofMillis(10)).until(condition);
  }
}
