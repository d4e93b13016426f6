package dev.keelson.bench.suite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.ObjDoubleConsumer;
import java.util.stream.Stream;

/** One run of a scenario on one store: starts its members, runs its steps, reports its figures. */
final class ScenarioRun {
  /** A step whose duration is measured. */
  @FunctionalInterface
  interface Step {
    void run() throws SuiteException;
  }

  private final Store store;
  private final Workspace workspace;
  private final Generator generator;
  private final Conditions conditions;
  private final ObjDoubleConsumer<Reading> found;
  private Optional<Members> members = Optional.empty();

  ScenarioRun(
      Store store,
      Workspace workspace,
      Generator generator,
      Conditions conditions,
      ObjDoubleConsumer<Reading> found) {
    this.store = store;
    this.workspace = workspace;
    this.generator = generator;
    this.conditions = conditions;
    this.found = found;
  }

  Store store() {
    return store;
  }

  Workspace workspace() {
    return workspace;
  }

  /** The size of the store, for scenarios that follow {@code --keys}. */
  int keys() {
    return keys(1_000_000);
  }

  int keys(int byDefault) {
    return conditions.keys.orElse(byDefault);
  }

  Optional<Integer> kills() {
    return conditions.kills;
  }

  /** Members that are not started yet. */
  Members members(int count, String... flags) throws SuiteException {
    members = Optional.of(new Members(store, workspace, count, false, List.of(flags)));
    return members.get();
  }

  /** Removes all processes and files, and returns members that are not started yet. */
  Members newTlsMembers(int count) throws SuiteException {
    workspace.clear();
    members = Optional.of(new Members(store, workspace, count, true, List.of()));
    return members.get();
  }

  boolean omitsHungDisks() {
    return conditions.noHungDisks;
  }

  Optional<Path> stallTool() {
    return conditions.stallTool.map(Path::toAbsolutePath);
  }

  Members start(int count, String... flags) throws SuiteException {
    return members(count, flags).startAll();
  }

  Measurement load(String load, Members on, int warmup, int seconds) throws SuiteException {
    return generator.run(on.arguments(load, warmup, seconds, 1));
  }

  /** Writes keys under the prefix {@code bench/}. */
  void fill(Members on, int keys, int valueBytes) throws SuiteException {
    load("get --rate 1 --timeout 600000 --keys " + keys + " --value-size " + valueBytes, on, 0, 1);
  }

  /** The store's equivalent of etcdctl, as a shell command. */
  String client() {
    return store.tool(conditions.etcdctl);
  }

  /** Runs a command of the store's client against one member. */
  void client(Members on, int number, String... arguments) throws SuiteException {
    runClient(client(), on, number, arguments);
  }

  /** Runs etcdctl against one member of any store, so that only the members differ. */
  void etcdctl(Members on, int number, String... arguments) throws SuiteException {
    runClient(conditions.etcdctl, on, number, arguments);
  }

  private void runClient(String program, Members on, int number, String... arguments)
      throws SuiteException {
    var endpoint = Stream.of("--endpoints=" + on.layout().clientUrl(number));
    var flags = Stream.concat(endpoint, on.layout().clientFlags().stream());
    workspace.run(program, Stream.concat(Stream.of(arguments), flags).toList());
  }

  /** Runs a command of the store's equivalent of etcdutl. */
  void offline(List<String> arguments) throws SuiteException {
    workspace.run(store.tool(conditions.etcdutl), arguments);
  }

  void report(Reading reading, double value) {
    found.accept(reading, value);
  }

  /** Reports a field of {@code /proc/PID/status} and the anonymous memory, for each member. */
  void reportMemory(Reading.Section section, String description, Members on, String field)
      throws SuiteException {
    on.requireRunning();
    int count = on.layout().count();
    report(Reading.of(section, description, "MiB"), on.memoryMiB(field) / count);
    report(Reading.anonymous(section, description), on.memoryMiB("RssAnon") / count);
  }

  /** Replaces the data of the only member with a snapshot, and times it until the first read. */
  void timeRestore(String description, Members member, String snapshot) throws SuiteException {
    member.destroy(0);
    workspace.sync();
    var restore = Stream.of("snapshot", "restore", snapshot);
    var arguments = Stream.concat(restore, member.layout().identityFlags(0).stream()).toList();
    time(
        description,
        () -> {
          offline(arguments);
          member.restart(0);
        });
  }

  /** Runs a step once and reports its duration. */
  void time(String description, Step step) throws SuiteException {
    long began = System.nanoTime();
    step.run();
    report(Reading.millis(description), (System.nanoTime() - began) / 1e6);
  }

  /** Also reports a member's peak resident memory during the step. */
  void timeAndPeakMemory(String description, Members on, Step step) throws SuiteException {
    try {
      for (var process : on.processes()) {
        Files.writeString(Path.of("/proc/" + process.pid(), "clear_refs"), "5"); // resets VmHWM
      }
    } catch (IOException e) {
      throw new SuiteException("cannot reset the peak memory of a member: " + e);
    }
    time(description, step);
    reportMemory(Reading.Section.RESOURCES, description + ": peak memory", on, "VmHWM");
  }

  /** Runs a load while another thread runs a step, and then waits for that step. */
  Measurement loadDuring(String load, Members on, int seconds, Step step, Runnable afterLoad)
      throws SuiteException {
    var task =
        new FutureTask<>(
            () -> {
              step.run();
              return true;
            });
    Thread.ofVirtual().name("keelson-suite-step").start(task);
    Measurement measured;
    try {
      measured = load(load, on, 1, seconds);
    } finally {
      afterLoad.run();
    }
    try {
      task.get();
      return measured;
    } catch (ExecutionException e) {
      throw new SuiteException(
          e.getCause() instanceof SuiteException cause
              ? String.valueOf(cause.getMessage())
              : e.toString());
    } catch (InterruptedException e) {
      throw SuiteException.interrupted();
    }
  }

  /** The last output of members that have exited; empty if none has. */
  String endings() {
    return members.map(Members::endings).orElse("");
  }
}
