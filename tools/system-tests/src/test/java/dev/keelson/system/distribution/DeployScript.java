package dev.keelson.system.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.keelson.member.testing.Members;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The result of a script, which is named by its path in the repository.
 *
 * @param lines of its output
 */
record DeployScript(int exitCode, List<String> lines) {
  private static final Path ROOT = Path.of(System.getProperty("keelson.root"));
  private static final long PATIENCE_MINUTES = 30;

  /** The exit code of a script that cannot run on this machine; its last line has the reason. */
  private static final int SKIPPED = 77;

  /**
   * Runs it to its end.
   *
   * @param scratch for its output
   */
  static DeployScript run(Path scratch, String name, String... args)
      throws IOException, InterruptedException {
    Path output = scratch.resolve(Path.of(name).getFileName() + ".log");
    var command = new ArrayList<>(List.of(ROOT.resolve(name).toString()));
    command.addAll(List.of(args));
    var builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().putAll(Members.launcherVariables());
    var process = builder.redirectOutput(output.toFile()).start();
    try {
      assertThat(process.waitFor(PATIENCE_MINUTES, TimeUnit.MINUTES)).as(name).isTrue();
    } finally {
      process.destroy();
    }
    return new DeployScript(process.exitValue(), Files.readAllLines(output));
  }

  boolean isSkipped() {
    return exitCode == SKIPPED;
  }

  String lastLine() {
    return lines.getLast();
  }

  /** Skips the test if the script could not run here. */
  void assertWorked() {
    assumeTrue(!isSkipped(), this::lastLine);
    assertThat(exitCode).as(String.join("\n", lines)).isZero();
  }
}
