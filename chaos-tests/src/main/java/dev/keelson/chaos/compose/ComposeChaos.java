package dev.keelson.chaos.compose;

import dev.keelson.chaos.Names;
import dev.keelson.chaos.compose.ActiveFaults.Active;
import dev.keelson.chaos.harness.NetworkNamespace.Limit;
import dev.keelson.server.config.GoDuration;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** The commands of {@code deploy/compose-chaos}, which runs this class in a container. */
@Command(
    name = "compose-chaos",
    description = "Inject faults into a running Docker Compose project with a Keelson cluster.",
    subcommands = RunCommand.class,
    footer = {
      "",
      "TARGETS is a comma-separated list of Compose services, containers and roles:",
      "  leader    the member that is the leader now",
      "  follower  another member",
      "  members   all members that the command does not name otherwise",
      "",
      "Examples:",
      "  compose-chaos isolate leader --for=30s",
      "  compose-chaos split leader,worker-a members,worker-b",
      "  compose-chaos run --seed=7 --services=worker-a,worker-b -- ./test.sh"
    })
public final class ComposeChaos {
  private static final String TARGETS = "TARGETS";
  private static final String ABOUT_TARGETS =
      "comma-separated services, containers, or the roles leader, follower and members";
  private static final Pattern RATE = Pattern.compile("(\\d{1,7}) ?(|B|KiB|MiB)(/s)?");

  /** The option of all faults. */
  static final class Timed {
    @Option(
        names = "--for",
        paramLabel = "DURATION",
        description = "wait this long, such as 30s, and then heal the fault (default: keep it)")
    private @Nullable Duration duration;
  }

  @Option(
      names = {"-p", "--project-name"},
      paramLabel = "NAME",
      scope = ScopeType.INHERIT,
      description = "Compose project (default: COMPOSE_PROJECT_NAME, or this directory's project)")
  private String projectName = System.getenv().getOrDefault("COMPOSE_PROJECT_NAME", "");

  @SuppressWarnings("UnusedVariable") // read by picocli
  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      scope = ScopeType.INHERIT,
      description = "show this help")
  private boolean help;

  private final Path state;
  private final PrintWriter out;
  private final PrintWriter err;

  private ComposeChaos(Path state, PrintWriter out, PrintWriter err) {
    this.state = state;
    this.out = out;
    this.err = err;
  }

  /** Ends the process with the command's result. */
  @SuppressWarnings("SystemOut") // a command line program prints to its user
  public static void main(String[] arguments) {
    var out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
    var err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    System.exit(execute(Path.of("/state"), out, err, arguments));
  }

  /**
   * Runs a command.
   *
   * @param state the directory in which the active faults are recorded
   */
  static int execute(Path state, PrintWriter out, PrintWriter err, String... arguments) {
    var tool = new ComposeChaos(state, out, err);
    return new CommandLine(tool)
        .setOut(out)
        .setErr(err)
        .setExpandAtFiles(false)
        .registerConverter(Duration.class, ComposeChaos::duration)
        .setParameterExceptionHandler((e, _) -> tool.refuse(e))
        .setExecutionExceptionHandler(
            (e, _, _) -> {
              tool.log(String.valueOf(e.getMessage()));
              return e instanceof IllegalArgumentException ? ExitCode.USAGE : ExitCode.SOFTWARE;
            })
        .execute(arguments);
  }

  private int refuse(ParameterException e) {
    CommandLine command = e.getCommandLine();
    if (e instanceof UnmatchedArgumentException unmatched
        && !unmatched.isUnknownOption()
        && command.getParent() == null) {
      log(
          Names.unknown(
              "command",
              unmatched.getUnmatched().getFirst(),
              command.getHelp().subcommands().keySet()));
    } else {
      log(String.valueOf(e.getMessage()));
      UnmatchedArgumentException.printSuggestions(e, err);
    }
    err.println("See " + command.getCommandSpec().qualifiedName() + " --help.");
    return ExitCode.USAGE;
  }

  private static Duration duration(String text) {
    long nanos = GoDuration.parse(text).orElse(-1);
    if (nanos < 0) {
      throw new TypeConversionException("'" + text + "' is not a duration, such as 30s or 150ms");
    }
    return Duration.ofNanos(nanos);
  }

  @Command(
      description = {
        "Cut members or your containers off from the other members.",
        "Their other connections keep working."
      })
  void isolate(
      @Parameters(paramLabel = TARGETS, description = ABOUT_TARGETS) String targets,
      @Mixin Timed timed) {
    inject(
        List.of(targets),
        timed,
        (project, groups) -> Injection.isolate(project, groups.getFirst()));
  }

  @Command(description = "Drop all traffic of the targets, as if their cables were pulled.")
  void disconnect(
      @Parameters(paramLabel = TARGETS, description = ABOUT_TARGETS) String targets,
      @Mixin Timed timed) {
    inject(
        List.of(targets),
        timed,
        (project, groups) -> Injection.disconnect(project, groups.getFirst()));
  }

  @Command(
      description = {
        "Partition two or more groups from each other.",
        "Containers in no group still reach all groups."
      })
  void split(
      @Parameters(paramLabel = TARGETS, arity = "2..*", description = ABOUT_TARGETS)
          List<String> groups,
      @Mixin Timed timed) {
    inject(groups, timed, Injection::split);
  }

  @Command(description = "Drop the packets in one direction.")
  void cut(
      @Parameters(paramLabel = "FROM", description = ABOUT_TARGETS) String from,
      @Parameters(paramLabel = "TO", description = "the receivers, in the same form") String to,
      @Mixin Timed timed) {
    inject(
        List.of(from, to),
        timed,
        (project, groups) -> Injection.cut(project, groups.getFirst(), groups.getLast()));
  }

  @Command(description = "Slow the links between two or more groups, in both directions.")
  void slow(
      @Parameters(paramLabel = TARGETS, arity = "2..*", description = ABOUT_TARGETS)
          List<String> targets,
      @Option(
              names = "--rate",
              paramLabel = "BYTES",
              description =
                  "bytes per second, such as 500 or 1MiB (default without --delay: 32KiB)")
          @Nullable String rate,
      @Option(
              names = "--delay",
              paramLabel = "DURATION",
              defaultValue = "0s",
              description = "added latency in each direction; needs the kernel's netem")
          Duration delay,
      @Mixin Timed timed) {
    long bytes =
        rate == null && delay.toMillis() > 0
            ? Injection.UNLIMITED
            : bytes(Objects.requireNonNullElse(rate, "32KiB"));
    var limit = new Limit(bytes, delay.toMillis());
    inject(targets, timed, (project, groups) -> Injection.slow(project, groups, limit));
  }

  private static long bytes(String rate) {
    var parts = RATE.matcher(rate);
    if (!parts.matches() || Long.parseLong(parts.group(1)) == 0) {
      throw new IllegalArgumentException(
          "--rate must be a positive number of bytes per second, such as 500, 32KiB or 1MiB");
    }
    String unit = parts.group(2);
    return Long.parseLong(parts.group(1))
        << (unit.equals("MiB") ? 20 : unit.equals("KiB") ? 10 : 0);
  }

  @Command(description = "Freeze the targets' processes, as in a long GC pause.")
  void pause(
      @Parameters(paramLabel = TARGETS, description = ABOUT_TARGETS) String targets,
      @Mixin Timed timed) {
    inject(
        List.of(targets), timed, (project, groups) -> Injection.pause(project, groups.getFirst()));
  }

  @Command(description = "Kill the targets with SIGKILL. Healing starts them again.")
  void kill(
      @Parameters(paramLabel = TARGETS, description = ABOUT_TARGETS) String targets,
      @Mixin Timed timed) {
    inject(
        List.of(targets), timed, (project, groups) -> Injection.kill(project, groups.getFirst()));
  }

  private void inject(
      List<String> targets,
      Timed timed,
      BiFunction<Project, List<List<Container>>, Injection> kind) {
    ActiveFaults faults = faults();
    Project project = faults.project();
    Injection fault = kind.apply(project, project.resolve(targets));
    try (var holder = new Holder(faults)) {
      Active active = faults.inject(fault);
      print("injected " + describe(active));
      if (timed.duration != null) {
        holder
            .holdAndHeal(List.of(active), timed.duration)
            .forEach(one -> print("healed " + describe(one)));
      }
    }
  }

  @Command(description = "Show the leader and the active faults, and check their effect.")
  void status() {
    ActiveFaults faults = faults();
    List<Active> active = faults.refresh();
    Project project = faults.project();
    print(
        "project "
            + project.name()
            + ", "
            + project
                .currentLeader()
                .map(one -> "leader " + project.nameOf(one))
                .orElse("no leader"));
    for (Active one : active) {
      print(
          describe(one)
              + faults
                  .lackOfEffect(one.fault())
                  .map(why -> " (no effect: " + why + ")")
                  .orElse(""));
    }
    if (active.isEmpty()) {
      print("no active faults");
    }
  }

  @Command(description = "Heal all faults, or those with the given numbers.")
  void heal(
      @Parameters(paramLabel = "NUMBER", arity = "0..*", description = "as shown by status")
          @Nullable List<Integer> numbers) {
    List<Active> healed = faults().heal(one -> numbers == null || numbers.contains(one.number()));
    healed.forEach(one -> print("healed " + describe(one)));
    if (numbers == null && healed.isEmpty()) {
      print("no active faults");
    }
    for (int number : Objects.requireNonNullElse(numbers, List.<Integer>of())) {
      if (healed.stream().noneMatch(one -> one.number() == number)) {
        throw new IllegalArgumentException("fault " + number + " is not active; see status");
      }
    }
  }

  /** The script leaves this running in the background after a network fault without an end. */
  @Command(hidden = true)
  void keep() throws IOException {
    ActiveFaults faults = faults();
    try (var holder = new Holder(faults)) {
      faults.whileActive(() -> holder.hold(Duration.ofSeconds(2)));
    }
  }

  private static String describe(Active active) {
    return "fault " + active.number() + ": " + active.fault().text();
  }

  ActiveFaults faults() {
    // Compose records the directory with or without its symbolic links, depending on its version.
    List<String> directories =
        System.getenv().getOrDefault("HOST_DIRECTORIES", "").lines().toList();
    return new ActiveFaults(state, Project.find(projectName, directories).name());
  }

  void print(String line) {
    out.println(line);
  }

  void log(String message) {
    err.println("compose-chaos: " + message);
  }
}
