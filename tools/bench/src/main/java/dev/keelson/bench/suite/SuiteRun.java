package dev.keelson.bench.suite;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Runs a plan: round after round all loads on each store, of which only one is up at a time. */
final class SuiteRun {
  private static final int WARMUP_STEP_SECONDS = 2;
  private static final int MAX_WARMUP_STEPS = 30;
  private static final double WARM_BUSY_SHARE = 0.2;

  private final Plan plan;
  private final List<Store> stores;
  private final Workspace workspace;
  private final Generator generator;
  private final Conditions conditions;
  private final Progress progress;
  private final Calibration calibration = new Calibration();
  private final List<Result.Trial> trials = new ArrayList<>();
  private final List<Result.Sample> samples = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private double secondsLeft;

  SuiteRun(
      Plan plan,
      List<Store> stores,
      Workspace workspace,
      Generator generator,
      Conditions conditions,
      Progress progress) {
    this.conditions = conditions;
    this.plan = plan;
    this.stores = List.copyOf(stores);
    this.workspace = workspace;
    this.generator = generator;
    this.progress = progress;
    this.secondsLeft = plan.totalSeconds();
  }

  /** Returns when all is done; what was found before a failure can be asked for, too. */
  void run() throws SuiteException {
    rehearse();
    for (int round = 1; round <= plan.rounds(); round++) {
      for (var store : Store.order(stores, round)) {
        trials(store, round);
      }
    }
  }

  List<Result.Trial> trials() {
    return trials;
  }

  List<Result.Sample> samples() {
    return samples;
  }

  List<String> failures() {
    return failures;
  }

  List<String> notes() {
    return notes;
  }

  /** Compiles the generator's code. Shows first of all whether the other store can be started. */
  void rehearse() throws SuiteException {
    var store = stores.getFirst();
    progress.running("warming up the load generator on " + store.name(), secondsLeft);
    calibration.warmUp();
    workspace.clear();
    var members = Members.start(store, workspace, 3);
    boolean light = plan.loads().contains(Load.LIGHT);
    String load = light ? "txn --no-prefill --value-size 1500" : "mixed --no-prefill";
    runUnmeasured(members.arguments(load, 0, plan.rehearsalSeconds(), 0));
    for (var each : plan.loads()) {
      if (conditions.warm && each.isSteady() && !each.usesTls()) {
        runUnmeasured(arguments(each, members, 0, 1, 0));
      }
    }
    workspace.clear();
    secondsLeft -= plan.totalSeconds() - plan.rounds() * stores.size() * secondsOfATrial();
  }

  private double secondsOfATrial() {
    return plan.loads().stream().mapToDouble(plan::secondsOf).sum();
  }

  void trials(Store store, int round) throws SuiteException {
    Optional<Members> members = Optional.empty();
    for (var load : plan.loads()) {
      if (!Scenarios.applies(load, store)) {
        secondsLeft -= plan.secondsOf(load);
        continue;
      }
      progress.running(
          "round %d of %d: %s, %s".formatted(round, plan.rounds(), store.name(), load.title()),
          secondsLeft);
      double loop = calibration.micros();
      if (load.isScenario()) {
        members = Optional.empty();
      } else if (load.fromStart()
          || members.isEmpty()
          || members.get().layout().tls() != load.usesTls()) {
        members = Optional.of(start(store, load));
      }
      try {
        String found =
            members.isPresent()
                ? trial(load, store, members.get(), round, loop)
                : scenario(load, store);
        progress.say("round %d  %-14s %-38s%s".formatted(round, store.name(), load.title(), found));
      } catch (SuiteException e) {
        if (workspace.isClosed()) {
          throw e;
        }
        String endings = members.map(Members::endings).orElse("");
        String failure =
            "%s, %s, round %d: %s%s"
                .formatted(store.name(), load.title(), round, e.getMessage(), endings);
        failures.add(failure);
        progress.say("failed: " + failure);
        members = Optional.empty();
      }
      secondsLeft -= plan.secondsOf(load);
    }
    workspace.clear();
  }

  /** Runs a load; returns what it has found, in a few words. */
  private String trial(Load load, Store store, Members members, int round, double loopMicros)
      throws SuiteException {
    int warmup = plan.warmupSeconds(load);
    if (conditions.warm && load.isSteady()) {
      warmUp(load, store, members, round);
      warmup = 1;
    }
    var measured =
        generator.run(arguments(load, members, warmup, plan.measuredSeconds(load), round));
    var trial = new Result.Trial(load, store.name(), round, loopMicros, measured);
    trials.add(trial);
    if (load == Load.PUT) {
      var reading = Reading.anonymous(Reading.Section.RESOURCES, load.title() + ": memory");
      samples.add(new Result.Sample(reading, store.name(), members.memoryMiB("RssAnon")));
    }
    return load == Load.IDLE
        ? Figure.MEMORY.text(Figure.MEMORY.of(trial)) + " MiB"
        : "%9s/s  p99 %8s ms"
            .formatted(
                Figure.OPS.text(Figure.OPS.of(trial)), Figure.P99.text(Figure.P99.of(trial)));
  }

  private List<String> arguments(Load load, Members members, int warmup, int seconds, int round) {
    var arguments = new ArrayList<>(members.arguments(load.arguments(), warmup, seconds, round));
    arguments.addAll(conditions.loadArguments());
    return arguments;
  }

  /**
   * Returns whether the load succeeded. A short warm-up can end before the first response. A real
   * problem also fails the trial.
   */
  private boolean runUnmeasured(List<String> arguments) throws SuiteException {
    try {
      generator.run(arguments);
      return true;
    } catch (SuiteException e) {
      if (workspace.isClosed()) {
        throw e;
      }
      progress.say("warm-up failed: " + e.getMessage());
      return false;
    }
  }

  /** Repeats the load until the JIT compilers are nearly idle. Other programs need no time. */
  private void warmUp(Load load, Store store, Members members, int round) throws SuiteException {
    for (int step = 0; step < MAX_WARMUP_STEPS; step++) {
      var compilers = members.compilerThreads();
      if (compilers.isEmpty()) {
        return;
      }
      // A member lowers their priority, so that they need minutes under full load. Needs root.
      var ids = compilers.stream().map(thread -> String.valueOf(thread.getFileName()));
      workspace.run("renice -n \"$(nice)\" -p \"$@\" || :", ids.toList());
      long began = System.nanoTime();
      long before = compilers.stream().mapToLong(ThreadTimes::busyNanos).sum();
      if (!runUnmeasured(arguments(load, members, 0, WARMUP_STEP_SECONDS, round))) {
        continue; // without a load, the compilers of a cold JVM are idle too
      }
      // The difference is negative if a compiler thread has exited.
      long busy = compilers.stream().mapToLong(ThreadTimes::busyNanos).sum() - before;
      if (busy >= 0
          && busy
              < WARM_BUSY_SHARE * members.layout().count() * (double) (System.nanoTime() - began)) {
        return;
      }
    }
    notes.add(
        "%s, %s, round %d: the warm-up failed, or the JIT compilers were still busy after it."
            .formatted(store.name(), load.title(), round));
  }

  private Members start(Store store, Load load) throws SuiteException {
    workspace.clear();
    var members = new Members(store, workspace, 3, load.usesTls(), List.of()).startAll();
    if (!load.usesTls()) {
      samples.add(new Result.Sample(Reading.START, store.name(), members.startMillis()));
    }
    for (int i = 0; i < conditions.busy; i++) {
      workspace.start(List.of("sh", "-c", "while kill -0 $PPID; do :; done"), Path.of("/dev/null"));
    }
    return members;
  }

  /** Runs a scenario; returns its figures, in a few words. */
  private String scenario(Load load, Store store) throws SuiteException {
    int before = samples.size();
    var run =
        new ScenarioRun(
            store,
            workspace,
            generator,
            conditions,
            (reading, value) -> samples.add(new Result.Sample(reading, store.name(), value)));
    new Scenarios(plan, run).run(load);
    return samples.stream()
        .skip(before)
        .filter(sample -> !sample.reading().isSeries())
        .map(sample -> ResultText.number(sample.value()) + " " + sample.reading().unit())
        .collect(Collectors.joining(", "));
  }
}
