package dev.keelson.benchextra.results;

import dev.keelson.bench.suite.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Runs the simulator and the chaos tests, and reads their totals. A violation is a result, not a
 * failure of the measurement: it is recorded, and never repeated until it passes.
 */
record FaultTests(Shell shell) {
  static final String SEEDS = "seeds";
  static final String EVENTS = "events";
  static final String HOURS = "virtual hours";
  static final String REPLAYED = "replayed";
  static final String FAILED = "failed";
  static final String MINUTES = "minutes of faults";
  static final String OPERATIONS = "operations";
  static final String SUCCEEDED = "succeeded";

  // Prefixes of figures.
  static final String FAULT = "fault ";
  static final String VERDICT = "verdict ";
  static final String CHECKED = "checked ";

  /** The tools format their numbers in the locale. */
  private static final String START = "LC_ALL=C.UTF-8 exec ";

  private static final Pattern SEED_TOTALS =
      Pattern.compile(
          "\\| ([\\d,]+) seeds \\| ([\\d,]+) events \\| ([\\d.]+) virtual hours \\| ([\\d,]+)"
              + " replayed \\| ([\\d,]+) failed");
  private static final Pattern SEED_FAULT = Pattern.compile("(?m)^ +([\\d,]+)  fault (.*)$");
  private static final Pattern SEED_FAILURE =
      Pattern.compile("seed \\d+ (failed at event|is not deterministic)");
  private static final Pattern FAILED_NOTE = Pattern.compile("seed (\\d+) failed");
  private static final Pattern CHAOS_TOTALS =
      Pattern.compile(": runs \\{.*}, ([\\d,]+) operations, of which ([\\d,]+) succeeded");
  private static final Pattern CHAOS_RUN =
      Pattern.compile("([\\w-]+): (passed|VIOLATED|INVALID) \\{.*} checked \\{(.*)}");
  private static final Pattern CHAOS_FAULT = Pattern.compile("(?m)^\\| `([\\w-]+)` \\| (\\d+) \\|");
  private static final Pattern LEFT_OUT =
      Pattern.compile("not injected with \\w+: `([\\w-]+)`: (.*)");
  private static final Pattern COUNT = Pattern.compile("(?:^|, )([^=]+)=(\\d+)");

  void simulate(String command, int round, Run.Found found)
      throws IOException, InterruptedException {
    readSimulator(shell.run("simulator-" + round, START + command), found);
  }

  /** Runs a seed that has failed once more; throws if it still fails. */
  void retest(String command, long seed, String commit, Run.Found found)
      throws IOException, InterruptedException {
    var again = new Run.Found();
    readSimulator(shell.run("retest-" + seed, START + command), again);
    if (!again.figures().getOrDefault(FAILED, List.of()).equals(List.of(0.0))) {
      throw new IOException("seed %d still fails at commit %s".formatted(seed, commit));
    }
    found.notes().add("seed %d passes at commit %s.".formatted(seed, commit));
  }

  static List<Integer> failedSeeds(Figures figures) {
    return figures.of(Step.SIMULATOR).stream()
        .flatMap(run -> run.found().notes().stream())
        .flatMap(note -> FAILED_NOTE.matcher(note).results())
        .map(seed -> Integer.valueOf(seed.group(1)))
        .distinct()
        .toList();
  }

  void chaos(String command, int round, double minutes, Run.Found found)
      throws IOException, InterruptedException {
    // Each attempt needs a new directory, and keeps the evidence of the earlier ones.
    Path report =
        Files.createTempDirectory(Files.createDirectories(shell.logs()), "chaos-" + round + "-");
    String line = START + command + " --report=" + Store.quoted(report.toString());
    readChaos(shell.run(String.valueOf(report.getFileName()), line), minutes, found);
  }

  static void readSimulator(Shell.Exit exit, Run.Found found) throws IOException {
    var totals = totals(SEED_TOTALS, exit);
    found.add(SEEDS, number(totals.group(1)));
    found.add(EVENTS, number(totals.group(2)));
    found.add(HOURS, number(totals.group(3)));
    found.add(REPLAYED, number(totals.group(4)));
    // A replay that differs, or an error of the simulator, shows only in the exit code.
    found.add(FAILED, Math.max(number(totals.group(5)), exit.code() == 1 ? 1 : 0));
    SEED_FAULT
        .matcher(exit.output())
        .results()
        .forEach(fault -> found.add(FAULT + fault.group(2), number(fault.group(1))));
    SEED_FAILURE
        .matcher(exit.output())
        .results()
        .forEach(seed -> found.notes().add(seed.group().replace(" at event", "") + "."));
  }

  static void readChaos(Shell.Exit exit, double minutes, Run.Found found) throws IOException {
    var runs = CHAOS_RUN.matcher(exit.output().replace("\033[K", "")).results().toList();
    // A violation counts even if a later run crashed before the totals were printed.
    if (CHAOS_TOTALS.matcher(exit.output()).find()
        || runs.stream().noneMatch(run -> run.group(2).equals("VIOLATED"))) {
      var totals = totals(CHAOS_TOTALS, exit);
      found.add(MINUTES, minutes);
      found.add(OPERATIONS, number(totals.group(1)));
      found.add(SUCCEEDED, number(totals.group(2)));
    }
    for (var run : runs) {
      found.add(VERDICT + run.group(2), 1);
      counts(CHECKED, run.group(3), found);
      if (!run.group(2).equals("passed")) {
        found.notes().add("The run %s ended as %s.".formatted(run.group(1), run.group(2)));
      }
    }
    CHAOS_FAULT
        .matcher(exit.output())
        .results()
        .forEach(fault -> found.add(FAULT + fault.group(1), number(fault.group(2))));
    LEFT_OUT
        .matcher(exit.output())
        .results()
        .forEach(one -> found.notes().add("Not injected: " + one.group(1) + ": " + one.group(2)));
  }

  private static MatchResult totals(Pattern pattern, Shell.Exit exit) throws IOException {
    var totals = pattern.matcher(exit.output());
    if (exit.code() > 1 || !totals.find()) {
      throw new IOException("the run ended with exit code " + exit.code() + " and no verdict");
    }
    return totals;
  }

  private static void counts(String prefix, String list, Run.Found found) {
    COUNT
        .matcher(list)
        .results()
        .forEach(one -> found.add(prefix + one.group(1), number(one.group(2))));
  }

  private static double number(String text) {
    return Double.parseDouble(text.replace(",", ""));
  }
}
