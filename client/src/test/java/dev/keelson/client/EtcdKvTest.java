package dev.keelson.client;

import org.junit.jupiter.api.Tag;

/** {@link KvContract} on Etcd. */
@Tag("full")
@Tag("safety")
class EtcdKvTest extends KvContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.etcd(1);
  }
}
