package dev.keelson.client.cache;

import dev.keelson.client.StoreUnderTest;
import org.junit.jupiter.api.Tag;

/** {@link CacheContract} on Etcd. */
@Tag("full")
@Tag("safety")
class EtcdCacheTest extends CacheContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.etcd(1);
  }
}
