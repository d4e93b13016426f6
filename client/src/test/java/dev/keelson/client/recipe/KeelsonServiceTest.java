package dev.keelson.client.recipe;

import dev.keelson.client.StoreUnderTest;

/** {@link ServiceContract} on Keelson. */
class KeelsonServiceTest extends ServiceContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.keelson(1);
  }
}
