package dev.keelson.benchextra.results;

import dev.keelson.bench.suite.Store;
import dev.keelson.bench.suite.SuiteException;
import dev.keelson.bench.suite.SuiteSession;
import dev.keelson.bench.suite.Workspace;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Exits with 1 if a run failed or a fault test found a violation, and 2 for an invalid option. */
@Command(
    name = "./dev results",
    description = {
      "Measure Keelson and etcd, and write docs/results.md, its plots and the README's figures.",
      "Every run is saved when it ends. Repeat the command to resume, or to retry failed runs."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false)
public final class ResultsCommand implements Callable<Integer> {
  private static final Path MEMBERS = Path.of("/var/tmp");
  private static final List<String> PATH_OPTIONS = List.of("--etcd", "--native", "--data", "--out");

  private final Path root;

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private Sizes sizes = new Sizes();
  @Mixin private Subjects subjects = new Subjects();

  @Option(names = "--render", description = "Write the page from the saved runs; measure nothing.")
  private boolean render;

  @Option(
      names = "--data",
      paramLabel = "FILE",
      description = "The saved runs (default: .keelson/results/runs.jsonl). Logs go next to it.")
  private Optional<Path> file = Optional.empty();

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Write README.md and docs/ under DIR (default: the source tree).")
  private Optional<Path> out = Optional.empty();

  ResultsCommand(Path root) {
    this.root = root.toAbsolutePath();
  }

  public static void main(String[] arguments) {
    var command = new ResultsCommand(Path.of(System.getProperty("keelson.root", ".")));
    System.exit(new CommandLine(command).execute(arguments));
  }

  @Override
  public Integer call() throws InterruptedException {
    try {
      sizes.validate();
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
    var log = spec.commandLine().getErr();
    var data =
        new RawData(file.orElse(root.resolve(".keelson/results/runs.jsonl")).toAbsolutePath());
    var shell = new Shell(root, data.file().resolveSibling("logs"));
    try {
      var pages = new Pages(root, out.orElse(root));
      if (!render) {
        measure(data, shell, log);
      }
      var figures = new Figures(data.runs());
      if (figures.runs().isEmpty()) {
        throw new IOException("no runs are saved in " + data.file());
      }
      new Versions(shell).requireSame(figures.origins(), data.file().toString());
      log.println(
          render || sizes.writesPage()
              ? "Wrote " + pages.write(figures)
              : "The runs are saved in " + data.file() + ". Use --render to write the page.");
      var problems = figures.problems();
      problems.forEach(log::println);
      return problems.isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
    } catch (IOException | SuiteException e) {
      log.println(
          "dev results: " + (e.getClass().getPackageName().contains("nio") ? e : e.getMessage()));
      return ExitCode.SOFTWARE;
    }
  }

  private void measure(RawData data, Shell shell, PrintWriter log)
      throws IOException, InterruptedException, SuiteException {
    String machine = SuiteSession.machine(MEMBERS);
    String commit = subjects.findKeelson(shell);
    boolean compares = sizes.steps().stream().anyMatch(step -> step.stores != Step.Stores.NONE);
    if (compares) {
      subjects.findOthers(shell, commit, log);
    }
    var origin = subjects.origin(commit, machine, invocation());
    var origins = new ArrayList<>(new Figures(data.runs()).origins());
    if (!sizes.steps().equals(List.of(Step.RETEST))) {
      origins.add(origin);
    }
    new Versions(shell).requireSame(origins, data.file().toString());
    var stopping = new AtomicBoolean();
    try (var workspace = Workspace.under(MEMBERS)) {
      Runtime.getRuntime()
          .addShutdownHook(new Thread(() -> stop(stopping, workspace, log), "stop-results"));
      var recorder = new Recorder(data, origin, log, stopping::get);
      var measuring = new Measuring(sizes, subjects, shell, workspace, recorder, log);
      measuring.check();
      log.printf(
          "Measuring commit %s on %s: %s%n",
          commit, machine, String.join(", ", subjects.stores().stream().map(Store::name).toList()));
      if (compares) {
        // Without their AOT caches, members take twice as long to start as installed ones.
        shell.output("./keelson prepare");
      }
      for (var step : sizes.steps()) {
        measuring.run(step);
      }
    }
  }

  private static void stop(AtomicBoolean stopping, Workspace workspace, PrintWriter log) {
    stopping.set(true);
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroy);
    try {
      workspace.close();
    } catch (SuiteException e) {
      log.println("dev results: " + e.getMessage());
    }
  }

  /** The command line without paths, which mean nothing on another machine. */
  private String invocation() {
    var words = new ArrayList<>(List.of("./dev results"));
    for (var option : spec.commandLine().getParseResult().matchedOptionsSet()) {
      String name = option.longestName();
      if (option.arity().max() == 0) {
        words.add(name);
      } else if (!PATH_OPTIONS.contains(name)) {
        words.add(name + "=" + Store.quoted(String.join(",", option.originalStringValues())));
      }
    }
    return String.join(" ", words);
  }
}
