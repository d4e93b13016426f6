package dev.keelson.cli;

import dev.keelson.member.testing.Members;
import dev.keelson.member.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** {@code keelson} as a process, from the classes of this build. */
public final class KeelsonProcess {
  public static final Duration PATIENCE = TestProcess.PATIENCE;
  private static final Path LOGS = Path.of("target/processes").toAbsolutePath();

  private KeelsonProcess() {}

  public static TestProcess start(Path directory, String... args) throws IOException {
    return start(directory, Map.of(), command(args));
  }

  /** The command that runs {@code keelson} with these arguments. */
  public static List<String> command(String... args) {
    var command = new ArrayList<>(Members.ofThisBuild("-Xmx256m").java());
    command.addAll(List.of(args));
    return command;
  }

  public static TestProcess start(
      Path directory, Map<String, String> environment, List<String> command) throws IOException {
    Path log = Files.createTempFile(Files.createDirectories(LOGS), "keelson", ".log");
    var process = new TestProcess(command, environment, directory, log);
    process.start();
    return process;
  }
}
