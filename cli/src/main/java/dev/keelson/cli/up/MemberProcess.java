package dev.keelson.cli.up;

import dev.keelson.server.config.MemoryPlan;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * One run of a member's process. It reads from a pipe whose other end only this process has, so
 * that it ends with this process even if that is killed.
 */
final class MemberProcess {
  private static final long LOG_BYTES_KEPT = 32L << 20;
  private static final int LAST_LINE_WINDOW_BYTES = 8 << 10;

  private static final Set<String> INHERITED =
      Set.of(MemberJvm.OPTIONS_VARIABLE, "KEELSON_MEMORY_BYTES");

  private final Process process;
  private final Path log;

  private MemberProcess(Process process, Path log) {
    this.process = process;
    this.log = log;
  }

  /**
   * @param command the java command that runs {@code keelson}, without arguments
   * @param members how many share this machine's memory
   */
  static MemberProcess start(List<String> command, List<String> flags, Path log, int members)
      throws IOException {
    var line = new ArrayList<>(command);
    line.add("server");
    line.add("--stop-with-stdin");
    line.addAll(flags);
    rotate(log);
    var builder = new ProcessBuilder(line);
    // Variables for a member in this shell would otherwise configure all members.
    builder
        .environment()
        .keySet()
        .removeIf(name -> name.startsWith("KEELSON_") && !INHERITED.contains(name));
    builder.environment().put(MemoryPlan.MEMBERS_VARIABLE, Integer.toString(members));
    builder.redirectErrorStream(true);
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    return new MemberProcess(builder.start(), log);
  }

  private static void rotate(Path log) throws IOException {
    if (Files.exists(log) && Files.size(log) > LOG_BYTES_KEPT) {
      Files.move(log, old(log), StandardCopyOption.REPLACE_EXISTING);
    }
  }

  /**
   * Bounds the log of a running member. The process appends to the end of the file, wherever that
   * is, so the file can be emptied after it was copied.
   */
  void boundLog() throws IOException {
    if (Files.size(log) > LOG_BYTES_KEPT) {
      Files.copy(log, old(log), StandardCopyOption.REPLACE_EXISTING);
      try (var file = new RandomAccessFile(log.toFile(), "rw")) {
        file.setLength(0);
      }
    }
  }

  private static Path old(Path log) {
    return log.resolveSibling(log.getFileName() + ".1");
  }

  Process process() {
    return process;
  }

  boolean isAlive() {
    return process.isAlive();
  }

  /** Asks the member to stop. */
  void stop() {
    process.destroy();
  }

  /** Waits for the end; kills the process after the timeout. */
  void awaitEnd(long timeoutMillis) throws InterruptedException {
    if (!process.waitFor(timeoutMillis, TimeUnit.MILLISECONDS)) {
      process.destroyForcibly();
      process.waitFor();
    }
  }

  /** Describes an exit code, or the signal behind it. */
  static String ending(int exitCode) {
    return switch (exitCode) {
      case 128 + 9 -> "killed (signal 9)";
      case 128 + 15 -> "terminated (signal 15)";
      case 128 + 2 -> "interrupted (signal 2)";
      case 128 + 6 -> "aborted (signal 6)";
      case 128 + 11 -> "crashed (signal 11)";
      default -> "exit code " + exitCode;
    };
  }

  /** The last line of its log; empty if there is none. */
  String lastLogLine() {
    try (var file = new RandomAccessFile(log.toFile(), "r")) {
      long from = Math.max(0, file.length() - LAST_LINE_WINDOW_BYTES);
      byte[] end = new byte[(int) (file.length() - from)];
      file.seek(from);
      file.readFully(end);
      return new String(end, StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isBlank())
          .reduce("", (_, last) -> last);
    } catch (IOException e) {
      return "";
    }
  }

  Path log() {
    return log;
  }
}
