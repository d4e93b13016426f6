package dev.keelson.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.client.StoreUnderTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@link QueueContract} on etcd. */
@Tag("full")
@Tag("safety")
class EtcdQueueTest extends QueueContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.etcd(1);
  }

  @Override
  boolean hasQuotas() {
    return false;
  }

  @Test
  void competingConsumersCostAtMostFiveEntries() throws Exception {
    assertThat(entriesPerElement(32, 200, true)).isLessThanOrEqualTo(5);
  }
}
