package dev.keelson.system.distribution;

import dev.keelson.member.testing.External;
import dev.keelson.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The API server of Kubernetes keeps its objects in three members, with kubeadm's certificates. */
@Tag("full")
@Tag("safety")
class DistributionKubernetesTest {
  @TempDir private Path scratch;

  @Test
  void itServesWhileTheLeaderIsKilled() throws IOException, InterruptedException {
    DeployScript.run(scratch, "tools/system-tests/scripts/kubernetes-test.sh").assertWorked();
  }

  @Test
  void itMovesFromEtcdWithoutARestart() throws IOException, InterruptedException {
    External.needsEtcd();
    String[] steps = Tier.choose("move", "events move back").split(" ", -1);
    DeployScript.run(scratch, "tools/system-tests/scripts/kubernetes-migration-test.sh", steps)
        .assertWorked();
  }
}
