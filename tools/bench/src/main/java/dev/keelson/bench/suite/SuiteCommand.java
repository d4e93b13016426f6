package dev.keelson.bench.suite;

import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code keelson bench suite}: measures Keelson, and another store beside it. Exits with 0 if every
 * load was measured, 1 if one was not, 2 for an invalid option.
 */
@Command(
    name = "suite",
    description = {
      "Run the most important loads on three new members of Keelson and, by turns, another store.",
      "Prints the medians, and writes results.html with plots, results.json and results.md."
    },
    footer = {
      "",
      "For example, beside an etcd with a flag of its own:",
      "  keelson bench suite --peer '/opt/etcd/etcd --snapshot-count=10000'",
      "Needs Linux, a quiet machine and 4 GiB of disk."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false)
public final class SuiteCommand implements Callable<Integer> {
  private static final int MINUTES_EACH = 20;

  /** As shells tell it of a program that Ctrl-C has ended. */
  private static final int INTERRUPTED = 130;

  private static final long LEAST_FREE_BYTES = 4L << 30;

  private final Generator generator;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--peer",
      paramLabel = "COMMAND",
      description =
          "What starts the other store, as typed in a shell: etcd, or anything else that takes"
              + " its flags for names, URLs and directories. These are added.")
  private @Nullable String peer;

  @Option(
      names = "--keelson",
      paramLabel = "COMMAND",
      defaultValue = "",
      description = "Likewise the Keelson to measure, for instance with flags (default: this one).")
  private String keelson = "";

  @Option(
      names = "--minutes",
      paramLabel = "N",
      description = "About how long all of it takes (default: 20 for each store).")
  private @Nullable Integer minutes;

  @Option(
      names = "--quick",
      description = "One short round of a few loads, a minute for each store: shows that it runs.")
  private boolean quick;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Rounds, of which the medians are taken (default: 3).")
  private @Nullable Integer rounds;

  /** For tests: no whole number of minutes is short enough for them. */
  @Option(names = "--seconds", hidden = true)
  private @Nullable Integer seconds;

  @Option(
      names = "--loads",
      paramLabel = "LOAD,...",
      split = ",",
      description =
          "Some of them only: ${COMPLETION-CANDIDATES}. The last one takes 25 GB of"
              + " disk, and runs only if it is named.",
      completionCandidates = LoadNames.class)
  private List<String> loads = List.of();

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Where the results are written (default: bench-suite-TIME).")
  private @Nullable Path out;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      defaultValue = "/var/tmp",
      description = "Where the members' data is while they run (default: ${DEFAULT-VALUE}).")
  private Path data = Path.of("/var/tmp");

  /** The loads in the help. */
  static final class LoadNames implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Stream.of(Load.values()).map(Load::label).iterator();
    }
  }

  public SuiteCommand(Generator generator) {
    this.generator = generator;
  }

  @Override
  public Integer call() {
    Plan plan;
    List<Store> stores;
    try {
      stores = stores();
      plan = plan(stores.size());
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
    var err = spec.commandLine().getErr();
    try {
      return measure(plan, stores, err);
    } catch (SuiteException e) {
      err.println("keelson bench suite: " + e.getMessage());
      err.flush();
      return ExitCode.SOFTWARE;
    }
  }

  private List<Store> stores() {
    var stores = new ArrayList<Store>();
    if (peer != null) {
      stores.add(Store.peer(peer));
    }
    stores.add(Store.keelson(keelson));
    return stores;
  }

  private Plan plan(int stores) {
    int wanted = rounds == null ? (quick ? 1 : 3) : rounds;
    if (wanted < 1 || wanted > 100) {
      throw new IllegalArgumentException("--rounds must be from 1 to 100, not " + wanted);
    }
    List<Load> chosen = quick ? Plan.QUICK : Plan.USUAL;
    if (!loads.isEmpty()) {
      var named = loads.stream().map(name -> Load.of(name.strip())).toList();
      chosen = Stream.of(Load.values()).filter(named::contains).toList();
    }
    if (seconds != null) {
      return new Plan(chosen, stores, wanted, seconds);
    }
    if (quick && minutes == null) {
      return new Plan(chosen, stores, wanted, Plan.QUICK_SECONDS);
    }
    int most = minutes == null ? MINUTES_EACH * stores : minutes;
    if (most < 1 || most > 10_000) {
      throw new IllegalArgumentException("--minutes must be from 1 to 10000, not " + most);
    }
    return Plan.lasting(most, chosen, stores, wanted);
  }

  private int measure(Plan plan, List<Store> stores, PrintWriter err) throws SuiteException {
    requireMachine();
    Path results = results();
    var setting = Setting.ofThisMachine(Instant.now(), repeating(), data);
    var workspace = Workspace.under(data);
    boolean terminal =
        Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();
    var progress = new Progress(err, terminal, System::nanoTime);
    var atExit =
        new Thread(
            () -> {
              progress.close();
              leave(workspace, results);
            },
            "keelson-suite-exit");
    Runtime.getRuntime().addShutdownHook(atExit);
    var run = new SuiteRun(plan, stores, workspace, generator, progress);
    var tested = new ArrayList<Result.Tested>();
    Optional<SuiteException> end = Optional.empty();
    try (workspace;
        progress) {
      for (var store : stores) {
        tested.add(new Result.Tested(store, Members.version(store, workspace)));
      }
      progress.say(
          "%s: about %s on %s"
              .formatted(
                  stores.stream().map(Store::name).collect(Collectors.joining(" and ")),
                  time(plan.totalSeconds()),
                  setting.machine()));
      run.run();
    } catch (SuiteException e) {
      end = Optional.of(e);
    }
    if (!isGoingOn(atExit)) {
      return INTERRUPTED;
    }
    if (end.isPresent() && run.trials().isEmpty() && run.samples().isEmpty()) {
      leave(workspace, results);
      throw end.get();
    }
    var failures = new ArrayList<>(run.failures());
    end.ifPresent(e -> failures.add("It ended early: " + e.getMessage()));
    write(results, new Result(setting, plan, tested, run.trials(), run.samples(), failures));
    return failures.isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  private static String time(double seconds) {
    return seconds < 100
        ? "%.0f seconds".formatted(seconds)
        : "%.0f minutes".formatted(seconds / 60);
  }

  /** Leaves nothing behind, as nothing was found. */
  private static void leave(Workspace workspace, Path results) {
    try {
      workspace.close();
      Files.deleteIfExists(results);
    } catch (SuiteException e) {
      System.err.println("keelson bench suite: " + e.getMessage());
    } catch (IOException e) {
      // The user's own directory, which has other files.
    }
  }

  /** Whether this process is not told to end; it needs no hook then any more. */
  private static boolean isGoingOn(Thread hook) {
    try {
      return Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      return false;
    }
  }

  private void requireMachine() throws SuiteException {
    if (Files.notExists(Path.of("/proc/self/stat"))) {
      throw new SuiteException("needs Linux, whose /proc tells what the members use");
    }
    try {
      long free = Files.getFileStore(data).getUsableSpace();
      if (free < LEAST_FREE_BYTES) {
        throw new SuiteException(
            "%s has %d MiB free, and 4096 are needed; --data-dir names another directory"
                .formatted(data, free >> 20));
      }
    } catch (IOException e) {
      throw new SuiteException("there is no directory " + data);
    }
  }

  /** The directory for the results, made at once: half an hour later would be too late to fail. */
  private Path results() throws SuiteException {
    String name =
        "bench-suite-"
            + DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT)
                .withZone(ZoneId.systemDefault())
                .format(Instant.now());
    Path directory = out == null ? Path.of(name) : out;
    if (Files.exists(directory.resolve("results.json"))) {
      throw new SuiteException(directory + " has results already; --out names another directory");
    }
    try {
      return Files.createDirectories(directory);
    } catch (IOException e) {
      throw new SuiteException("cannot write to " + directory + ": " + e);
    }
  }

  /** The command line as a shell takes it. */
  private String repeating() {
    var arguments = spec.root().commandLine().getParseResult().originalArgs();
    return Stream.concat(
            Stream.of(System.getProperty("keelson.command", "keelson"), "bench"),
            arguments.stream())
        .map(Store::quoted)
        .collect(Collectors.joining(" "));
  }

  private void write(Path directory, Result result) throws SuiteException {
    var console = spec.commandLine().getOut();
    console.print(ResultText.terminal(result));
    console.flush();
    try {
      Files.writeString(
          directory.resolve("results.json"), ResultJson.of(result), StandardCharsets.UTF_8);
      Files.writeString(
          directory.resolve("results.md"), ResultText.markdown(result), StandardCharsets.UTF_8);
      Path page = directory.resolve("results.html");
      Files.writeString(page, ResultPage.of(result), StandardCharsets.UTF_8);
      console.println("with plots: " + page);
      console.flush();
    } catch (IOException e) {
      throw new SuiteException("cannot write the results: " + e);
    }
  }
}
