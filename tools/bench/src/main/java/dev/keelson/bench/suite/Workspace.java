package dev.keelson.bench.suite;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * The processes and files of a suite. All are gone once this is closed, which may happen at any
 * moment and in any thread. Thread-safe.
 */
public final class Workspace implements AutoCloseable {
  private static final int END_SECONDS = 60;
  private static final int COMMAND_MINUTES = 10;

  private final Path directory;
  private final List<Process> started = new ArrayList<>();
  private final MemoryLimit limit;
  private boolean closed;

  private Workspace(Path directory, MemoryLimit limit) {
    this.directory = directory;
    this.limit = limit;
  }

  /** A workspace in a new directory under this one. */
  public static Workspace under(Path parent) throws SuiteException {
    return under(parent, 0);
  }

  /** The same, with a memory limit for each member; 0 is no limit. */
  static Workspace under(Path parent, int memoryMiB) throws SuiteException {
    try {
      return new Workspace(
          Files.createTempDirectory(parent, "keelson-suite-").toAbsolutePath(),
          new MemoryLimit(memoryMiB));
    } catch (IOException e) {
      throw new SuiteException("cannot write to " + parent + ": " + e);
    }
  }

  synchronized boolean isClosed() {
    return closed;
  }

  /** A new, empty directory. */
  synchronized Path directory(String name) throws SuiteException {
    requireOpen();
    try {
      return Files.createDirectories(directory.resolve(name));
    } catch (IOException e) {
      throw new SuiteException("cannot write to " + directory + ": " + e);
    }
  }

  /** Starts a process without input, whose output is added to the log. */
  synchronized Process start(List<String> command, Path log) throws SuiteException {
    requireOpen();
    try {
      var process =
          new ProcessBuilder(command)
              .redirectInput(Path.of("/dev/null").toFile())
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
              .start();
      started.add(process);
      return process;
    } catch (IOException e) {
      throw new SuiteException("cannot start " + command.getFirst() + ": " + e.getMessage());
    }
  }

  /** The same under the memory limit. */
  synchronized Process startLimited(List<String> command, Path log) throws SuiteException {
    requireOpen();
    return start(limit.applyTo(command), log);
  }

  /** Runs a shell command with these arguments under the memory limit, and requires exit code 0. */
  void run(String command, List<String> arguments) throws SuiteException {
    Path log = directory("commands").resolve("log");
    delete(log);
    var process =
        startLimited(
            Stream.concat(Store.shell(command).stream(), arguments.stream()).toList(), log);
    try {
      if (!process.waitFor(COMMAND_MINUTES, TimeUnit.MINUTES)) {
        throw new SuiteException(
            "'%s' timed out after %d minutes".formatted(command, COMMAND_MINUTES));
      }
    } catch (InterruptedException e) {
      throw SuiteException.interrupted();
    }
    if (process.exitValue() != 0) {
      throw new SuiteException(
          "'%s %s' failed: %s".formatted(command, String.join(" ", arguments), Members.end(log)));
    }
  }

  private void requireOpen() throws SuiteException {
    if (closed) {
      throw new SuiteException("stopped");
    }
  }

  /** Ends all processes and deletes all files. */
  public synchronized void clear() throws SuiteException {
    var ending = new ArrayList<ProcessHandle>();
    for (var process : started) {
      if (process.isAlive()) {
        ending.addAll(kill(process));
      }
    }
    started.clear();
    for (var process : ending) {
      await(process);
    }
    limit.release();
    if (Files.exists(directory)) {
      delete(directory);
      sync();
    }
  }

  /** What one store has left to write must not burden the next one. */
  synchronized void sync() throws SuiteException {
    if (!closed) {
      try {
        await(new ProcessBuilder("sync").start().toHandle());
      } catch (IOException e) {
        throw new SuiteException("cannot start sync: " + e.getMessage());
      }
    }
  }

  /** Kills what was started and all that it has started itself; a shell may stand in between. */
  static List<ProcessHandle> kill(Process process) {
    var all = Stream.concat(process.descendants(), Stream.of(process.toHandle())).toList();
    all.forEach(ProcessHandle::destroyForcibly);
    return all;
  }

  static void await(ProcessHandle process) throws SuiteException {
    try {
      process.onExit().get(END_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException | ExecutionException e) {
      throw new SuiteException(
          "process " + process.pid() + " did not exit within " + END_SECONDS + " s");
    } catch (InterruptedException e) {
      throw SuiteException.interrupted();
    }
  }

  static void delete(Path directory) throws SuiteException {
    if (Files.notExists(directory)) {
      return;
    }
    try (var files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException | UncheckedIOException e) {
      throw new SuiteException("cannot delete " + directory + ": " + e);
    }
  }

  @Override
  public synchronized void close() throws SuiteException {
    closed = true;
    clear();
  }
}
