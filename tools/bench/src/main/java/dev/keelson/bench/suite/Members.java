package dev.keelson.bench.suite;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The members of one cluster, as processes on loopback, numbered from 0. Every benchmark starts its
 * clusters with this class. The processes and their files belong to the {@link Workspace}.
 */
public final class Members {
  private static final int WAIT_SECONDS = 120;
  private static final int LINES_TOLD = 3;

  // What a shell says of a command that it cannot run.
  private static final int NOT_EXECUTABLE = 126;
  private static final int NOT_FOUND = 127;

  /** More than any load writes; etcd would else refuse writes after 2 GiB. */
  private static final String QUOTA = "--quota-backend-bytes";

  /** The line of etcd or Keelson that tells it. */
  private static final Pattern COMMIT = Pattern.compile("(Git SHA:|commit) [0-9a-f]{7}.*");

  /** A condition that can fail permanently. */
  @FunctionalInterface
  public interface Condition {
    boolean holds() throws SuiteException;
  }

  private final Store store;
  private final Workspace workspace;
  private final Layout layout;
  private final List<String> flags;
  private final Map<Integer, Process> running = new LinkedHashMap<>();
  private final Map<Integer, List<String>> wrappers = new LinkedHashMap<>();
  private double startMillis = Double.NaN;

  /** Members that are not started yet, so that their data directories can be prepared. */
  Members(Store store, Workspace workspace, int count, boolean tls, List<String> flags)
      throws SuiteException {
    this.store = store;
    this.workspace = workspace;
    this.layout = new Layout(workspace.directory("members"), Ports.free(3 * count), count, tls);
    this.flags = Stream.concat(layout.createCertificates().stream(), flags.stream()).toList();
  }

  /** Starts new members with these additional flags, and returns when all serve reads. */
  public static Members start(Store store, Workspace workspace, int count, String... flags)
      throws SuiteException {
    return new Members(store, workspace, count, false, List.of(flags)).startAll();
  }

  Members startAll() throws SuiteException {
    long began = System.nanoTime();
    for (int number = 0; number < layout.count(); number++) {
      launch(number);
    }
    awaitRead(0);
    startMillis = (System.nanoTime() - began) / 1e6;
    awaitAll();
    return this;
  }

  /** Starts a member that is not running, with the data that it has. Does not wait for it. */
  void launch(int number, String... more) throws SuiteException {
    launchBehind(wrappers.getOrDefault(number, List.of()), number, more);
  }

  /** From its next start, the member's data directory is on a disk that can be slowed. */
  SlowDisk useSlowDisk(int number, Path tool) {
    var disk = new SlowDisk(tool, layout.directory().resolve("m" + number + ".delay"));
    wrappers.put(number, disk.wrapper(layout.data(number)));
    return disk;
  }

  /** The same through a wrapper program that executes its remaining arguments. */
  void launchBehind(List<String> wrapper, int number, String... more) throws SuiteException {
    var command = new ArrayList<>(wrapper);
    command.addAll(command(store, layout, number));
    command.addAll(flags);
    command.addAll(List.of(more));
    running.put(number, workspace.startLimited(command, layout.log(number)));
  }

  /** The shell reads the command as it was typed, and adds the flags to it. */
  static List<String> command(Store store, Layout layout, int number) {
    var command = new ArrayList<>(Store.shell(store.command()));
    command.addAll(layout.identityFlags(number));
    command.addAll(layout.listenFlags(number));
    if (!store.command().contains(QUOTA)) {
      command.addAll(List.of(QUOTA, "34359738368"));
    }
    if (!store.command().contains("--log-level")) {
      command.addAll(List.of("--log-level", "warn"));
    }
    return command;
  }

  /**
   * The first line that the store tells about its version, and its commit; empty if it tells none.
   *
   * @throws SuiteException if there is no such program
   */
  static String version(Store store, Workspace workspace) throws SuiteException {
    Path log = workspace.directory("version").resolve(store.name() + ".log");
    var command = new ArrayList<>(Store.shell(store.command()));
    command.add("--version");
    var process = workspace.start(command, log);
    try {
      if (!process.waitFor(10, TimeUnit.SECONDS)) {
        return "";
      }
    } catch (InterruptedException e) {
      throw SuiteException.interrupted();
    }
    return switch (process.exitValue()) {
      case 0 -> {
        var lines = lines(log);
        yield Stream.concat(
                lines.stream().limit(1),
                lines.stream().skip(1).filter(line -> COMMIT.matcher(line).matches()))
            .collect(Collectors.joining(", "));
      }
      case NOT_EXECUTABLE, NOT_FOUND ->
          throw new SuiteException("cannot run '%s': %s".formatted(store.command(), end(log)));
      default -> "";
    };
  }

  void awaitAll() throws SuiteException {
    for (int number = 0; number < layout.count(); number++) {
      awaitRead(number);
    }
  }

  void awaitRead(int number) throws SuiteException {
    await(
        "member m%d of %s to serve reads".formatted(number, store.name()),
        5,
        () -> {
          if (!process(number).isAlive()) {
            throw new SuiteException(
                "%s exited during startup: %s".formatted(store.name(), end(layout.log(number))));
          }
          return gateway(number).serves();
        });
  }

  /** Polls a condition for up to two minutes. */
  public static void await(String what, int pauseMillis, Condition condition)
      throws SuiteException {
    long began = System.nanoTime();
    while (!condition.holds()) {
      if (System.nanoTime() - began > TimeUnit.SECONDS.toNanos(WAIT_SECONDS)) {
        throw new SuiteException(
            "timed out after %d s waiting for %s".formatted(WAIT_SECONDS, what));
      }
      pause(pauseMillis);
    }
  }

  static void pause(long millis) throws SuiteException {
    try {
      TimeUnit.MILLISECONDS.sleep(millis);
    } catch (InterruptedException e) {
      throw SuiteException.interrupted();
    }
  }

  /** From the start of the first process until the first read was answered. */
  double startMillis() {
    return startMillis;
  }

  Layout layout() {
    return layout;
  }

  /** The client URLs. */
  public List<String> endpoints() {
    return IntStream.range(0, layout.count()).mapToObj(layout::clientUrl).toList();
  }

  Process process(int number) {
    return Objects.requireNonNull(running.get(number), "the member was never started");
  }

  /** The processes of all members; a shell may stand in front of each. */
  List<ProcessHandle> processes() {
    return running.values().stream()
        .filter(Process::isAlive)
        .flatMap(process -> Stream.concat(Stream.of(process.toHandle()), process.descendants()))
        .toList();
  }

  /** The CPU time of the running members since their start. */
  public Duration cpuTime() {
    return processes().stream().map(ThreadTimes::total).reduce(Duration.ZERO, Duration::plus);
  }

  List<Path> compilerThreads() {
    return processes().stream()
        .flatMap(process -> ThreadTimes.compilers(process).stream())
        .toList();
  }

  /** The sum of a field of {@code /proc/PID/status} over the servers, without their shells. */
  double memoryMiB(String field) {
    return running.keySet().stream()
            .flatMap(number -> server(number).stream())
            .map(server -> Setting.field("/proc/" + server.pid() + "/status", field))
            .mapToDouble(Setting::kilobytes)
            .sum()
        / 1024;
  }

  /** The arguments of {@code keelson bench} for a load on these members. */
  List<String> arguments(String load, int warmupSeconds, int seconds, int seed) {
    var arguments = new ArrayList<>(List.of(load.split(" ", -1)));
    arguments.addAll(List.of("--endpoints", String.join(",", endpoints())));
    arguments.addAll(List.of("--warmup", Integer.toString(warmupSeconds)));
    arguments.addAll(List.of("--seconds", Integer.toString(seconds)));
    arguments.addAll(List.of("--seed", Integer.toString(seed)));
    var pids = processes().stream().map(process -> Long.toString(process.pid())).toList();
    arguments.addAll(List.of("--server-pids", String.join(",", pids)));
    arguments.addAll(layout.clientFlags());
    return arguments;
  }

  public Gateway gateway(int number) {
    return new Gateway(layout.httpPort(number));
  }

  /** Waits until a member is the leader, and returns its number. */
  int leader() throws SuiteException {
    var leader = new AtomicInteger();
    await(
        store.name() + " to elect a leader",
        20,
        () -> gateway(leader.updateAndGet(last -> (last + 1) % layout.count())).leads());
    return leader.get();
  }

  /** The server itself. A shell in front of it exits when the server does. */
  private List<ProcessHandle> server(int number) {
    var inside = process(number).descendants().toList();
    return inside.isEmpty() ? List.of(process(number).toHandle()) : inside;
  }

  /** Sends SIGKILL, and does not wait for the exit. */
  void kill(int number) {
    server(number).forEach(ProcessHandle::destroyForcibly);
  }

  /** Sends a signal, named as for the program {@code kill}. */
  void signal(int number, String name) throws SuiteException {
    var pids = server(number).stream().map(process -> Long.toString(process.pid())).toList();
    workspace.run("kill -" + name, pids);
  }

  /** A member holds the lock of its data directory until it has exited. */
  void awaitExit(int number) throws SuiteException {
    Workspace.await(process(number).toHandle());
  }

  /** Starts a stopped member with its data; returns the milliseconds until it serves a read. */
  double restart(int number, String... more) throws SuiteException {
    awaitExit(number);
    long began = System.nanoTime();
    launch(number, more);
    awaitRead(number);
    return (System.nanoTime() - began) / 1e6;
  }

  /** Kills a member and deletes its data, as a failed disk does. */
  void destroy(int number) throws SuiteException {
    kill(number);
    awaitExit(number);
    Workspace.delete(layout.data(number));
  }

  /** Why a load may have failed: the last lines of members that have exited; empty if none has. */
  String endings() {
    return running.keySet().stream()
        .filter(number -> !process(number).isAlive())
        .map(number -> "; member m%d exited: %s".formatted(number, end(layout.log(number))))
        .collect(Collectors.joining());
  }

  /** A member that has exited uses no CPU time or memory, which must not count as a result. */
  void requireRunning() throws SuiteException {
    if (!endings().isEmpty()) {
      throw new SuiteException("cannot measure a member that has exited");
    }
  }

  /** The last lines, and the first ones: a usage text may follow what was wrong. */
  static String end(Path log) {
    var lines = lines(log);
    if (lines.size() > 2 * LINES_TOLD) {
      var told = new ArrayList<>(lines.subList(0, LINES_TOLD));
      told.add("...");
      told.addAll(lines.subList(lines.size() - LINES_TOLD, lines.size()));
      lines = told;
    }
    return lines.isEmpty() ? "(no output)" : String.join("\n  ", lines);
  }

  /** Without what a terminal would obey. */
  private static List<String> lines(Path log) {
    try {
      return new String(Files.readAllBytes(log), StandardCharsets.UTF_8)
          .lines()
          .map(line -> line.replaceAll("\\p{Cntrl}+", " ").strip())
          .filter(line -> !line.isEmpty())
          .toList();
    } catch (IOException e) {
      return List.of();
    }
  }
}
