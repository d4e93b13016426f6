package dev.keelson.client.shedlock;

import dev.keelson.client.StoreUnderTest;
import org.junit.jupiter.api.Tag;

@Tag("full")
class KeelsonJobLockTest extends JobLockContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.keelson(1);
  }
}
