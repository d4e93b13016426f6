package dev.keelson.client.recipe;

import dev.keelson.client.StoreUnderTest;
import org.junit.jupiter.api.Tag;

/** {@link ServiceContract} on Keelson. */
@Tag("full")
class KeelsonServiceTest extends ServiceContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.keelson(1);
  }
}
