package dev.keelson.bench.suite;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ObjDoubleConsumer;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Runs loads of the suite one store and round at a time, for a caller that keeps the figures. */
public final class SuiteSession {
  private final Generator generator;
  private final Workspace workspace;
  private final PrintWriter log;
  private final Set<List<Load>> rehearsed = new HashSet<>();

  /**
   * Loads and their sizes.
   *
   * @param options of {@code keelson bench suite} that change how a load runs
   */
  public record Request(List<String> loads, int seconds, List<String> options) {
    /** Throws an {@link IllegalArgumentException} that names an unknown load or a wrong option. */
    public Request {
      loads = List.copyOf(loads);
      options = List.copyOf(options);
      loads.forEach(Load::of);
      conditions(options).validate();
    }
  }

  public SuiteSession(Generator generator, Workspace workspace, PrintWriter log) {
    this.generator = generator;
    this.workspace = workspace;
    this.log = log;
  }

  /** The processors, memory, kernel and file system in one line. */
  public static String machine(Path data) throws SuiteException {
    return Setting.ofThisMachine(Instant.EPOCH, "", data, List.of()).machine();
  }

  /**
   * Reports each figure with a title that ends in its unit, and returns warnings about them.
   *
   * @throws SuiteException if one of the loads failed
   */
  public List<String> run(Request request, Store store, int round, ObjDoubleConsumer<String> found)
      throws SuiteException {
    var loads = Stream.of(Load.values()).filter(load -> request.loads.contains(load.label()));
    var plan = new Plan(loads.toList(), 1, round, request.seconds);
    try (var progress = new Progress(log, false, System::nanoTime)) {
      var conditions = conditions(request.options);
      var run = new SuiteRun(plan, List.of(store), workspace, generator, conditions, progress);
      if (plan.loads().stream().anyMatch(load -> load.isRow() || load == Load.LIGHT)
          && !rehearsed.contains(plan.loads())) {
        run.rehearse();
        rehearsed.add(plan.loads());
      }
      run.trials(store, round);
      if (!run.failures().isEmpty()) {
        throw new SuiteException(String.join("; ", run.failures()));
      }
      run.samples().forEach(sample -> found.accept(sample.reading().title(), sample.value()));
      var notes = new ArrayList<>(run.notes());
      for (var trial : run.trials()) {
        String title = trial.load().title();
        found.accept(title + ", ops/s", Figure.OPS.of(trial));
        found.accept(title + ": p99, ms", Figure.P99.of(trial));
        found.accept(title + ": CPU time, µs/op", Figure.CPU.of(trial));
        found.accept(title + ": memory, MiB", Figure.MEMORY.of(trial));
        if (trial.measured().errors() > 0) {
          notes.add(
              "%s, %s, round %d: %d requests failed."
                  .formatted(store.name(), title, round, trial.measured().errors()));
        }
      }
      return notes;
    }
  }

  private static Conditions conditions(List<String> options) {
    return CommandLine.populateCommand(new Conditions(), options.toArray(String[]::new));
  }
}
