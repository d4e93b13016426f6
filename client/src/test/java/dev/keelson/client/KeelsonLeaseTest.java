package dev.keelson.client;

import org.junit.jupiter.api.Tag;

/** {@link LeaseContract} on Keelson. */
@Tag("full")
class KeelsonLeaseTest extends LeaseContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.keelson(1);
  }
}
