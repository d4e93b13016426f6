package dev.keelson.client.controller;

import dev.keelson.client.StoreUnderTest;
import org.junit.jupiter.api.Tag;

/** {@link ControllerContract} on etcd. */
@Tag("full")
@Tag("safety")
class EtcdControllerTest extends ControllerContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.etcd(1);
  }
}
