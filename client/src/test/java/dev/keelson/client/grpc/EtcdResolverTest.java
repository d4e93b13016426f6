package dev.keelson.client.grpc;

import dev.keelson.client.StoreUnderTest;
import org.junit.jupiter.api.Tag;

@Tag("full")
@Tag("safety")
class EtcdResolverTest extends ResolverContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.etcd(1);
  }
}
