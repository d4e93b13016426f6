package dev.keelson.client;

import org.junit.jupiter.api.Tag;

/** {@link LeaseContract} on Etcd. */
@Tag("full")
@Tag("safety")
class EtcdLeaseTest extends LeaseContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.etcd(1);
  }
}
