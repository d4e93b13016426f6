package dev.keelson.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.keelson.client.Background;
import dev.keelson.client.Bytes;
import dev.keelson.client.ClientBuilder;
import dev.keelson.client.ClientClosedException;
import dev.keelson.client.Codec;
import dev.keelson.client.Contract;
import dev.keelson.client.Coordination;
import dev.keelson.client.CuttingProxy;
import dev.keelson.client.Deadline;
import dev.keelson.client.Delete;
import dev.keelson.client.Get;
import dev.keelson.client.IndefiniteException;
import dev.keelson.client.InvalidRequestException;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyValue;
import dev.keelson.client.OwnershipLostException;
import dev.keelson.client.Put;
import dev.keelson.client.Releases;
import dev.keelson.client.Txn;
import dev.keelson.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The acknowledged queue keeps moving, in order and at a constant cost. */
@Tag("safety")
abstract class QueueContract extends Contract {
  static final Duration LONG = Duration.ofMinutes(2);
  private static final Duration HOUR = Duration.ofHours(1);

  private final QueueProbe probe = new QueueProbe();

  abstract boolean hasQuotas();

  @Override
  protected ClientBuilder builder() {
    return super.builder().observer(probe);
  }

  static LongStream seeds() {
    return Seeds.of(QueueContract.class, 2);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void queueAgreesWithItsModel(long seed) throws Exception {
    new QueueModel(root(), seed).interruptingWith(probe).run(hasQuotas());
  }

  @Test
  void failingElementLetsTheOthersPassAndReturns() throws Exception {
    var queue = new AcknowledgedQueue<>(client, "q", Codec.UTF8);
    List.of("bad", "good", "good").forEach(queue::add);
    for (int i = 0; i < 8 && queue.size() > 1; i++) {
      try (var delivery = queue.take()) {
        if (delivery.element().equals("good")) {
          delivery.acknowledge();
        }
      }
    }

    assertThat(queue.size()).isOne();
    assertThat(queue.take().deliveryCount()).isGreaterThan(2);
  }

  @Test
  void orderSurvivesAnImportIntoAYoungerCluster() throws Exception {
    var queue = new AcknowledgedQueue<>(client, "q", Codec.LONG);
    var plain = new DistributedQueue<>(client, "plain", Codec.LONG);
    LongStream.range(0, 20).forEach(queue::add);
    LongStream.range(0, 20).forEach(plain::add);
    var exported = client.kv().run(Delete.prefix("").withPrevious()).previous();
    client
        .kv()
        .run(
            Txn.of(
                exported.stream()
                    .map(kv -> Put.of(kv.key().utf8().replace("~0", "~1"), kv.text()))
                    .toArray(Put[]::new)));
    new ReleasedQueue(client, "q").add(20);
    queue.add(21L);
    plain.add(20L);
    plain.add(21L);

    for (long i = 0; i <= 21; i++) {
      assertThat(queue.take().element()).isEqualTo(i);
      assertThat(plain.poll()).contains(i);
    }
  }

  @Test
  void undoneAcknowledgementIsDeliveredAgainAlthoughItsLeaseLives() throws Exception {
    var queue = new AcknowledgedQueue<>(client, "q", Codec.LONG);
    queue.add(1L);
    var delivery = queue.take();
    var before = client.kv().run(Get.prefix("q/")).keyValues();
    delivery.acknowledge();

    client
        .kv()
        .run(
            Txn.of(
                before.stream()
                    .map(kv -> Put.of(kv.key(), kv.value()).withLease(kv.lease()))
                    .toArray(Put[]::new)));

    assertThat(queue.take(LONG).map(Delivery::element)).contains(1L);
  }

  @Test
  void clientsOfBothReleasesShareAQueue() throws Exception {
    var queue = new AcknowledgedQueue<>(client, "q", Codec.LONG);
    var released = new ReleasedQueue(client, "q");
    for (long i = 0; i < 60; i += 2) {
      queue.add(i);
      released.add(i + 1);
    }
    queue.take().retryAfter(Duration.ofHours(1));
    var delivered = new CopyOnWriteArrayList<Long>();
    var old =
        new FutureTask<>(
            () -> {
              while (queue.size() > 1) {
                released
                    .poll()
                    .ifPresent(
                        taken -> {
                          delivered.add(Long.valueOf(taken.element().text()));
                          taken.acknowledge();
                        });
              }
              return true;
            });
    Background.start(old);
    while (!old.isDone()) {
      queue
          .take(Duration.ZERO)
          .ifPresent(
              delivery -> {
                delivered.add(delivery.element());
                delivery.acknowledge();
              });
    }

    assertThat(old.get()).isTrue();
    assertThat(delivered)
        .containsExactlyInAnyOrderElementsOf(LongStream.range(1, 60).boxed().toList());
  }

  @Test
  void claimWhoseResponseWasLostIsNoDelivery() throws Exception {
    new AcknowledgedQueue<>(root(), "lost", Codec.LONG).add(1L);
    try (var proxy = new CuttingProxy(store().endpoints().get(0));
        var cut = builder().endpoints(proxy.endpoint()).build()) {
      var queue = new AcknowledgedQueue<>(cut, "lost", Codec.LONG, HOUR);
      var consumer =
          new FutureTask<>(
              () -> {
                probe.beforeClaim(false, () -> proxy.loseAnswers(true));
                return queue.take().deliveryCount();
              });
      Background.start(consumer);
      await().atMost(LONG).until(() -> root().kv().run(Get.prefix("lost/claims/")).count() > 0);
      proxy.cut();
      proxy.loseAnswers(false);

      assertThat(consumer.get()).isOne();
    }
  }

  @Test
  void pipelineStepSurvivesAnInterrupt() throws Exception {
    var queue = new AcknowledgedQueue<>(client, "q", Codec.LONG, HOUR).withMaxDeliveries(1);
    var next = new AcknowledgedQueue<>(client, "next", Codec.LONG);
    queue.add(1L);
    boolean stillInterrupted;
    try (var delivery = queue.take()) {
      Thread.currentThread().interrupt();
      delivery.acknowledge(Txn.of(next.prepareAdd(2L)));
    } finally {
      stillInterrupted = Thread.interrupted();
    }

    assertThat(stillInterrupted).isTrue();
    assertThat(queue.failed()).isEmpty();
    assertThat(next.size()).isOne();
  }

  @Test
  void repeatedAcknowledgementSaysThatTheFirstMayHaveBeenExecuted() throws Exception {
    var queue = new AcknowledgedQueue<>(root(), "unknown", Codec.LONG);
    queue.add(1L);
    try (var proxy = new CuttingProxy(store().endpoints().get(0));
        var cut = builder().endpoints(proxy.endpoint()).callTimeout(LONG).build()) {
      var delivery = new AcknowledgedQueue<>(cut, "unknown", Codec.LONG, HOUR).take();
      proxy.loseAnswers(true);
      var first = new FutureTask<>(() -> delivery.acknowledge(Txn.of()));
      Background.start(first);
      await().atMost(LONG).until(() -> queue.size() == 0);
      proxy.cut();
      proxy.loseAnswers(false);
      assertThatThrownBy(first::get).hasCauseInstanceOf(IndefiniteException.class);

      assertThatThrownBy(delivery::acknowledge)
          .isInstanceOf(OwnershipLostException.class)
          .hasMessageContaining("may have been executed");
    }
  }

  @Test
  void largestElementCanBeSetAside() throws Exception {
    var queue = new AcknowledgedQueue<>(client, "q", Codec.UTF8, HOUR).withMaxDeliveries(1);
    String largest = addLargest(client, "q");
    queue.take().reject();
    await().atMost(LONG).until(() -> queue.size() == 0);
    queue.add(largest);
    queue.take().close();
    await().atMost(LONG).until(() -> queue.size() == 0);
    queue.add(largest);
    var numbers = new AcknowledgedQueue<>(client, "q", Codec.LONG, HOUR);
    await().atMost(LONG).until(() -> numbers.take(Duration.ZERO).isEmpty() && queue.size() == 0);

    assertThat(queue.failed()).map(kv -> kv.text().equals(largest)).containsExactly(true, true);
    assertThat(queue.undecodable()).map(kv -> kv.text().equals(largest)).containsExactly(true);
  }

  /** Stays a few bytes below the limit, because the header of a request varies in size. */
  static String addLargest(KeelsonClient client, String name) {
    var queue = new AcknowledgedQueue<>(client, name, Codec.UTF8);
    for (int size = 1536 * 1024; size > 1535 * 1024; size -= 32) {
      try {
        queue.add("x".repeat(size));
      } catch (InvalidRequestException e) {
        continue;
      }
      client.kv().run(Delete.prefix(name + "/"));
      String element = "x".repeat(size - 16);
      queue.add(element);
      return element;
    }
    throw new AssertionError("no element was accepted");
  }

  @Test
  void claimInFlightWhenTheClientClosesIsNoDelivery() throws Exception {
    closeDuringClaim("closed", false);
  }

  void closeDuringClaim(String name, boolean isFull) throws Exception {
    var queue = new AcknowledgedQueue<>(root(), name, Codec.LONG, HOUR);
    queue.add(1L);
    Get all = Get.prefix(name + "/");
    var unclaimed = root().kv().run(all).keyValues();
    try (var proxy = new CuttingProxy(store().endpoints().get(0));
        var closing = builder().endpoints(proxy.endpoint()).build()) {
      probe.beforeClaim(isFull, () -> proxy.loseAnswers(true));
      var consumer =
          new FutureTask<>(() -> new AcknowledgedQueue<>(closing, name, Codec.LONG, HOUR).take());
      Background.start(consumer);
      await().atMost(LONG).until(() -> !root().kv().run(all).keyValues().equals(unclaimed));

      var released = Releases.start(closing);

      assertThatThrownBy(consumer::get).hasCauseInstanceOf(ClientClosedException.class);
      assertThat(released).isNotDone();
      proxy.loseAnswers(false);
      assertThat(released).succeedsWithin(LONG);
    }
    assertThat(queue.take(LONG).map(Delivery::deliveryCount)).contains(1);
  }

  /** Another thread would lose the trace parent, and Java 17 has only a few background threads. */
  @Test
  void claimIsSentByTheConsumersThread() throws Exception {
    var queue = new AcknowledgedQueue<>(client, "q", Codec.LONG);
    queue.add(1L);
    probe.claims.clear();

    queue.take().acknowledge();

    assertThat(probe.claims).containsOnly(Thread.currentThread());
  }

  @Test
  void threadsOfOneObjectLoseNoRaceAndEndWithTheClient() throws Exception {
    var producer = new AcknowledgedQueue<>(root(), "shared", Codec.LONG);
    var done = new LinkedBlockingQueue<Long>();
    var consumers = new ArrayList<FutureTask<?>>();
    try (var own = builder().endpoints(store().endpoints()).callTimeout(LONG).build()) {
      var queue = new AcknowledgedQueue<>(own, "shared", Codec.LONG, HOUR);
      for (int i = 0; i < 16; i++) {
        var consumer =
            new FutureTask<>(
                () -> {
                  while (true) {
                    var delivery = queue.take();
                    delivery.acknowledge();
                    done.add(delivery.element());
                  }
                });
        consumers.add(consumer);
        Background.start(consumer);
      }
      probe.claims.clear();
      for (int burst : List.of(1, 1, 1, 1, 1, 1, 2, 2, 5, 40, 1, 1, 1, 1, 1)) {
        var adds = LongStream.range(0, burst).mapToObj(producer::prepareAdd).toArray(Put[]::new);
        root().kv().run(Txn.of(adds));
        for (int i = 0; i < burst; i++) {
          done.take();
        }
      }

      // A claim that times out costs a few more.
      assertThat(probe.claims).hasSizeBetween(60, 65);
    }
    for (var consumer : consumers) {
      assertThatThrownBy(consumer::get).hasCauseInstanceOf(ClientClosedException.class);
    }
  }

  @Test
  void claimOfALaterCandidateWakesTheThreadThatSkippedTheFirst() throws Exception {
    var free =
        Stream.of("first", "second")
            .map(key -> new KeyValue(Bytes.of(key), Bytes.EMPTY, 1, 1, 1, 0))
            .toList();
    var threads = new QueueThreads();
    var claimed = new AtomicBoolean();
    try (var claimer = threads.enter();
        var watcher = threads.enter()) {
      Coordination.Step<KeyValue> read =
          attempt -> {
            assertThat(watcher.beginRead(attempt)).isZero();
            if (!claimed.getAndSet(true)) {
              assertThat(claimer.beginClaim(free, 2)).isEqualTo(free);
              claimer.endClaim(free.get(1).key());
            }
            return watcher.remaining(free.subList(0, 1), 1).stream().findFirst();
          };

      assertThat(client.coordination().await("element", Deadline.in(LONG), read))
          .contains(free.get(0));
    }
  }

  private static Bytes delayedKey(QueueKeys keys, long tag) {
    return new ElementId(1, 0, tag).under(keys.elements());
  }

  /** Adds elements with the even tags below 6,000, and returns the lease of their delay. */
  private long addDelayed(QueueKeys keys) {
    long timer = client.leases().grant(HOUR).id();
    for (int batch = 0; batch < 50; batch++) {
      Txn claimed = Txn.of();
      Txn delayed = Txn.of();
      for (int i = 0; i < 60; i++) {
        Bytes key = delayedKey(keys, 2 * (60L * batch + i));
        claimed = claimed.then(Put.of(key, Bytes.of("-1")), Put.of(keys.claimOf(key), Bytes.EMPTY));
        delayed = delayed.then(Put.keepingValue(keys.claimOf(key), timer));
      }
      client.kv().run(claimed);
      client.kv().run(delayed);
    }
    return timer;
  }

  /** Without a scan interval, every element arrives as if after a long pause. */
  @Test
  void unchangedDelayedElementsAreNotReadAgainInAQuietQueue() throws Exception {
    var keys = QueueKeys.of("q");
    long timer = addDelayed(keys);
    var queue = new AcknowledgedQueue<>(client, "q", Codec.LONG, HOUR);
    var quiet = new QueueClaims(client, keys, HOUR, Duration.ZERO);
    var claimsRead = new AtomicLong();
    Coordination.Step<List<KeyValue>> scan =
        attempt ->
            Optional.of(
                quiet.scanner.firstFree(attempt, 2, false, lease -> claimsRead.incrementAndGet()));
    for (long i = 0; i < 30; i++) {
      queue.add(i);
      var delivery = queue.take();
      // A slow handler holds the element during the scan.
      assertThat(client.coordination().await("scan", Deadline.never(), scan).orElseThrow())
          .isEmpty();
      delivery.acknowledge();
    }

    // Two requests for the first scan, one to confirm it, and one for the start of each watch.
    assertThat(claimsRead.get()).isLessThan(3_000 * 8);
    client.kv().delete(keys.claimOf(delayedKey(keys, 14)));
    assertThat(quiet.take(Deadline.in(LONG)).orElseThrow().element().key())
        .isEqualTo(delayedKey(keys, 14));
    client.kv().put(delayedKey(keys, 7), Bytes.of("-2"));
    assertThat(quiet.take(Deadline.in(LONG)).orElseThrow().element().key())
        .isEqualTo(delayedKey(keys, 7));
    client.leases().revoke(timer);
  }

  @Test
  void delayedElementsAreReadAtMostOnceASecondAndReturn() throws Exception {
    var keys = QueueKeys.of("q");
    long timer = addDelayed(keys);
    var queue = new AcknowledgedQueue<>(client, "q", Codec.LONG, HOUR);
    var scanner = new QueueClaims(client, keys, HOUR).scanner;
    var claimsRead = new AtomicLong();
    long start = System.nanoTime();
    for (long i = 0; i < 30; i++) {
      queue.add(i);
      Coordination.Step<List<KeyValue>> scan =
          attempt ->
              Optional.of(
                  scanner.firstFree(attempt, 2, false, lease -> claimsRead.incrementAndGet()));
      assertThat(client.coordination().await("scan", Deadline.never(), scan).orElseThrow())
          .hasSize(1);
      var delivery = queue.take();
      assertThat(delivery.element()).isEqualTo(i);
      delivery.acknowledge();
    }
    long seconds = Duration.ofNanos(System.nanoTime() - start).toSeconds();

    // The first scan needs two requests.
    assertThat(claimsRead.get()).isLessThanOrEqualTo(3_000 * (seconds + 2) + 30);
    client.kv().delete(keys.claimOf(delayedKey(keys, 14)));
    assertThat(queue.take().element()).isEqualTo(-1);
    client.kv().delete(keys.claimOf(delayedKey(keys, 6)));
    assertThat(queue.take(Duration.ZERO)).isPresent();
    client.leases().revoke(timer);
  }

  @Test
  void longDelaysThatBeginWithinASecondShareALease() throws Exception {
    var queue = new AcknowledgedQueue<>(client, "q", Codec.LONG, HOUR);
    LongStream.range(0, 20).forEach(queue::add);
    long start = System.nanoTime();
    for (int i = 0; i < 20; i++) {
      queue.take().retryAfter(HOUR);
    }
    Get claims = Get.prefix("q/claims/");
    var delayed =
        await()
            .atMost(LONG)
            .until(
                () -> client.kv().run(claims).keyValues(),
                all -> all.stream().allMatch(claim -> claim.version() == 2));
    long seconds = Duration.ofNanos(System.nanoTime() - start).toSeconds();

    assertThat(delayed).hasSize(20);
    assertThat(delayed.stream().map(KeyValue::lease).distinct().count())
        .isLessThanOrEqualTo(seconds + 1);
  }

  /** Each consumer has its own queue object, as in separate processes. */
  double entriesPerElement(int consumers, int elements, boolean backlog) throws Exception {
    long before = raftIndex();
    var producer = new AcknowledgedQueue<>(client, "q", Codec.LONG);
    var done = new LinkedBlockingQueue<Long>();
    LongStream.range(0, backlog ? elements : 0).forEach(producer::add);
    var threads = Executors.newFixedThreadPool(consumers);
    try {
      for (int i = 0; i < consumers; i++) {
        var unused =
            threads.submit(
                () -> {
                  var queue = new AcknowledgedQueue<>(client, "q", Codec.LONG, LONG);
                  while (true) {
                    try (var delivery = queue.take()) {
                      delivery.acknowledge();
                      done.add(delivery.element());
                    }
                  }
                });
      }
      var seen = new HashSet<Long>();
      for (long i = 0; i < elements; i++) {
        if (!backlog) {
          producer.add(i);
        }
        assertThat(seen.add(done.take())).isTrue();
      }
      double entries = (double) (raftIndex() - before) / elements;
      System.out.printf(
          "%d consumers, backlog %s: %.2f Raft entries per element%n", consumers, backlog, entries);
      return entries;
    } finally {
      threads.shutdownNow();
    }
  }

  private long raftIndex() {
    return root().maintenance().status(store().endpoints().get(0)).raftIndex();
  }
}
