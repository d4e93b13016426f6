package dev.keelson.system.distribution;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@link DistributionKubernetesTest} with the version before. A class of its own, so that both run
 * at once: they wait for most of their time.
 */
@Tag("extended")
class DistributionOlderKubernetesTest {
  @TempDir private Path scratch;

  @Test
  void itServesWhileTheLeaderIsKilled() throws IOException, InterruptedException {
    DeployScript.run(scratch, "tools/system-tests/scripts/kubernetes-test.sh", "test", "1.33.4")
        .assertWorked();
  }
}
