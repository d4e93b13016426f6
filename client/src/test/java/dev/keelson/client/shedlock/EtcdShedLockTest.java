package dev.keelson.client.shedlock;

import dev.keelson.client.StoreUnderTest;
import org.junit.jupiter.api.Tag;

@Tag("full")
@Tag("safety")
class EtcdShedLockTest extends ShedLockContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.etcd(1);
  }
}
