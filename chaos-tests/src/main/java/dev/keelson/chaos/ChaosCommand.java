package dev.keelson.chaos;

import dev.keelson.chaos.harness.ChaosRun;
import dev.keelson.chaos.harness.ComposeEnvironment;
import dev.keelson.chaos.harness.Environment;
import dev.keelson.chaos.harness.ProcessEnvironment;
import dev.keelson.chaos.harness.Scenario;
import dev.keelson.chaos.nemesis.FaultKind;
import dev.keelson.chaos.report.ReportDirectory;
import dev.keelson.chaos.simulated.SimulatedEnvironment;
import dev.keelson.member.testing.Program;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ./dev chaos}: injects faults into clusters under load and checks the recorded history. */
@Command(
    name = "chaos",
    mixinStandardHelpOptions = true,
    description = "Inject faults into a cluster under load and check the clients' history.")
final class ChaosCommand implements Callable<Integer> {
  private static final Duration QUIET = Duration.ofSeconds(5);
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Duration LONGEST = Duration.ofMinutes(2);
  private static final int CONVICTED = 1;

  /** The source tree, passed by the launcher. */
  private static final Path ROOT = Path.of(System.getProperty("keelson.root", "."));

  /** The program that the members run. */
  enum Product {
    KEELSON,
    ETCD
  }

  /** Where the members run. */
  enum Place {
    PROCESSES,
    COMPOSE,
    SIMULATION
  }

  /** The faults, by their names in histories and reports. */
  static final class FaultNames extends Names<FaultKind> {
    FaultNames() {
      super("fault", List.of(FaultKind.values()), FaultKind::word);
    }
  }

  /** The values of {@code --scenario}. */
  static final class ScenarioNames extends Names<String> {
    ScenarioNames() {
      super(
          "scenario",
          Stream.concat(Stream.of("all"), Scenario.all().stream().map(Scenario::name)).toList(),
          name -> name);
    }
  }

  @Option(
      names = "--env",
      description = "where members run: processes (default), compose or simulation")
  private Place env = Place.PROCESSES;

  @Option(
      names = "--scenario",
      converter = ScenarioNames.class,
      completionCandidates = ScenarioNames.class,
      description = "scenario to run (default: all): ${COMPLETION-CANDIDATES}")
  private String scenario = "all";

  @Option(
      names = "--faults",
      split = ",",
      converter = FaultNames.class,
      completionCandidates = FaultNames.class,
      description =
          "comma-separated faults to inject (default: those of the scenario): "
              + "${COMPLETION-CANDIDATES}")
  private List<FaultKind> faults = List.of();

  @Option(
      names = "--minutes",
      description = "total minutes of faults over all runs (default: ${DEFAULT-VALUE})")
  private double minutes = 7;

  @Option(
      names = "--seed",
      description = "first seed; each round of scenarios uses the next (default: ${DEFAULT-VALUE})")
  private long seed = 1;

  @Option(
      names = "--report",
      description = "directory for reports, histories and logs (default: ${DEFAULT-VALUE})")
  private Path report = Path.of("chaos-report");

  @Option(
      names = "--program",
      split = ",",
      description = "keelson (default), etcd, or keelson,etcd to run both with the same seeds")
  private List<Product> programs = List.of(Product.KEELSON);

  private final PrintStream out;

  /** Called by picocli. */
  @SuppressWarnings("SystemOut") // a command line program prints to its user
  ChaosCommand() {
    this.out = System.out;
  }

  @Override
  public Integer call() throws IOException {
    List<Scenario> chosen =
        Scenario.all().stream()
            .filter(one -> scenario.equals("all") ? fits(one) : one.name().equals(scenario))
            .map(one -> faults.isEmpty() ? one : one.under(faults))
            .toList();
    if (!chosen.stream().allMatch(this::fits)) {
      out.println(
          env == Place.COMPOSE
              ? "--env compose supports only scenarios with three members"
              : "--env simulation does not support the scenario " + scenario);
      return CommandLine.ExitCode.USAGE;
    }
    if (env != Place.PROCESSES && programs.contains(Product.ETCD)) {
      out.println("--program etcd requires --env processes");
      return CommandLine.ExitCode.USAGE;
    }
    var directory = new ReportDirectory(report);
    var each = Duration.ofMillis((long) (minutes * 60_000 / chosen.size() / programs.size()));
    // Many short runs find more than a long one, by other seeds and fresh clusters.
    long rounds = Math.max(1, Math.ceilDiv(each.toMillis(), LONGEST.toMillis()));
    boolean passed = true;
    for (long round = 0; round < rounds; round++) {
      for (Scenario one : chosen) {
        for (Product program : programs) {
          passed &= run(program, one, seed + round, each.dividedBy(rounds), directory);
        }
      }
    }
    out.println(directory.totals());
    out.println("report written to " + report.resolve("index.html"));
    return passed ? CommandLine.ExitCode.OK : CONVICTED;
  }

  private static String word(Enum<?> option) {
    return option.name().toLowerCase(Locale.ROOT);
  }

  private boolean fits(Scenario one) {
    return switch (env) {
      case PROCESSES -> true;
      case COMPOSE -> one.members() == ComposeEnvironment.MEMBERS;
      case SIMULATION -> !one.workload().needsNetwork();
    };
  }

  private boolean run(
      Product program, Scenario one, long seed, Duration faults, ReportDirectory directory)
      throws IOException {
    String what = env == Place.PROCESSES ? word(program) : word(env);
    String name = "%s-%s-%d".formatted(what, one.name(), seed);
    Path place = directory.directoryOf(name);
    Path data = Files.createTempDirectory("keelson-chaos");
    try (Environment environment = environment(program, one, seed, data)) {
      var plan = new ChaosRun.Plan(seed, faults, QUIET, PATIENCE);
      var run = new ChaosRun(one, plan, environment, status -> tell(one.name(), status));
      try {
        var result = run.run(place.resolve("history"));
        directory.add(name, what, result.history(), result.verdict(), result.leftOut());
        out.printf("\r\033[K%s: %s%n", name, result.verdict());
        return result.verdict().passed();
      } finally {
        // Also, and above all, if the run came to no verdict.
        keepLogs(environment, place);
      }
    } finally {
      delete(data);
    }
  }

  private static void keepLogs(Environment environment, Path place) throws IOException {
    for (int member = 0; member < environment.size(); member++) {
      Path log = environment.log(member);
      if (Files.exists(log)) {
        Files.copy(log, place.resolve(log.getFileName()));
      }
    }
  }

  /** The members' data of many runs would fill the disk; the report has all that is needed. */
  private static void delete(Path data) throws IOException {
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  private Environment environment(Product program, Scenario one, long seed, Path data)
      throws IOException {
    return switch (env) {
      case PROCESSES -> ProcessEnvironment.of(members(program), one, data);
      case COMPOSE -> ComposeEnvironment.of(ROOT, one, data);
      case SIMULATION -> SimulatedEnvironment.of(one, seed, data);
    };
  }

  private static Program members(Product program) throws IOException {
    return switch (program) {
      case KEELSON -> Program.Keelson.plain();
      case ETCD -> Program.Etcd.debian();
    };
  }

  private void tell(String name, String status) {
    out.printf("\r\033[K%s: %s", name, status);
    out.flush();
  }
}
