package dev.keelson.client.recipe;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.client.Codec;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyValue;
import dev.keelson.client.OwnershipLostException;
import dev.keelson.client.Quota;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Applies random actions of producers, consumers and operators to a queue and to its model. */
final class QueueModel {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final int MAX_DELIVERIES = 3;

  private final KeelsonClient client;
  private final String name;
  private final Random random;
  private final AcknowledgedQueue<Long> queue;
  private final List<Element> elements = new ArrayList<>();
  private final List<Long> failed = new ArrayList<>();
  private long added;

  private static final class Element {
    final long value;
    int deliveries;
    boolean delayed;
    @Nullable Delivery<Long> held;

    Element(long value) {
      this.value = value;
    }
  }

  QueueModel(KeelsonClient client, long seed) {
    this.client = client;
    this.name = "model" + seed;
    this.random = new Random(seed);
    this.queue = open();
  }

  private AcknowledgedQueue<Long> open() {
    return new AcknowledgedQueue<>(client, name, Codec.LONG, HOUR)
        .withMaxDeliveries(MAX_DELIVERIES);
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
      if (random.nextInt(3) == 0) {
        for (KeyValue entry : queue.failed()) {
          assertThat(queue.requeue(entry)).isTrue();
          assertThat(queue.requeue(entry)).isFalse();
          elements.add(new Element(failed.remove(0)));
        }
      }
      boolean full = withQuotas && random.nextBoolean();
      if (full) {
        var quota = Quota.of(name + "/");
        client.quotas().set(random.nextBoolean() ? quota.withMaxKeys(1) : quota.withMaxBytes(1));
      }
      // A new object has no earlier scan, so it must notice the ended leases immediately.
      var consumer = open();
      for (int step = 0; step < 20; step++) {
        if (random.nextBoolean()) {
          take(consumer);
        } else {
          settle();
        }
        assertThat(queue.size()).isEqualTo(elements.size());
      }
      assertThat(queue.failed()).map(entry -> Long.valueOf(entry.text())).isEqualTo(failed);
      endLeases();
      if (full) {
        client.quotas().delete(name + "/");
      }
    }
  }

  private void take(AcknowledgedQueue<Long> consumer) throws InterruptedException {
    var taken = consumer.take(Duration.ZERO);
    for (Element element : List.copyOf(elements)) {
      if (element.held != null || element.delayed) {
        continue;
      }
      if (++element.deliveries > MAX_DELIVERIES) {
        fail(element);
        continue;
      }
      assertThat(taken.map(Delivery::element)).contains(element.value);
      assertThat(taken.map(Delivery::deliveryCount)).contains(element.deliveries);
      element.held = taken.orElseThrow();
      return;
    }
    assertThat(taken).isEmpty();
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
    if (choice < 3) {
      delivery.acknowledge();
      elements.remove(element);
    } else if (choice == 3) {
      delivery.reject();
      fail(element);
    } else {
      element.delayed = choice == 4;
      delivery.retryAfter(element.delayed ? HOUR : Duration.ZERO);
      if (element.deliveries == MAX_DELIVERIES) {
        fail(element);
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
