package dev.keelson.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs seed after seed, and by default stops at the first that fails. */
@Command(
    name = "simulate",
    description =
        "Run deterministic cluster simulations, one per seed, and check their invariants.",
    mixinStandardHelpOptions = true)
public final class SimulateCommand implements Callable<Integer> {
  private static final double SECOND = 1e9;
  private static final long LONGEST_SEED_SECONDS = 120;
  private static final String SAVED = "tools/simulation/src/test/resources/simulation";

  @Option(names = "--seeds", description = "Number of seeds to run (default: unlimited).")
  private long seeds = Long.MAX_VALUE;

  @Option(names = "--seed", description = "First seed (default: 0).")
  private long first;

  @Option(names = "--minutes", description = "Stop starting new seeds after this many minutes.")
  private double minutes = Double.MAX_VALUE;

  @Option(names = "--events", description = "Stop starting new seeds after this many events.")
  private long events = Long.MAX_VALUE;

  @Option(
      names = "--at-least",
      description = "Minimum number of seeds, regardless of time (default: none).")
  private long atLeast;

  @Option(
      names = "--threads",
      description = "Number of seeds to run in parallel (default: ${DEFAULT-VALUE}).")
  private int threads = 1;

  @Option(
      names = "--template",
      description = "Use this scenario instead of a random one: ${COMPLETION-CANDIDATES}.")
  private Optional<Template> template = Optional.empty();

  @Option(
      names = "--templates",
      description = "Cycle through all scenarios, one per seed, instead of using random ones.")
  private boolean allTemplates;

  @Option(names = "--run", description = "Run the plan saved in this file once.")
  private Optional<Path> file = Optional.empty();

  @Option(
      names = "--replay",
      description = "Run every Nth seed twice to check determinism (default: never).")
  private long replayOneIn;

  @Option(
      names = "--report",
      description = "Seconds between progress reports (default: ${DEFAULT-VALUE}).")
  private double reportSeconds = 10;

  @Option(names = "--no-shrink", description = "Do not minimize the faults of a failed run.")
  private boolean noShrink;

  @Option(
      names = "--keep-going",
      description = "List failed seeds and continue, instead of stopping at the first one.")
  private boolean keepGoing;

  @Option(names = "--log", description = "Print the members' server logs.")
  private boolean log;

  @Spec private CommandSpec spec = CommandSpec.create();

  private final Function<Plan, Simulation.Result> simulation;
  private final Object lock = new Object();
  private final Tally tally = new Tally();
  private final CountDownLatch finished = new CountDownLatch(1);
  private long begunNanos;
  private long reportedNanos;
  private long next;
  private boolean over;
  private Optional<Simulation.Result> failed = Optional.empty();
  private Optional<Throwable> broken = Optional.empty();

  public SimulateCommand() {
    this(Simulation::run);
  }

  SimulateCommand(Function<Plan, Simulation.Result> simulation) {
    this.simulation = simulation;
  }

  @Override
  public Integer call() throws InterruptedException {
    var logger = (Logger) LoggerFactory.getLogger("dev.keelson");
    var level = logger.getLevel();
    if (!log) {
      logger.setLevel(Level.OFF);
    }
    begunNanos = System.nanoTime();
    reportedNanos = begunNanos;
    next = first;
    if (file.isPresent()) {
      seeds = 1;
    }
    var ending = new Thread(this::stopSoon, "simulate-end");
    Runtime.getRuntime().addShutdownHook(ending);
    try {
      runAll();
      return conclude();
    } finally {
      finished.countDown();
      removeHook(ending);
      logger.setLevel(level);
    }
  }

  /** On a signal: ends the runs, so that the report and the next seed are still printed. */
  private void stopSoon() {
    synchronized (lock) {
      over = true;
    }
    try {
      if (!finished.await(LONGEST_SEED_SECONDS, TimeUnit.SECONDS)) {
        spec.commandLine().getErr().println("timed out waiting for the running seeds to finish");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void removeHook(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // This signal is what ends the process.
      LoggerFactory.getLogger(SimulateCommand.class).debug("shutdown is already in progress", e);
    }
  }

  private void runAll() throws InterruptedException {
    var others = new ArrayList<Thread>();
    for (int number = 1; number < threads; number++) {
      others.add(Thread.ofPlatform().name("simulate-" + number).start(this::work));
    }
    work();
    for (var other : others) {
      other.join();
    }
  }

  private void work() {
    try {
      for (var seed = take(); seed.isPresent(); seed = take()) {
        runOne(seed.get());
      }
    } catch (RuntimeException | Error e) {
      synchronized (lock) {
        over = true;
        broken = Optional.of(e);
      }
    }
  }

  private Optional<Long> take() {
    synchronized (lock) {
      boolean late = (System.nanoTime() - begunNanos) / SECOND / 60 > minutes;
      boolean enough = (late || tally.events() >= events) && next - first >= atLeast;
      if (over || enough || next - first >= seeds) {
        return Optional.empty();
      }
      return Optional.of(next++);
    }
  }

  private void runOne(long seed) {
    var plan = plan(seed);
    var result = simulation.apply(plan);
    boolean again = replayOneIn > 0 && seed % replayOneIn == 0;
    if (again && simulation.apply(plan).hash() != result.hash()) {
      throw new IllegalStateException("seed " + seed + " is not deterministic: its replay differs");
    }
    synchronized (lock) {
      tally.add(result);
      if (again) {
        tally.addReplay();
      }
      if (result.failure().isPresent()) {
        failed = failed.or(() -> Optional.of(result));
        over |= !keepGoing;
        if (keepGoing) {
          String cause = result.failure().get().report().lines().findFirst().orElse("");
          var out = spec.commandLine().getOut();
          out.printf("seed %d failed at event %,d: %s%n", seed, result.events(), cause);
          out.flush();
        }
      }
      long now = System.nanoTime();
      if (now - reportedNanos > reportSeconds * SECOND) {
        reportedNanos = now;
        report();
      }
    }
  }

  private Plan plan(long seed) {
    if (file.isPresent()) {
      try {
        return Plan.parse(Files.readString(file.get()));
      } catch (IOException e) {
        throw new ParameterException(spec.commandLine(), file.get() + ": " + e, e);
      }
    }
    if (allTemplates) {
      var all = Template.values();
      return all[(int) Math.floorMod(seed, (long) all.length)].plan(seed);
    }
    return template.map(chosen -> chosen.plan(seed)).orElseGet(() -> Plan.draw(seed));
  }

  // ---- Output -----------------------------------------------------------------------------------

  private void report() {
    var out = spec.commandLine().getOut();
    tally.progress(System.nanoTime() - begunNanos).forEach(out::println);
    out.flush();
  }

  private int conclude() {
    synchronized (lock) {
      var out = spec.commandLine().getOut();
      report();
      tally.everything().forEach(out::println);
      out.println(tally.row(command(first, Optional.of(tally.seeds()))));
      failed.filter(_ -> !keepGoing).ifPresent(result -> fail(out, result));
      broken.ifPresent(cause -> cause.printStackTrace(out));
      if (file.isEmpty()) {
        out.println("to continue: " + command(next, Optional.empty()));
      }
      out.flush();
      return failed.isPresent() || broken.isPresent() ? 1 : 0;
    }
  }

  private String command(long from, Optional<Long> count) {
    var words = new ArrayList<>(List.of("./dev simulate"));
    template.ifPresent(chosen -> words.add("--template " + chosen));
    if (allTemplates) {
      words.add("--templates");
    }
    if (file.isPresent()) {
      words.add("--run " + file.get());
    } else {
      words.add("--seed " + from);
      count.ifPresent(many -> words.add("--seeds " + many));
    }
    if (replayOneIn > 0) {
      words.add("--replay " + replayOneIn);
    }
    if (threads > 1) {
      words.add("--threads " + threads);
    }
    return String.join(" ", words);
  }

  private void fail(PrintWriter out, Simulation.Result result) {
    out.printf("seed %d failed at event %,d%n", result.seed(), result.events());
    var shrunk = noShrink ? result : Simulation.shrink(result);
    var failure = shrunk.failure().orElseThrow();
    out.println(failure.report());
    out.printf("to reproduce the full run: %s%n", command(result.seed(), Optional.of(1L)));
    out.printf(
        "to add a regression test, save this plan as %s/%s-%d.run with a comment on the"
            + " bug:%n%n%s%n",
        SAVED, failure.invariant().toLowerCase(Locale.ROOT), result.seed(), shrunk.plan().text());
  }
}
