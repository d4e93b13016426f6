package dev.keelson.client.recipe;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.keelson.client.Codec;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyValue;
import dev.keelson.client.OwnershipLostException;
import dev.keelson.client.Put;
import dev.keelson.client.Quota;
import dev.keelson.client.QuotaExceededException;
import dev.keelson.client.Txn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Applies random actions of producers, consumers and operators to a queue and to its model. */
final class QueueModel {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final int MAX_DELIVERIES = 3;

  private final KeelsonClient root;
  private final KeelsonClient client;
  private final String quotaPattern;

  /** Has the role of a consumer of 0.2.0, and uses only the features of that release. */
  private final @Nullable KeelsonClient restricted;

  private final String name;
  private final Random random;
  private final AcknowledgedQueue<Long> queue;
  private final List<Element> elements = new ArrayList<>();
  private final List<Long> failed = new ArrayList<>();
  private @Nullable QueueProbe probe;
  private long added;
  private boolean full;
  private AcknowledgedQueue<Long> consumer;
  private boolean consumerIsRestricted;

  private static final class Element {
    final long value;
    int deliveries;
    boolean delayed;
    boolean reserved;
    boolean heldByRestricted;
    @Nullable Delivery<Long> held;

    Element(long value) {
      this.value = value;
    }
  }

  QueueModel(KeelsonClient client, long seed) {
    this(client, "", null, seed);
  }

  QueueModel(KeelsonClient root, String namespace, @Nullable KeelsonClient restricted, long seed) {
    this.root = root;
    this.client = namespace.isEmpty() ? root : root.namespace(namespace);
    this.restricted = restricted;
    this.name = "model" + seed;
    this.quotaPattern = namespace + name + "/";
    this.random = new Random(seed);
    this.queue = open();
    this.consumer = queue;
  }

  /** Also interrupts consumers. The probe must observe the model's clients. */
  QueueModel interruptingWith(QueueProbe observer) {
    probe = observer;
    return this;
  }

  private AcknowledgedQueue<Long> open() {
    return new AcknowledgedQueue<>(client, name, Codec.LONG, HOUR)
        .withMaxDeliveries(MAX_DELIVERIES);
  }

  /** A new object has no earlier scan, so it must notice what others have done immediately. */
  private void replaceConsumer(boolean isRestricted) {
    consumerIsRestricted = isRestricted;
    consumer =
        isRestricted
            ? new AcknowledgedQueue<>(requireNonNull(restricted), name, Codec.LONG, HOUR)
            : open();
  }

  void run(boolean withQuotas) throws InterruptedException {
    for (int phase = 0; phase < 8; phase++) {
      for (int i = random.nextInt(10); i >= 0; i--) {
        if (random.nextInt(6) == 0) {
          new ReleasedQueue(client, name).add(++added);
        } else {
          queue.add(++added);
        }
        elements.add(new Element(added));
      }
      addInTransaction();
      if (random.nextInt(3) == 0) {
        for (KeyValue entry : queue.failed()) {
          assertThat(queue.requeue(entry)).isTrue();
          assertThat(queue.requeue(entry)).isFalse();
          elements.add(new Element(failed.remove(0)));
        }
      }
      full = withQuotas && random.nextBoolean();
      if (full) {
        var quota = Quota.of(quotaPattern);
        root.quotas().set(random.nextBoolean() ? quota.withMaxKeys(1) : quota.withMaxBytes(1));
      }
      replaceConsumer(false);
      for (int step = 0; step < 20; step++) {
        if (restricted != null && random.nextInt(3) == 0) {
          replaceConsumer(random.nextBoolean());
        }
        if (random.nextBoolean()) {
          take();
        } else {
          settle();
        }
        assertThat(queue.size()).isEqualTo(elements.size());
        if (consumerIsRestricted) {
          assertThat(consumer.size())
              .isEqualTo(elements.stream().filter(element -> !element.reserved).count());
        }
      }
      assertThat(queue.failed()).map(entry -> Long.valueOf(entry.text())).isEqualTo(failed);
      endLeases();
      if (full) {
        root.quotas().delete(quotaPattern);
      }
    }
  }

  /** The transaction is repeated, as after an unknown outcome. */
  private void addInTransaction() throws InterruptedException {
    String marker = name + "-added/" + added;
    Txn once = Txn.when(marker).isAbsent().then(Put.of(marker, ""));
    for (int i = random.nextInt(4); i > 0; i--) {
      once = once.then(queue.prepareAdd(++added));
      elements.add(new Element(added));
    }
    try (var owner = new DistributedLock(client, name + "-lock", HOUR).acquire()) {
      assertThat((random.nextBoolean() ? owner.run(once) : client.kv().run(once)).succeeded())
          .isTrue();
      assertThat(owner.run(once).succeeded()).isFalse();
    }
  }

  private void take() throws InterruptedException {
    var free =
        elements.stream()
            .filter(element -> element.held == null && !element.delayed)
            .filter(element -> !(consumerIsRestricted && element.reserved))
            .toList();
    free.forEach(element -> element.reserved = false);
    if (consumerIsRestricted && full && !free.isEmpty()) {
      assertThatThrownBy(() -> consumer.take(Duration.ZERO))
          .isInstanceOf(QuotaExceededException.class)
          .hasMessageEndingWith("readwrite permission on the prefix " + quotaPattern + "reserved/");
      return;
    }
    if (probe != null && !free.isEmpty() && random.nextInt(3) == 0) {
      interruptClaim(probe);
    }
    var taken = consumer.take(Duration.ZERO);
    for (Element element : free) {
      if (++element.deliveries > MAX_DELIVERIES && !consumerIsRestricted) {
        fail(element);
        continue;
      }
      assertThat(taken.map(Delivery::element)).contains(element.value);
      assertThat(taken.map(Delivery::deliveryCount)).contains(element.deliveries);
      element.held = taken.orElseThrow();
      element.heldByRestricted = consumerIsRestricted;
      element.reserved = full;
      return;
    }
    assertThat(taken).isEmpty();
  }

  /** On a busy machine, the withdrawal outlasts the call. Its last step revokes the lease. */
  private void interruptClaim(QueueProbe observer) {
    int before = observer.revocations.get();
    observer.beforeClaim(full && random.nextBoolean(), Thread.currentThread()::interrupt);
    assertThatThrownBy(consumer::take).isInstanceOf(InterruptedException.class);
    await()
        .atMost(QueueContract.LONG)
        .pollDelay(Duration.ZERO)
        .until(() -> observer.revocations.get() > before);
  }

  private void settle() {
    var busy = elements.stream().filter(element -> element.held != null).toList();
    if (busy.isEmpty()) {
      return;
    }
    Element element = busy.get(random.nextInt(busy.size()));
    var delivery = requireNonNull(element.held);
    element.held = null;
    int choice = random.nextInt(8);
    if (choice == 0 && !full) {
      Txn next = Txn.of(queue.prepareAdd(++added));
      delivery.acknowledge(next);
      assertThatThrownBy(() -> delivery.acknowledge(next))
          .isInstanceOf(OwnershipLostException.class);
      elements.remove(element);
      elements.add(new Element(added));
    } else if (choice < 3) {
      delivery.acknowledge();
      elements.remove(element);
    } else if (choice == 3 && !element.heldByRestricted) {
      delivery.reject();
      fail(element);
    } else {
      element.delayed = choice == 4;
      delivery.retryAfter(element.delayed ? HOUR : Duration.ZERO);
      element.reserved &= element.delayed;
      if (element.deliveries == MAX_DELIVERIES && !element.heldByRestricted) {
        fail(element);
      }
      if (restricted != null) {
        replaceConsumer(consumerIsRestricted);
      }
    }
    assertThatThrownBy(delivery::acknowledge).isInstanceOf(OwnershipLostException.class);
  }

  private void fail(Element element) {
    elements.remove(element);
    failed.add(element.value);
  }

  /** All consumers crash, and all delays pass. */
  private void endLeases() {
    client.leases().list().forEach(client.leases()::revoke);
    for (Element element : elements) {
      element.held = null;
      element.delayed = false;
    }
  }
}
