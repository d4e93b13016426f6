package dev.keelson.bench.suite;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Running members of a store, on loopback. They are numbered from 0. */
final class Members {
  private static final long START_NANOS = TimeUnit.SECONDS.toNanos(60);
  private static final int LINES_TOLD = 3;

  // What a shell says of a command that it cannot run.
  private static final int NOT_EXECUTABLE = 126;
  private static final int NOT_FOUND = 127;

  /** More than any load writes; etcd would else refuse writes after 2 GiB. */
  private static final String QUOTA = "--quota-backend-bytes";

  /** The line of etcd or Keelson that tells it. */
  private static final Pattern COMMIT = Pattern.compile("(Git SHA:|commit) [0-9a-f]{7}.*");

  private record Member(int port, List<String> command, Process process, Path log) {}

  private final Store store;
  private final Workspace workspace;
  private final List<Member> members;
  private final double startMillis;

  private Members(Store store, Workspace workspace, List<Member> members, double startMillis) {
    this.store = store;
    this.workspace = workspace;
    this.members = members;
    this.startMillis = startMillis;
  }

  /** Starts new members without data, and returns when all of them serve. */
  static Members start(Store store, Workspace workspace, int count) throws SuiteException {
    Path directory = workspace.directory("members");
    int port = Ports.free(2 * count);
    long began = System.nanoTime();
    var members = new ArrayList<Member>();
    for (int number = 0; number < count; number++) {
      Path log = directory.resolve("m" + number + ".log");
      var command = command(store, port, number, count, directory);
      members.add(new Member(port + 2 * number, command, workspace.start(command, log), log));
    }
    awaitRead(store, members.getFirst(), began);
    double millis = (System.nanoTime() - began) / 1e6;
    for (var member : members) {
      awaitRead(store, member, began);
    }
    return new Members(store, workspace, members, millis);
  }

  /** The shell reads the command as it was typed, and adds the flags to it. */
  static List<String> command(Store store, int port, int number, int count, Path directory) {
    String client = "http://127.0.0.1:" + (port + 2 * number);
    String peer = "http://127.0.0.1:" + (port + 2 * number + 1);
    String cluster =
        IntStream.range(0, count)
            .mapToObj(i -> "m%d=http://127.0.0.1:%d".formatted(i, port + 2 * i + 1))
            .collect(Collectors.joining(","));
    var command = new ArrayList<>(shell(store));
    command.addAll(List.of("--name", "m" + number));
    command.addAll(List.of("--data-dir", directory.resolve("m" + number).toString()));
    command.addAll(List.of("--listen-client-urls", client, "--advertise-client-urls", client));
    command.addAll(List.of("--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer));
    command.addAll(List.of("--initial-cluster", cluster));
    if (!store.command().contains(QUOTA)) {
      command.addAll(List.of(QUOTA, "34359738368"));
    }
    if (!store.command().contains("--log-level")) {
      command.addAll(List.of("--log-level", "warn"));
    }
    return command;
  }

  private static List<String> shell(Store store) {
    return List.of("sh", "-c", store.command() + " \"$@\"", "sh");
  }

  /**
   * The first line that the store tells about its version, and its commit; empty if it tells none.
   *
   * @throws SuiteException if there is no such program
   */
  static String version(Store store, Workspace workspace) throws SuiteException {
    Path log = workspace.directory("version").resolve(store.name() + ".log");
    var command = new ArrayList<>(shell(store));
    command.add("--version");
    var process = workspace.start(command, log);
    try {
      if (!process.waitFor(10, TimeUnit.SECONDS)) {
        return "";
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SuiteException("interrupted");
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
          throw new SuiteException("'%s' does not run: %s".formatted(store.command(), end(log)));
      default -> "";
    };
  }

  private static void awaitRead(Store store, Member member, long began) throws SuiteException {
    while (!new Gateway(member.port()).serves()) {
      if (!member.process().isAlive()) {
        throw new SuiteException(
            "%s ended while it started: %s".formatted(store.name(), end(member.log())));
      }
      if (System.nanoTime() - began > START_NANOS) {
        throw new SuiteException(
            "%s does not serve after a minute: %s".formatted(store.name(), end(member.log())));
      }
      pause(5);
    }
  }

  static void pause(long millis) throws SuiteException {
    try {
      TimeUnit.MILLISECONDS.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SuiteException("interrupted");
    }
  }

  /** From the start of the first process until the first read was answered. */
  double startMillis() {
    return startMillis;
  }

  /** Joined by commas. */
  private String endpoints() {
    return members.stream()
        .map(member -> "127.0.0.1:" + member.port())
        .collect(Collectors.joining(","));
  }

  /** The processes of all members, joined by commas; a shell may stand in front of each. */
  private String processes() {
    return members.stream()
        .flatMap(
            member ->
                Stream.concat(
                    Stream.of(member.process().toHandle()), member.process().descendants()))
        .map(process -> Long.toString(process.pid()))
        .collect(Collectors.joining(","));
  }

  /** The arguments of {@code keelson bench} for a load on these members. */
  List<String> arguments(String load, int warmupSeconds, int seconds, int seed) {
    var arguments = new ArrayList<>(List.of(load.split(" ", -1)));
    arguments.addAll(List.of("--endpoints", endpoints()));
    arguments.addAll(List.of("--warmup", Integer.toString(warmupSeconds)));
    arguments.addAll(List.of("--seconds", Integer.toString(seconds)));
    arguments.addAll(List.of("--seed", Integer.toString(seed)));
    arguments.addAll(List.of("--server-pids", processes()));
    return arguments;
  }

  Gateway gateway(int number) {
    return new Gateway(members.get(number).port());
  }

  int leader() throws SuiteException {
    return IntStream.range(0, members.size())
        .filter(number -> gateway(number).leads())
        .findFirst()
        .orElseThrow(() -> new SuiteException("no member of " + store.name() + " leads"));
  }

  /** As {@code kill -9}; does not wait for the end. A shell in front of it ends by itself then. */
  void kill(int number) {
    var process = members.get(number).process();
    var inside = process.descendants().toList();
    (inside.isEmpty() ? List.of(process.toHandle()) : inside)
        .forEach(ProcessHandle::destroyForcibly);
  }

  /** Starts a killed member with its data; the milliseconds until it has answered a read. */
  double restart(int number) throws SuiteException {
    var old = members.get(number);
    Workspace.await(old.process().toHandle()); // it holds the lock of the directory until then
    long began = System.nanoTime();
    var process = workspace.start(old.command(), old.log());
    members.set(number, new Member(old.port(), old.command(), process, old.log()));
    awaitRead(store, members.get(number), began);
    return (System.nanoTime() - began) / 1e6;
  }

  /** Why a load may have failed: the last lines of members that have ended; empty if none has. */
  String endings() {
    return members.stream()
        .filter(member -> !member.process().isAlive())
        .map(member -> "; a member ended: " + end(member.log()))
        .collect(Collectors.joining());
  }

  /** The last lines, and the first ones: a usage text may follow what was wrong. */
  private static String end(Path log) {
    var lines = lines(log);
    if (lines.size() > 2 * LINES_TOLD) {
      var told = new ArrayList<>(lines.subList(0, LINES_TOLD));
      told.add("...");
      told.addAll(lines.subList(lines.size() - LINES_TOLD, lines.size()));
      lines = told;
    }
    return lines.isEmpty() ? "without a word" : String.join("\n  ", lines);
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
