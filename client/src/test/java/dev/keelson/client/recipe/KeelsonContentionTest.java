package dev.keelson.client.recipe;

import dev.keelson.client.StoreUnderTest;
import org.junit.jupiter.api.Tag;

/** {@link ContentionContract} on Keelson. */
@Tag("full")
@Tag("safety")
class KeelsonContentionTest extends ContentionContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.keelson(1);
  }
}
