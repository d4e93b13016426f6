package dev.keelson.spring.boot;

import dev.keelson.embedded.EmbeddedCluster;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;

@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KeelsonStarterTest extends LocksContract {
  private EmbeddedCluster cluster;

  @BeforeAll
  void open() {
    cluster = EmbeddedCluster.start(1);
  }

  @AfterAll
  void close() {
    cluster.close();
  }

  @Override
  String endpoint() {
    return cluster.endpoint(0);
  }

  @Override
  void stopStore() {
    cluster.kill(0);
  }

  @Override
  void restartStore() {
    cluster.restore();
  }
}
