package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.member.testing.External;
import dev.keelson.member.testing.Program;
import dev.keelson.testing.MissingPrivilege;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code sandbox-test.sh} under gVisor: a cluster, a snapshot, a repair and a restore. */
@Tag("extended")
class SandboxTest {
  private static final Path SCRIPT =
      Path.of(System.getProperty("keelson.root"), "tools/system-tests/scripts/sandbox-test.sh");

  @TempDir private Path scratch;

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void clusterRunsUnderGvisor() throws IOException, InterruptedException {
    External.needsProgram("runsc");
    MissingPrivilege.skipUnless(run(List.of("true")) == 0, "needs to start a gVisor sandbox");
    var command = new ArrayList<>(List.of(SCRIPT.toString(), scratch.toString()));
    command.addAll(((Program.Keelson) Programs.underTest()).java());

    int exitCode = run(command);

    assertThat(exitCode).as(Files.readString(scratch.resolve("output"))).isZero();
  }

  /** Without the overlay, the data is on the host's file system, as that of a volume is. */
  private int run(List<String> command) throws IOException, InterruptedException {
    var line = new ArrayList<>(List.of("runsc", "--network=none", "do", "-force-overlay=false"));
    line.addAll(command);
    var sandbox =
        new ProcessBuilder(line)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(scratch.resolve("output").toFile()))
            .start();
    try {
      return sandbox.waitFor();
    } finally {
      sandbox.descendants().forEach(ProcessHandle::destroyForcibly);
      sandbox.destroyForcibly();
    }
  }
}
