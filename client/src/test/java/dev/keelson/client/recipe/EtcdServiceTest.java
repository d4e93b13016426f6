package dev.keelson.client.recipe;

import dev.keelson.client.StoreUnderTest;
import org.junit.jupiter.api.Tag;

/** {@link ServiceContract} on Etcd. */
@Tag("full")
@Tag("safety")
class EtcdServiceTest extends ServiceContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.etcd(1);
  }
}
