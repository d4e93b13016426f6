package dev.keelson.client.recipe;

import dev.keelson.client.StoreUnderTest;
import org.junit.jupiter.api.Tag;

/** {@link RecipeContract} on Etcd. */
@Tag("full")
@Tag("safety")
class EtcdRecipeTest extends RecipeContract {
  @Override
  protected StoreUnderTest open() {
    return StoreUnderTest.etcd(1);
  }
}
