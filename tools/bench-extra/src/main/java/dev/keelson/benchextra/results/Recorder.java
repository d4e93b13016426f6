package dev.keelson.benchextra.results;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.BooleanSupplier;

/**
 * Adds runs to the raw data, unless it has them already.
 *
 * @param stopping whether the process is exiting, which makes the current run meaningless
 */
record Recorder(RawData data, Run.Origin origin, PrintWriter log, BooleanSupplier stopping) {
  /** A measurement. */
  @FunctionalInterface
  interface Work {
    void measure(Run.Found found) throws Exception;
  }

  Figures figures() throws IOException {
    return new Figures(data.runs());
  }

  void requireSizes(Step step, String command) throws IOException {
    for (var run : figures().of(step)) {
      if (!run.command().equals(command)) {
        throw new IOException(
            "cannot mix sizes: %s has runs of '%s', not of '%s'; choose another --data"
                .formatted(data.file(), run.command(), command));
      }
    }
  }

  /** A failure is recorded, too. */
  @SuppressWarnings("IllegalCatch") // the other runs must continue
  void record(Step step, int round, String store, String command, Work work) throws IOException {
    if (figures().of(step).stream().anyMatch(run -> run.is(step, round, store))) {
      return;
    }
    var began = Instant.now();
    var before = OtherLoad.now();
    var found = new Run.Found();
    String failure = "";
    try {
      work.measure(found);
    } catch (Exception e) {
      failure =
          e instanceof RuntimeException || e.getMessage() == null ? e.toString() : e.getMessage();
      if (!step.isOracle()) {
        found = new Run.Found();
      }
    }
    if (stopping.getAsBoolean()) {
      throw new IOException("interrupted; run the same command to resume");
    }
    var run =
        new Run(
            step,
            round,
            store,
            command,
            origin,
            began.truncatedTo(ChronoUnit.SECONDS).toString(),
            Duration.between(began, Instant.now()).toSeconds(),
            OtherLoad.now().shareSince(before, Runtime.getRuntime().availableProcessors()),
            failure,
            found);
    data.add(run);
    log.printf(
        "%s, round %d, %s: %s after %d s; other processes used %.0f%% of the CPU%n",
        step,
        round,
        store,
        run.succeeded() ? "recorded" : "FAILED (" + failure + ")",
        run.seconds(),
        100 * run.otherLoad());
  }
}
