package dev.keelson.client.recipe;

import dev.keelson.client.StoreUnderTest;
import org.junit.jupiter.api.Tag;

/** {@link ContentionContract} on etcd. */
@Tag("full")
@Tag("safety")
class EtcdContentionTest extends ContentionContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.etcd(1);
  }
}
