package dev.keelson.bench.suite;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Runs a plan: round after round all loads on each store, of which only one is up at a time. */
final class SuiteRun {
  private final Plan plan;
  private final List<Store> stores;
  private final Workspace workspace;
  private final Generator generator;
  private final Progress progress;
  private final Calibration calibration = new Calibration();
  private final List<Result.Trial> trials = new ArrayList<>();
  private final List<Result.Sample> samples = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();
  private double secondsLeft;

  SuiteRun(
      Plan plan, List<Store> stores, Workspace workspace, Generator generator, Progress progress) {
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
      for (var store : Plan.order(stores, round)) {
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

  /** Compiles the generator's code. Shows first of all whether the other store can be started. */
  private void rehearse() throws SuiteException {
    var store = stores.getFirst();
    progress.running("warming up the load generator on " + store.name(), secondsLeft);
    calibration.warmUp();
    var members = Members.start(store, workspace, 3);
    generator.run(members.arguments("mixed --no-prefill", 0, plan.rehearsalSeconds(), 0));
    workspace.clear();
    secondsLeft -= plan.totalSeconds() - plan.rounds() * stores.size() * secondsOfATrial();
  }

  private double secondsOfATrial() {
    return plan.loads().stream().mapToDouble(plan::secondsOf).sum();
  }

  private void trials(Store store, int round) throws SuiteException {
    Optional<Members> members = Optional.empty();
    for (var load : plan.loads()) {
      progress.running(
          "round %d of %d: %s, %s".formatted(round, plan.rounds(), store.name(), load.title()),
          secondsLeft);
      double loop = calibration.micros();
      if (load.isDrill()) {
        members = Optional.empty();
      } else if (load.fromStart() || members.isEmpty()) {
        workspace.clear();
        members = Optional.of(Members.start(store, workspace, 3));
        samples.add(new Result.Sample(Reading.START, store.name(), members.get().startMillis()));
      }
      try {
        String found =
            members.isPresent()
                ? trial(load, store, members.get(), round, loop)
                : drill(load, store);
        progress.say("round %d  %-13s %-38s%s".formatted(round, store.name(), load.title(), found));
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
    var measured =
        generator.run(
            members.arguments(
                load.arguments(), plan.warmupSeconds(load), plan.measuredSeconds(load), round));
    var trial = new Result.Trial(load, store.name(), round, loopMicros, measured);
    trials.add(trial);
    return load == Load.IDLE
        ? Figure.MEMORY.text(Figure.MEMORY.of(trial)) + " MiB"
        : "%9s/s  p99 %8s ms"
            .formatted(
                Figure.OPS.text(Figure.OPS.of(trial)), Figure.P99.text(Figure.P99.of(trial)));
  }

  /** Likewise a drill. */
  private String drill(Load load, Store store) throws SuiteException {
    int before = samples.size();
    new Drills(
            plan,
            store,
            workspace,
            generator,
            (reading, millis) -> samples.add(new Result.Sample(reading, store.name(), millis)))
        .run(load);
    return samples.stream()
        .skip(before)
        .map(sample -> ResultText.whole(sample.millis()))
        .collect(Collectors.joining(" ", "", " ms"));
  }
}
