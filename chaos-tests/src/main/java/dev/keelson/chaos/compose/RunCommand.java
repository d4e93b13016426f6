package dev.keelson.chaos.compose;

import dev.keelson.chaos.Names;
import dev.keelson.chaos.report.ReportDirectory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/**
 * {@code deploy/compose-chaos run}. That script runs the user's command on the host: it starts the
 * command when this class prints {@code ready}, and writes the exit code to the standard input. If
 * the script dies, the input ends, and the faults are healed too.
 */
@Command(
    name = "run",
    customSynopsis = "compose-chaos run [OPTIONS] -- COMMAND...",
    description = {
      "Inject random faults while your command runs.",
      "Afterwards, heal all faults, write a report, and exit with the command's exit code."
    })
final class RunCommand implements Callable<Integer> {
  /** The values of {@code --faults}. */
  static final class FaultNames extends Names<ScheduledFault> {
    FaultNames() {
      super("fault", List.of(ScheduledFault.values()), ScheduledFault::word);
    }
  }

  @ParentCommand private @Nullable ComposeChaos parent;

  @Option(
      names = "--seed",
      paramLabel = "NUMBER",
      description = "the same seed and options give the same faults (default: random)")
  private long seed = new Random().nextInt(1_000_000);

  @Option(
      names = "--services",
      paramLabel = "SERVICE",
      split = ",",
      description = "your services that also get faults (default: none)")
  private List<String> services = List.of();

  @Option(
      names = "--faults",
      paramLabel = "FAULT",
      split = ",",
      converter = FaultNames.class,
      completionCandidates = FaultNames.class,
      description = "faults to choose from (default: all): ${COMPLETION-CANDIDATES}")
  private List<ScheduledFault> kinds = List.of();

  @Option(
      names = "--hold",
      paramLabel = "DURATION",
      description = "minimum duration of a fault; exceed your lease TTL (default: 10s)")
  private Duration hold = Duration.ofSeconds(10);

  @Option(
      names = "--report",
      paramLabel = "DIRECTORY",
      description = "directory for the report (default: ${DEFAULT-VALUE})")
  private String report = "chaos-report";

  @Override
  public Integer call() throws IOException {
    ComposeChaos tool = Objects.requireNonNull(parent);
    ActiveFaults faults = tool.faults();
    if (faults.isAnyActive()) {
      throw new IllegalArgumentException(
          "faults are active, or another run is in progress; see status, and run heal first");
    }
    var plan = plan(faults.project());
    try (var holder = new Holder(faults)) {
      var exitCode = new CompletableFuture<String>();
      Thread.ofPlatform()
          .name("exit-code")
          .daemon()
          .start(
              () -> {
                exitCode.complete(readExitCode());
                holder.stop();
              });
      var run = new ScheduledRun(faults, holder, tool::log);
      tool.log("seed " + seed);
      tool.print("ready " + report);
      try {
        run.run(plan);
      } finally {
        faults.heal(_ -> true).forEach(one -> tool.log("healed: " + one.fault().text()));
      }
      new ReportDirectory(Path.of("/report"))
          .add(
              "compose-" + seed,
              "compose",
              run.history(),
              run.verdict(exitCode.getNow("")),
              Map.of());
    }
    return 0;
  }

  /** Fails before the user's command starts, if the options do not fit the project. */
  private ScheduledRun.Plan plan(Project project) {
    for (String service : services) {
      if (project.require(service).stream().anyMatch(Container::isMember)) {
        throw new IllegalArgumentException(
            service + " is a member; --services takes your own services");
      }
    }
    boolean hasPeers = project.members().size() > 1;
    List<ScheduledFault> possible =
        Stream.of(ScheduledFault.values())
            .filter(
                kind -> kind.needsService() ? !services.isEmpty() : hasPeers || !kind.needsPeers())
            .toList();
    for (ScheduledFault kind : kinds) {
      if (!possible.contains(kind)) {
        throw new IllegalArgumentException(
            kind.word() + " needs " + (kind.needsService() ? "--services" : "several members"));
      }
    }
    var _ = project.leader();
    return new ScheduledRun.Plan(seed, kinds.isEmpty() ? possible : kinds, services, hold);
  }

  private static String readExitCode() {
    try (var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      return Objects.requireNonNullElse(input.readLine(), "");
    } catch (IOException e) {
      return "";
    }
  }
}
