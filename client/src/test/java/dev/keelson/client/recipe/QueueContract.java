package dev.keelson.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.client.Background;
import dev.keelson.client.Codec;
import dev.keelson.client.Contract;
import dev.keelson.client.Delete;
import dev.keelson.client.Get;
import dev.keelson.client.Put;
import dev.keelson.client.Txn;
import dev.keelson.testing.Seeds;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The acknowledged queue keeps moving, in order and at a constant cost. */
@Tag("safety")
abstract class QueueContract extends Contract {
  static final Duration LONG = Duration.ofMinutes(2);

  abstract boolean hasQuotas();

  static LongStream seeds() {
    return Seeds.of(QueueContract.class, 2);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void queueAgreesWithItsModel(long seed) throws Exception {
    new QueueModel(root(), seed).run(hasQuotas());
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
