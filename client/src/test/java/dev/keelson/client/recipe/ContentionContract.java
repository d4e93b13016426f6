package dev.keelson.client.recipe;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.keelson.client.Background;
import dev.keelson.client.Bytes;
import dev.keelson.client.ClientObserver;
import dev.keelson.client.Codec;
import dev.keelson.client.Contract;
import dev.keelson.client.CuttingProxy;
import dev.keelson.client.Get;
import dev.keelson.client.InvalidRequestException;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyValue;
import dev.keelson.client.OwnershipLostException;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Recipes lose and misreport nothing under interrupts and contention. */
abstract class ContentionContract extends Contract {
  private static final Duration LONG = ofSeconds(60);

  @Test
  void interruptedConsumersLoseNoElement() throws Exception {
    var queue = new DistributedQueue<>(client, "q", Codec.LONG);
    var taken = new CopyOnWriteArrayList<Long>();
    var failures = new CopyOnWriteArrayList<Exception>();
    LongStream.range(0, 60).forEach(queue::add);
    while (queue.size() > 0) {
      var began = new CountDownLatch(1);
      Thread consumer =
          Background.start(
              () -> {
                try {
                  while (true) {
                    taken.add(queue.take(LONG).orElseThrow());
                    began.countDown();
                  }
                } catch (InterruptedException | RuntimeException e) {
                  failures.add(e);
                  began.countDown();
                }
              });
      began.await();
      client.kv().get("q"); // about as long as the consumer's read, so that its delete is in flight
      consumer.interrupt();
      consumer.join();
    }
    assertThat(failures).hasOnlyElementsOfType(InterruptedException.class);
    assertThat(taken).isEqualTo(LongStream.range(0, 60).boxed().toList());
  }

  @Test
  void guardedTransactionReportsItsRevision() throws Exception {
    try (var owner = new DistributedLock(client, "l").acquire()) {
      long revision = owner.run(Txn.of(Put.of("a", "1"))).revision();
      assertThat(revision).isEqualTo(client.kv().get("a").orElseThrow().modRevision());
    }
  }

  @Test
  void waiterPassesABarrierThatIsSetAgainAtOnce() throws Exception {
    var reads = new AtomicInteger();
    var barrier = new Barrier(root(), "again");
    barrier.set();
    try (var observed = counting("Range", reads)) {
      var waiter = new FutureTask<>(() -> new Barrier(observed, "again").await(LONG));
      Background.start(waiter);
      await().atMost(LONG).until(() -> reads.get() > 0);
      barrier.release();
      barrier.set();
      assertThat(waiter.get()).isTrue();
    }
  }

  @Test
  void configurationMayBeLargerThanARequest() {
    var entries = new HashMap<String, Bytes>();
    IntStream.range(0, 100).forEach(i -> entries.put("k" + i, Bytes.of("v".repeat(20_000))));
    var configuration = new DoubleBufferedConfiguration(client, "large");
    configuration.publish(entries);
    assertThat(configuration.current().orElseThrow().entries().equals(entries)).isTrue();
  }

  @Test
  void threadsOfOneClientAddWithoutConflicts() throws Exception {
    var transactions = new AtomicInteger();
    var threads = Executors.newFixedThreadPool(200);
    try (var observed = counting("Txn", transactions)) {
      Callable<Long> add = () -> new AtomicCounter(observed, "contended").add(1);
      var sums = new HashSet<Long>();
      for (var sum : threads.invokeAll(Stream.generate(() -> add).limit(400).toList())) {
        sums.add(sum.get());
      }
      assertThat(sums).hasSize(400);
      assertThat(transactions).hasValue(400);
    } finally {
      threads.shutdown();
    }
  }

  @Test
  void acknowledgedQueueDeliversAgainAndKeepsWhatItCannotDecode() throws Exception {
    new AcknowledgedQueue<>(client, "q", Codec.UTF8).add("not a number");
    var queue = new AcknowledgedQueue<>(client, "q", Codec.LONG, LONG);
    queue.add(1L);
    queue.add(2L);

    var crashed = queue.take();
    var returned = queue.take();
    assertThat(List.of(crashed.element(), returned.element())).containsExactly(1L, 2L);
    assertThat(queue.take(Duration.ZERO)).isEmpty();
    returned.close();
    client.leases().revoke(client.kv().run(Get.prefix("q/claims/")).first().orElseThrow().lease());

    var again = queue.take();
    assertThatThrownBy(() -> crashed.acknowledge(Txn.of(Put.of("result", "stale"))))
        .isInstanceOf(OwnershipLostException.class);
    var conflicting = Txn.when("result").modRevisionIs(1).then(Put.of("result", "conflict"));
    assertThat(again.acknowledge(conflicting).succeeded()).isFalse();
    assertThatThrownBy(() -> again.acknowledge(Txn.of(Put.of("a", "1"), Put.of("a", "2"))))
        .isInstanceOf(InvalidRequestException.class);
    assertThat(again.isHeld()).isTrue();
    assertThat(queue.size()).isEqualTo(2);
    again.acknowledge(Txn.of(Put.of("result", "of " + again.element())));
    assertThatThrownBy(again::acknowledge).isInstanceOf(OwnershipLostException.class);
    assertThat(client.kv().get("result").map(KeyValue::text)).contains("of 1");
    assertThat(queue.size()).isOne();
    assertThat(queue.undecodable()).map(KeyValue::text).containsExactly("not a number");
  }

  @Test
  void closingTheClientReleasesWhatItOwns() throws Exception {
    var hour = Duration.ofHours(1);
    var lost = new CountDownLatch(1);
    // A close gives up after three seconds, which a busy machine may exceed. Each try has new
    // names.
    var tries = new AtomicInteger();
    await()
        .atMost(Duration.ofMinutes(3))
        .pollInSameThread()
        .until(
            () -> {
              String prefix = "owned" + tries.incrementAndGet() + "/";
              try (var all = KeelsonClient.builder().endpoints(store().endpoints()).build()) {
                var own = all.namespace(prefix);
                var semaphore = new Semaphore(own, "permits", 2, hour);
                semaphore.acquire().onLoss(lost::countDown);
                semaphore.acquire();
                new FencedMutex(own, own.leases().keep(hour), "mutex").lock();
                own.leases().keepKey(Bytes.of("key"), Bytes.EMPTY, hour);
                var selector =
                    LeaderSelector.of(own, "leader")
                        .ttl(hour)
                        .start(won -> new CountDownLatch(1).await());
                await().atMost(LONG).until(selector::isLeading);
              }
              return root().kv().run(Get.prefix(prefix)).count() == 0;
            });
    assertThat(lost.await(60, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void timedWaitsReturnEmptyDuringAnOutage() throws Exception {
    try (var proxy = new CuttingProxy(store().endpoints().get(0));
        var cut =
            KeelsonClient.builder()
                .endpoints(proxy.endpoint())
                .callTimeout(Duration.ofHours(1))
                .build()) {
      proxy.refuse(true);
      var limit = ofMillis(100);
      var waits =
          List.<FutureTask<Boolean>>of(
              new FutureTask<>(
                  () -> new DistributedQueue<>(cut, "q", Codec.UTF8).take(limit).isPresent()),
              new FutureTask<>(
                  () -> new AcknowledgedQueue<>(cut, "q", Codec.UTF8).take(limit).isPresent()),
              new FutureTask<>(() -> new Semaphore(cut, "s", 1).tryAcquire(limit).isPresent()),
              new FutureTask<>(() -> new Barrier(cut, "b").await(limit)));
      waits.forEach(Background::start);
      for (var wait : waits) {
        assertThat(wait.get()).isFalse();
      }
    }
  }

  private KeelsonClient counting(String method, AtomicInteger calls) {
    var observer =
        new ClientObserver() {
          @Override
          public Observation callStarted(String name) {
            return report -> calls.addAndGet(name.endsWith("/" + method) ? 1 : 0);
          }
        };
    return KeelsonClient.builder()
        .endpoints(store().endpoints())
        .callTimeout(Duration.ofMinutes(5))
        .readAttemptTimeout(Duration.ofMinutes(5))
        .observer(observer)
        .build();
  }
}
