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
import picocli.CommandLine.Mixin;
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
      "Benchmark new Keelson clusters and, in alternating rounds, another store such as etcd.",
      "Prints the medians, and writes results.html with plots, results.json and results.md."
    },
    footer = {
      "",
      "For example, to compare with an etcd that has a flag of its own:",
      "  keelson bench suite --peer '/opt/etcd/etcd --snapshot-count=10000'",
      "Requires Linux, an otherwise idle machine and 4 GiB of disk space."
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
          "Shell command that starts a member of the other store. The suite appends etcd's flags"
              + " for names, URLs and directories.")
  private @Nullable String peer;

  @Option(
      names = "--keelson",
      paramLabel = "COMMAND",
      defaultValue = "",
      description = "Shell command that starts a Keelson member (default: this program's server).")
  private String keelson = "";

  @Option(
      names = "--native",
      paramLabel = "PROGRAM",
      description = "Also measure this native Keelson program, as a further store.")
  private @Nullable Path nativeProgram;

  @Option(
      names = "--minutes",
      paramLabel = "N",
      description = "Approximate total duration (default: 20 for each store).")
  private @Nullable Integer minutes;

  @Option(
      names = "--quick",
      description = "Smoke test: one short round of a few loads, about a minute for each store.")
  private boolean quick;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Number of rounds; medians are reported (default: 3).")
  private @Nullable Integer rounds;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "Measure most loads for N seconds, instead of fitting them into --minutes.")
  private @Nullable Integer seconds;

  @Option(
      names = "--loads",
      paramLabel = "LOAD,...",
      split = ",",
      description =
          "Loads to run, or all: ${COMPLETION-CANDIDATES}. The default is idle to fan-out,"
              + " leader-killed and million. The load large needs 25 GB of disk space.",
      completionCandidates = LoadNames.class)
  private List<String> loads = List.of();

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Directory for the results (default: bench-suite-TIME).")
  private @Nullable Path out;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      defaultValue = "/var/tmp",
      description = "Directory for the members' temporary data (default: ${DEFAULT-VALUE}).")
  private Path data = Path.of("/var/tmp");

  @Mixin private Conditions conditions = new Conditions();

  @Option(
      names = "--render",
      paramLabel = "FILE",
      description = "Print the Markdown page for this results.json, and measure nothing.")
  private @Nullable Path render;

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
      conditions.validate();
      stores = stores();
      plan = plan(stores.size());
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
    var err = spec.commandLine().getErr();
    try {
      return render == null ? measure(plan, stores, err) : render(render);
    } catch (SuiteException e) {
      err.println("keelson bench suite: " + e.getMessage());
      err.flush();
      return ExitCode.SOFTWARE;
    }
  }

  private int render(Path json) throws SuiteException {
    try {
      spec.commandLine().getOut().append(ResultMarkdown.of(Files.readString(json))).flush();
      return ExitCode.OK;
    } catch (IOException e) {
      throw new SuiteException("cannot read " + json + ": " + e);
    } catch (RuntimeException e) {
      // Gson has no common exception for bad syntax, a missing field and a wrong type.
      throw new SuiteException(
          "cannot render " + json + ": it is not a results.json of this command");
    }
  }

  private List<Store> stores() {
    var stores = new ArrayList<Store>();
    if (peer != null) {
      stores.add(Store.peer(peer));
    }
    if (nativeProgram != null) {
      stores.add(Store.nativeKeelson(nativeProgram));
    }
    stores.add(Store.keelson(keelson));
    return stores;
  }

  private Plan plan(int stores) {
    int wanted = rounds == null ? (quick ? 1 : 3) : rounds;
    Conditions.within("--rounds", wanted, 1, 100);
    List<Load> chosen = quick ? Plan.QUICK : Plan.USUAL;
    if (loads.equals(List.of("all"))) {
      chosen =
          Stream.of(Load.values())
              .filter(load -> load != Load.STALLS || conditions.stallTool.isPresent())
              .toList();
    } else if (!loads.isEmpty()) {
      var named = loads.stream().map(name -> Load.of(name.strip())).toList();
      chosen = Stream.of(Load.values()).filter(named::contains).toList();
    }
    if (chosen.contains(Load.STALLS) && conditions.stallTool.isEmpty()) {
      throw new IllegalArgumentException("the load stalls requires --stall-tool");
    }
    if (seconds != null) {
      Conditions.within("--seconds", seconds, 1, 360);
      return new Plan(chosen, stores, wanted, seconds);
    }
    if (quick && minutes == null) {
      return new Plan(chosen, stores, wanted, Plan.QUICK_SECONDS);
    }
    int most = minutes == null ? MINUTES_EACH * stores : minutes;
    Conditions.within("--minutes", most, 1, 10_000);
    return Plan.lasting(most, chosen, stores, wanted);
  }

  private int measure(Plan plan, List<Store> stores, PrintWriter err) throws SuiteException {
    requireMachine();
    Path results = results();
    var setting = Setting.ofThisMachine(Instant.now(), repeating(), data, conditions.notes());
    var workspace = Workspace.under(data, conditions.memoryMiB);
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
    var run = new SuiteRun(plan, stores, workspace, generator, conditions, progress);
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
    end.ifPresent(e -> failures.add("The suite stopped early: " + e.getMessage()));
    write(
        results,
        new Result(setting.with(run.notes()), plan, tested, run.trials(), run.samples(), failures));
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
      throw new SuiteException(
          "Linux is required: the members' CPU time and memory are read from /proc");
    }
    try {
      long free = Files.getFileStore(data).getUsableSpace();
      if (free < LEAST_FREE_BYTES) {
        throw new SuiteException(
            "%s has %d MiB free, but 4096 MiB are required; choose another --data-dir"
                .formatted(data, free >> 20));
      }
    } catch (IOException e) {
      throw new SuiteException("cannot use --data-dir: no such directory: " + data);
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
      throw new SuiteException(directory + " already contains results; choose another --out");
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
          directory.resolve("results.md"),
          ResultMarkdown.of(ResultJson.of(result)),
          StandardCharsets.UTF_8);
      Path page = directory.resolve("results.html");
      Files.writeString(page, ResultPage.of(result), StandardCharsets.UTF_8);
      console.println("Report with plots: " + page);
      console.flush();
    } catch (IOException e) {
      throw new SuiteException("cannot write the results: " + e);
    }
  }
}
