package dev.keelson.spring.boot;

import dev.keelson.client.matrix.KeelsonMatrixTest;
import dev.keelson.client.matrix.Subject;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** The client's fault matrix on Keelson, with the Spring adapters as its rows. */
@Tag("full")
@Tag("safety")
class KeelsonAdapterMatrixTest extends KeelsonMatrixTest {
  @Override
  protected List<Map.Entry<Class<?>, Subject.Factory>> rows() {
    return Adapters.ALL;
  }
}
