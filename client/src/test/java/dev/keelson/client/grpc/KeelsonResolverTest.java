package dev.keelson.client.grpc;

import dev.keelson.client.StoreUnderTest;
import org.junit.jupiter.api.Tag;

@Tag("full")
class KeelsonResolverTest extends ResolverContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.keelson(1);
  }
}
