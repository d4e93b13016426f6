package dev.keelson.client;

import org.junit.jupiter.api.Tag;

/** {@link TlsContract} on Keelson. */
@Tag("full")
@Tag("safety")
class KeelsonTlsTest extends TlsContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.keelson(1);
  }
}
