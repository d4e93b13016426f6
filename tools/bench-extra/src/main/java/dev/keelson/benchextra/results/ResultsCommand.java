package dev.keelson.benchextra.results;

import dev.keelson.bench.SuiteGenerator;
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

/** Exits with 1 if a run failed, and 2 for an invalid option. */
@Command(
    name = "./dev results",
    description = {
      "Measure Keelson and etcd, and write docs/results.md and the README's figures.",
      "Every run is saved when it ends. Repeat the command to resume, or to retry failed runs."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false)
public final class ResultsCommand implements Callable<Integer> {
  private static final Path MEMBERS = Path.of("/var/tmp");
  private static final String STALL_TOOL = ".keelson/stall";

  private final Path root;

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private Subjects subjects = new Subjects();

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "STEP",
      description = "Measure only these steps: ${COMPLETION-CANDIDATES}.")
  private List<Step> steps = List.of(Step.values());

  @Option(names = "--rounds", paramLabel = "N", description = "Rounds (default and minimum: 3).")
  private int rounds = Figures.MIN_ROUNDS;

  @Option(
      names = "--smoke",
      description = "Check the setup with one small round, saved in smoke.jsonl; write no page.")
  private boolean smoke;

  @Option(names = "--render", description = "Write the page from the saved runs; measure nothing.")
  private boolean render;

  @Option(
      names = "--data",
      paramLabel = "FILE",
      description = "The saved runs (default: .keelson/results/runs.jsonl).")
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
    if (rounds < Figures.MIN_ROUNDS) {
      throw new ParameterException(
          spec.commandLine(), "--rounds must be at least " + Figures.MIN_ROUNDS);
    }
    var log = spec.commandLine().getErr();
    Path saved = root.resolve(".keelson/results", smoke ? "smoke.jsonl" : "runs.jsonl");
    var data = new RawData(file.orElse(saved).toAbsolutePath());
    var shell = new Shell(root);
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
      if (!smoke) {
        log.println("Wrote " + pages.write(figures));
      }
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
    Oracles.requirePrograms(shell, steps);
    var origin = subjects.find(shell, SuiteSession.machine(MEMBERS), log);
    var origins = new ArrayList<>(new Figures(data.runs()).origins());
    origins.add(origin);
    new Versions(shell).requireSame(origins, data.file().toString());
    var stopping = new AtomicBoolean();
    try (var workspace = Workspace.under(MEMBERS)) {
      Runtime.getRuntime()
          .addShutdownHook(new Thread(() -> stop(stopping, workspace, log), "stop-results"));
      var recorder = new Recorder(data, origin, log, stopping::get);
      for (var step : steps) {
        recorder.requireSizes(step, step.command(smoke));
      }
      if (steps.contains(Step.STALLS)) {
        shell.output(
            "CGO_ENABLED=0 go build -C tools/bench/src/main/go/stall -o \"$PWD\"/" + STALL_TOOL);
      }
      // Without their AOT caches, members take twice as long to start as installed ones.
      shell.output("./keelson prepare");
      log.printf(
          "Measuring commit %s and etcd %s on %s%n",
          origin.commit(), origin.etcd(), origin.machine());
      var suite = new SuiteSession(new SuiteGenerator(), workspace, log);
      for (int round = 1; round <= (smoke ? 1 : rounds); round++) {
        for (var step : steps) {
          measure(step, round, suite, recorder);
        }
      }
    }
  }

  private void measure(Step step, int round, SuiteSession suite, Recorder recorder)
      throws IOException {
    String[] tools = {
      "--etcdctl=" + subjects.etcd("etcdctl"),
      "--etcdutl=" + subjects.etcd("etcdutl"),
      "--stall-tool=" + root.resolve(STALL_TOOL)
    };
    var oracles = subjects.oracles(new Shell(root));
    var stores = subjects.stores().stream().filter(store -> step.stores().contains(store.name()));
    for (var store : Store.order(stores.toList(), round)) {
      Recorder.Work work =
          step.isOracle()
              ? found -> oracles.measure(step, smoke, round, store.name(), found)
              : found ->
                  found
                      .notes()
                      .addAll(suite.run(step.request(smoke, tools), store, round, found::add));
      recorder.record(step, round, store.name(), step.command(smoke), work);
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
}
