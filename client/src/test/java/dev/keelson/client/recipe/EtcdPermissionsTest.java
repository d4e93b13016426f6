package dev.keelson.client.recipe;

import dev.keelson.client.EtcdStore;
import dev.keelson.client.StoreUnderTest;
import dev.keelson.member.testing.External;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** {@link PermissionsContract} on etcd. */
@Tag("full")
@Tag("safety")
class EtcdPermissionsTest extends PermissionsContract {
  @Override
  StoreUnderTest open() {
    External.needsEtcd();
    var etcd = new Program.Etcd(External.REFERENCE_ETCD);
    return new EtcdStore(ProcessCluster.start(etcd, 1, List.of("--bcrypt-cost=4")));
  }

  @Override
  boolean isKeelson() {
    return false;
  }
}
