package dev.keelson.system.distribution;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Installs the tarball and the Debian package on systems without anything else. */
@Tag("full")
class DistributionPackageTest {
  @TempDir private Path scratch;

  @Test
  void bothServeOnBareDebians() throws IOException, InterruptedException {
    var able = DeployScript.run(scratch, "tools/system-tests/scripts/install-test.sh", "able");
    assumeTrue(!able.isSkipped(), able::lastLine);

    DeployScript.run(scratch, "deploy/package.sh", "built").assertWorked();
    DeployScript.run(scratch, "tools/system-tests/scripts/install-test.sh").assertWorked();
  }
}
