package dev.keelson.client.shedlock;

import dev.keelson.client.StoreUnderTest;

class KeelsonJobLockTest extends JobLockContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.keelson(1);
  }
}
