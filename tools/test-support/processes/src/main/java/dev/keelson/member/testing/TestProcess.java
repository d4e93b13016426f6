package dev.keelson.member.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * A program that runs as a process, one run after the other. All that it prints is kept in one
 * file. Its standard input stays open as long as this JVM lives: a program that reads it can end
 * with the test, even if that is killed. Signals go only to processes that were started here. One
 * thread may change it, others may ask.
 */
public sealed class TestProcess implements AutoCloseable permits MemberProcess {
  /** A bound for hangs, no promise. */
  public static final Duration PATIENCE = Duration.ofMinutes(3);

  private static final long LOOK_AGAIN_NANOS = 10_000_000;
  private static final int TAIL_LINES = 40;

  private final Map<String, String> variables;
  private final Path directory;
  private final Path log;
  private volatile List<String> command;
  private volatile Optional<Process> process = Optional.empty();

  /** A program that is started here, in the directory of this JVM. */
  public TestProcess(List<String> command, Map<String, String> variables, Path log) {
    this(command, variables, Path.of("").toAbsolutePath(), log);
  }

  /**
   * @param variables more than those of this JVM
   * @param directory in which it is started
   * @param log where all its output is kept
   */
  public TestProcess(
      List<String> command, Map<String, String> variables, Path directory, Path log) {
    this.command = List.copyOf(command);
    this.variables = Map.copyOf(variables);
    this.directory = directory;
    this.log = log;
  }

  /** Takes another command line from the next start on. */
  final void command(List<String> next) {
    command = List.copyOf(next);
  }

  /** Starts it without waiting. */
  public final void start() {
    if (isAlive()) {
      throw new IllegalStateException("it runs already:\n" + logTail());
    }
    var builder = new ProcessBuilder(command).directory(directory.toFile());
    // Settings of the user who runs the tests must not affect what is tested.
    builder
        .environment()
        .keySet()
        .removeIf(name -> name.startsWith("ETCD") || name.startsWith("KEELSON"));
    builder.environment().putAll(variables);
    builder.redirectErrorStream(true).redirectOutput(Redirect.appendTo(log.toFile()));
    try {
      process = Optional.of(builder.start());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public final boolean isAlive() {
    return process.map(Process::isAlive).orElse(false);
  }

  /** -1 if it never ran. */
  public final long pid() {
    return process.map(Process::pid).orElse(-1L);
  }

  /** Of its last run; empty if that goes on or if there was none. */
  public final OptionalInt exitCode() {
    return process
        .filter(p -> !p.isAlive())
        .map(p -> OptionalInt.of(p.exitValue()))
        .orElse(OptionalInt.empty());
  }

  /** Waits for its end and returns the exit code. */
  public final int awaitExit() {
    if (!endsInTime()) {
      throw new IllegalStateException("it does not end:\n" + logTail());
    }
    return exitCode().orElseThrow();
  }

  /** Sends SIGTERM without waiting. */
  public final void terminate() {
    // Through the handle: the process's own method would close its standard input, too.
    process.map(Process::toHandle).ifPresent(ProcessHandle::destroy);
  }

  /** Sends SIGTERM, and SIGKILL if that does not end it, which is an error. */
  public final void stop() {
    terminate();
    if (!endsInTime()) {
      String said = logTail();
      kill();
      throw new IllegalStateException("it did not end by SIGTERM:\n" + said);
    }
  }

  /** Sends SIGKILL and returns at once, so that several can be killed together. */
  public final void signalKill() {
    process.map(Process::toHandle).ifPresent(ProcessHandle::destroyForcibly);
  }

  /** Sends SIGKILL; returns when the process is gone. */
  public final void kill() {
    signalKill();
    if (!endsInTime()) {
      throw new IllegalStateException("process " + pid() + " does not end by SIGKILL");
    }
  }

  /**
   * Sends SIGSTOP: the process pauses with its connections open. Returns when all its threads have
   * stopped, which on a busy machine is some time after the signal.
   */
  public final void pause() {
    signal("STOP");
    await("does not stand still", () -> isPaused() || !isAlive());
  }

  /** Whether all its threads stand still. */
  public final boolean isPaused() {
    Path threads = Path.of("/proc", Long.toString(pid()), "task");
    try (Stream<Path> tasks = Files.list(threads)) {
      return tasks.allMatch(TestProcess::isStopped);
    } catch (IOException e) {
      return false; // it has ended
    }
  }

  /** Reads the state after the name, which is in parentheses and may contain anything. */
  private static boolean isStopped(Path task) {
    try {
      String stat = Files.readString(task.resolve("stat"), StandardCharsets.ISO_8859_1);
      return stat.charAt(stat.lastIndexOf(')') + 2) == 'T';
    } catch (IOException e) {
      return true; // it has ended
    }
  }

  public final void resume() {
    signal("CONT");
  }

  private void signal(String name) {
    try {
      if (isAlive()
          && !ends(new ProcessBuilder("kill", "-" + name, Long.toString(pid())).start())) {
        throw new IllegalStateException("kill does not end");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Processes that it has started and that still run. */
  public final List<ProcessHandle> children() {
    return process.stream().flatMap(Process::children).toList();
  }

  /** Writes a line to its standard input. */
  public final void tell(String line) {
    try {
      var input = process.orElseThrow().getOutputStream();
      input.write((line + "\n").getBytes(StandardCharsets.UTF_8));
      input.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Where all its output is kept. */
  public final Path log() {
    return log;
  }

  /** The output of all its runs so far. */
  public final String logText() {
    try {
      return Files.exists(log) ? Files.readString(log, StandardCharsets.UTF_8) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public final List<String> lines() {
    return logText().lines().toList();
  }

  /** The last lines, for the message of a failure. */
  public final String logTail() {
    List<String> lines = lines();
    return "--- the end of "
        + log.getFileName()
        + "\n"
        + String.join("\n", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
  }

  /** Waits until it prints a line that contains this, and returns that line. */
  public final String awaitLine(String part) {
    await("does not say '" + part + "'", () -> lineWith(part).isPresent() || !isAlive());
    return lineWith(part)
        .orElseThrow(
            () -> new IllegalStateException("it ended without '" + part + "':\n" + logTail()));
  }

  /** The first one; the last one of all may not be complete yet. */
  private Optional<String> lineWith(String part) {
    String text = logText();
    return text.substring(0, text.lastIndexOf('\n') + 1)
        .lines()
        .filter(line -> line.contains(part))
        .findFirst();
  }

  final void await(String otherwise, BooleanSupplier condition) {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException("it " + otherwise + ":\n" + logTail());
      }
      if (Thread.interrupted()) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted");
      }
      LockSupport.parkNanos(LOOK_AGAIN_NANOS);
    }
  }

  private boolean endsInTime() {
    return process.map(TestProcess::ends).orElse(true);
  }

  private static boolean ends(Process p) {
    try {
      return p.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  /** Kills it with all that it has started. */
  @Override
  public void close() {
    List<ProcessHandle> started = process.stream().flatMap(Process::descendants).toList();
    kill();
    started.forEach(ProcessHandle::destroyForcibly);
  }
}
