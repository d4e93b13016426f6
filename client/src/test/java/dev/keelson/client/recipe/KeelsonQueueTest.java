package dev.keelson.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.client.Codec;
import dev.keelson.client.Get;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.Quota;
import dev.keelson.client.StoreUnderTest;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@link QueueContract} on Keelson. */
@Tag("full")
@Tag("safety")
class KeelsonQueueTest extends QueueContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.keelson(1);
  }

  @Override
  boolean hasQuotas() {
    return true;
  }

  @ParameterizedTest
  @CsvSource({"1,true", "8,true", "32,true", "8,false", "32,false"})
  void elementCostsAtMostFiveEntries(int consumers, boolean backlog) throws Exception {
    assertThat(entriesPerElement(consumers, 300, backlog)).isLessThanOrEqualTo(5);
  }

  @Test
  void reservationInFlightWhenTheClientClosesIsNoDelivery() throws Exception {
    root().quotas().set(Quota.of("closedFull/").withMaxKeys(1));
    closeDuringClaim("closedFull", true);
  }

  @Test
  void largestElementDoesNotBlockAFullQueue() throws Exception {
    var queue = new AcknowledgedQueue<>(root(), "large", Codec.UTF8);
    String largest = addLargest(root(), "large");
    queue.add("small");
    root().quotas().set(Quota.of("large/").withMaxKeys(2));

    try (var delivery = queue.take()) {
      assertThat(delivery.element()).isEqualTo("small");
      delivery.acknowledge();
    }
    assertThat(queue.take().element()).hasSameSizeAs(largest);
  }

  @Test
  void waiterOfAFullQueueGetsTheElementOfAClosedClient() throws Exception {
    root().quotas().set(Quota.of("full/").withMaxKeys(1));
    var queue = new AcknowledgedQueue<>(root(), "full", Codec.LONG);
    queue.add(1L);
    try (var other = KeelsonClient.builder().endpoints(store().endpoints()).build()) {
      assertThat(new AcknowledgedQueue<>(other, "full", Codec.LONG).take().element()).isOne();
      assertThat(queue.take(Duration.ZERO)).isEmpty();
      assertThat(new ReleasedQueue(root(), "full").poll()).isEmpty();
      for (var kv : root().kv().run(Get.prefix("full/")).keyValues()) {
        root().kv().put(kv.key().utf8().replace("full/", "copy/"), kv.text());
      }
      assertThat(new AcknowledgedQueue<>(root(), "copy", Codec.LONG).take(Duration.ZERO))
          .isPresent();
    }

    assertThat(queue.take(LONG).map(Delivery::deliveryCount)).contains(2);
  }
}
