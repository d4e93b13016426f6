package dev.keelson.client;

import org.junit.jupiter.api.Tag;

/** {@link WatchContract} on Etcd. */
@Tag("full")
@Tag("safety")
class EtcdWatchTest extends WatchContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.etcd(1);
  }
}
