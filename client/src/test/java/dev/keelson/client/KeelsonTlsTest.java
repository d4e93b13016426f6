package dev.keelson.client;

import org.junit.jupiter.api.Tag;

/** {@link TlsContract} on Keelson. */
@Tag("extended")
class KeelsonTlsTest extends TlsContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.keelson(1);
  }
}
