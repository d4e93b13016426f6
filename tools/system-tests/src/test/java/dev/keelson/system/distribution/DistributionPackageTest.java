package dev.keelson.system.distribution;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Installs the tarball and the Debian package on systems without anything else. */
@Tag("extended")
class DistributionPackageTest {
  private static final String INSTALL_TEST = "tools/system-tests/scripts/install-test.sh";
  private static boolean packaged;

  @TempDir private Path scratch;

  @Test
  void bothServeOnDebian12() throws IOException, InterruptedException {
    installOn("bookworm");
  }

  @Test
  void bothServeOnDebian13() throws IOException, InterruptedException {
    installOn("trixie");
  }

  private void installOn(String suite) throws IOException, InterruptedException {
    var able = DeployScript.run(scratch, INSTALL_TEST, "able");
    assumeTrue(!able.isSkipped(), able::lastLine);

    if (!packaged) {
      DeployScript.run(scratch, "deploy/package.sh", "built").assertWorked();
      packaged = true;
    }
    DeployScript.run(scratch, INSTALL_TEST, suite).assertWorked();
  }
}
