package dev.keelson.client.controller;

import dev.keelson.client.StoreUnderTest;

/** {@link ControllerContract} on Keelson. */
class KeelsonControllerTest extends ControllerContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.keelson(1);
  }
}
