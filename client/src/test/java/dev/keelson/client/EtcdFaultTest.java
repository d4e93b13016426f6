package dev.keelson.client;

import org.junit.jupiter.api.Tag;

/** {@link FaultContract} on Etcd. */
@Tag("full")
@Tag("safety")
class EtcdFaultTest extends FaultContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.etcd(1);
  }
}
