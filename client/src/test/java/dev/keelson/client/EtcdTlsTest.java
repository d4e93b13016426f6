package dev.keelson.client;

import org.junit.jupiter.api.Tag;

/** {@link TlsContract} on Etcd. */
@Tag("full")
@Tag("safety")
class EtcdTlsTest extends TlsContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.etcd(1);
  }
}
