package dev.keelson.client.recipe;

import dev.keelson.client.KeelsonStore;
import dev.keelson.client.StoreUnderTest;
import dev.keelson.embedded.EmbeddedCluster;
import org.junit.jupiter.api.Tag;

/** {@link PermissionsContract} on Keelson. */
@Tag("full")
@Tag("safety")
class KeelsonPermissionsTest extends PermissionsContract {
  @Override
  StoreUnderTest open() {
    return new KeelsonStore(EmbeddedCluster.builder().flag("bcrypt-cost", "4").start());
  }

  @Override
  boolean isKeelson() {
    return true;
  }
}
