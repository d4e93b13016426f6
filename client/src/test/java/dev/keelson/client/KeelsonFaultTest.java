package dev.keelson.client;

import org.junit.jupiter.api.Tag;

/** {@link FaultContract} on Keelson. */
@Tag("full")
class KeelsonFaultTest extends FaultContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.keelson(1);
  }
}
