package dev.keelson.spring.boot;

import dev.keelson.member.testing.External;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
@Tag("safety")
class EtcdStarterTest extends LocksContract {
  private ProcessCluster cluster;

  @BeforeAll
  void open() {
    External.needsEtcd();
    cluster = ProcessCluster.start(Program.Etcd.debian(), 1, List.of());
  }

  @AfterAll
  void close() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Override
  String endpoint() {
    return cluster.endpoints().get(0);
  }

  @Override
  void stopStore() {
    cluster.member(0).kill();
  }

  @Override
  void restartStore() {
    cluster.startAll();
  }
}
