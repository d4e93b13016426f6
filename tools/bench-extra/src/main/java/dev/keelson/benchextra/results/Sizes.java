package dev.keelson.benchextra.results;

import dev.keelson.bench.suite.SuiteSession;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options that choose the steps and their sizes. */
final class Sizes {
  /** Relative to the source tree, so that recorded commands do not depend on its location. */
  static final String STALL_TOOL = ".keelson/stall";

  @Option(
      names = "--short",
      description =
          "Measure the main figures in about 25 minutes, with the second of the defaults below.")
  private boolean brief;

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "STEP",
      completionCandidates = StepNames.class,
      description =
          "Measure only these steps, and do not write the page: ${COMPLETION-CANDIDATES}.")
  private List<String> only = List.of();

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Rounds (default: 5; short: 3 of light and peak, 1 of the other steps).")
  private Optional<Integer> rounds = Optional.empty();

  @Option(names = "--seconds", paramLabel = "N", description = "Seconds of a load (default: 6; 2).")
  private Optional<Integer> seconds = Optional.empty();

  @Option(
      names = "--keys",
      paramLabel = "N",
      description = "Keys of a large store (default: 1000000; 300000).")
  private Optional<Integer> keys = Optional.empty();

  @Option(
      names = "--kills",
      paramLabel = "N",
      description = "Leader crashes in a round (default: 20; 5).")
  private Optional<Integer> kills = Optional.empty();

  @Option(
      names = "--client-warmup",
      paramLabel = "N",
      description = "Warm-up calls of each Java client benchmark (default: 60000; 10000).")
  private Optional<Integer> clientWarmup = Optional.empty();

  @Option(
      names = "--seeds",
      paramLabel = "N",
      description = "Total seeds of the simulator (default: ${DEFAULT-VALUE}).")
  int seeds = 10_000;

  @Option(
      names = "--chaos-minutes",
      paramLabel = "N",
      description = "Scheduled minutes of faults in chaos tests (default: ${DEFAULT-VALUE}).")
  double chaosMinutes = 60;

  @Option(
      names = "--chaos-scenario",
      paramLabel = "NAME",
      description = "Scenario of the chaos tests (default: ${DEFAULT-VALUE}).")
  String chaosScenario = "all";

  @Option(
      names = "--threads",
      paramLabel = "N",
      description = "Threads of the simulator (default: one for each core).")
  int threads = Runtime.getRuntime().availableProcessors();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Nodes of the control plane, with five pods each (default: ${DEFAULT-VALUE}).")
  int nodes = 200;

  @Option(
      names = "--objects",
      paramLabel = "N",
      description = "Objects that a starting API server lists (default: ${DEFAULT-VALUE}).")
  int objects = 150_000;

  /** The steps in the help. */
  static final class StepNames implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Step.labels().iterator();
    }
  }

  /** Throws an {@link IllegalArgumentException} that names an invalid option and its limits. */
  void validate() {
    for (String name : only) {
      if (!Step.labels().contains(name)) {
        throw new IllegalArgumentException(
            "--only: unknown step '%s'; choose from %s"
                .formatted(name, String.join(", ", Step.labels())));
      }
    }
    within("--rounds", rounds(Step.LIGHT), 1, 100);
    within("--client-warmup", clientWarmup(), 0, 10_000_000);
    within("--seeds", seeds, 0, 100_000_000);
    within("--chaos-minutes", chaosMinutes, 0, 100_000);
    within("--threads", threads, 1, 1_024);
    within("--nodes", nodes, 1, 5_000);
    within("--objects", objects, 10, 2_000_000);
    Stream.of(Step.values()).filter(step -> !step.loads.isEmpty()).forEach(this::request);
  }

  private static void within(String option, Number value, int min, int max) {
    if (!(value.doubleValue() >= min && value.doubleValue() <= max)) {
      throw new IllegalArgumentException(
          "%s must be from %d to %d, not %s".formatted(option, min, max, value));
    }
  }

  boolean writesPage() {
    return only.isEmpty();
  }

  List<Step> steps() {
    return Stream.of(Step.values())
        .filter(
            step ->
                only.isEmpty()
                    ? step != Step.RETEST && (!brief || step.inShortProfile != Step.Brief.NEVER)
                    : only.stream().anyMatch(step::hasName))
        .toList();
  }

  int rounds(Step step) {
    return rounds.orElse(!brief ? 5 : step.inShortProfile == Step.Brief.ALL_ROUNDS ? 3 : 1);
  }

  boolean skipsNative(Step step) {
    return brief && only.isEmpty() && step.inShortProfile == Step.Brief.ONCE_WITHOUT_NATIVE;
  }

  int seconds() {
    return seconds.orElse(brief ? 2 : 6);
  }

  int clientWarmup() {
    return clientWarmup.orElse(brief ? 10_000 : 60_000);
  }

  SuiteSession.Request request(Step step, String... more) {
    var options = new ArrayList<>(List.of(more));
    switch (step) {
      case PEAK, MORE_LOADS -> options.add("--warm");
      case CRASHES -> options.add("--kills=" + kills.orElse(brief ? 5 : 20));
      case TIMELINE, FLOODS, USAGE, LARGE_REQUESTS, SNAPSHOTS ->
          options.add("--keys=" + keys.orElse(brief ? 300_000 : 1_000_000));
      default -> {}
    }
    if (step == Step.TIMELINE || step == Step.OUTAGES) {
      options.add("--stall-tool=" + STALL_TOOL);
    }
    return new SuiteSession.Request(List.of(step.loads.split(",", -1)), seconds(), options);
  }

  /** The command that measures the same alone. Rounds can be combined only if it is equal. */
  String command(Step step) {
    return switch (step) {
      case CONTROL_PLANE -> "./dev bench-control-plane --nodes=" + nodes;
      case API_SERVER -> "./dev bench-control-plane --objects=" + objects;
      case CLIENT ->
          "./dev bench-clients --warmup-calls=" + clientWarmup() + " --seconds=" + seconds();
      default ->
          "./keelson bench suite --loads=%s --seconds=%d %s"
              .formatted(step.loads, seconds(), String.join(" ", request(step).options()))
              .strip();
    };
  }
}
