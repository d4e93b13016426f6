package dev.keelson.client.shedlock;

import dev.keelson.client.StoreUnderTest;
import org.junit.jupiter.api.Tag;

@Tag("full")
@Tag("safety")
class EtcdJobLockTest extends JobLockContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.etcd(1);
  }
}
