package dev.keelson.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code keelson bench put|get|range|mixed|txn|lease-grant|lease-keepalive|watch|kubernetes}: puts
 * load on any etcd v3 endpoint and reports rate, latency and cost. Exits with 0 if operations
 * succeeded, 1 if the load could not run or nothing succeeded, 2 for an invalid option.
 */
@Command(
    name = "bench",
    description = "Benchmark an etcd v3 cluster and report throughput, latency and CPU time.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel =
        "(put | get | range | mixed | txn | lease-grant | lease-keepalive | watch | kubernetes |"
            + " suite)")
public final class BenchCommand implements Runnable {
  /** What becomes of a load whose options are valid. */
  @FunctionalInterface
  interface Use {
    /** Returns the exit code. */
    int of(LoadPlan plan, LoadOptions options) throws BenchException;
  }

  private final Use use;

  @Spec private CommandSpec spec = CommandSpec.create();

  /** Runs the load, and prints what it has found. */
  public BenchCommand() {
    this(BenchCommand::report);
  }

  BenchCommand(Use use) {
    this.use = use;
  }

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(),
        "Missing load: specify put, get, range, mixed, txn, lease-grant, lease-keepalive, watch or"
            + " kubernetes, or suite to run a set of loads.");
  }

  @Command(
      name = "put",
      description = "Write random keys.",
      mixinStandardHelpOptions = true,
      sortOptions = false)
  int put(
      @Mixin LoadOptions options,
      @Option(
              names = "--watchers",
              paramLabel = "N",
              defaultValue = "0",
              description =
                  "Idle watchers to keep open during the load (default:" + " ${DEFAULT-VALUE}).")
          int watchers,
      @Option(
              names = "--streams",
              paramLabel = "N",
              defaultValue = "1",
              description = "Streams that the watchers share (default: ${DEFAULT-VALUE}).")
          int streams,
      @Option(
              names = "--expiring-leases",
              paramLabel = "N",
              defaultValue = "0",
              description =
                  "Leases, each with one key, that expire around the start of the measurement"
                      + " (default: ${DEFAULT-VALUE}).")
          int expiringLeases) {
    return load(
        options, WorkloadKind.PUT, 0, new LoadOptions.Beside(watchers, streams, expiringLeases));
  }

  @Command(
      name = "get",
      description = "Read single random keys, linearizable unless --serializable.",
      mixinStandardHelpOptions = true,
      sortOptions = false)
  int get(@Mixin LoadOptions options) {
    return load(options, WorkloadKind.GET, 1);
  }

  @Command(
      name = "range",
      description = "Read all --keys keys in one range request.",
      mixinStandardHelpOptions = true,
      sortOptions = false)
  int range(
      @Mixin LoadOptions options,
      @Option(names = "--range-stream", description = "Use RangeStream (etcd 3.7 or later).")
          boolean stream) {
    return load(options, stream ? WorkloadKind.RANGE_STREAM : WorkloadKind.RANGE, 1);
  }

  @Command(
      name = "mixed",
      description = "Read and write random keys.",
      mixinStandardHelpOptions = true,
      sortOptions = false)
  int mixed(
      @Mixin LoadOptions options,
      @Option(
              names = "--read-ratio",
              paramLabel = "0..1",
              defaultValue = "0.8",
              description = "Fraction of reads (default: ${DEFAULT-VALUE}).")
          double readRatio) {
    return load(options, WorkloadKind.MIXED, readRatio);
  }

  @Command(
      name = "txn",
      description = "Compare-and-swap random keys by their modification revision.",
      mixinStandardHelpOptions = true,
      sortOptions = false)
  int txn(@Mixin LoadOptions options) {
    return load(options, WorkloadKind.TXN, 0);
  }

  @Command(
      name = "lease-grant",
      description = "Grant leases with a TTL of ten minutes.",
      mixinStandardHelpOptions = true,
      sortOptions = false)
  int leaseGrant(@Mixin LoadOptions options) {
    return load(options, WorkloadKind.LEASE_GRANT, 0);
  }

  @Command(
      name = "lease-keepalive",
      description = "Send keepalives for random leases; --keys sets the number of leases.",
      mixinStandardHelpOptions = true,
      sortOptions = false)
  int leaseKeepAlive(@Mixin LoadOptions options) {
    return load(options, WorkloadKind.LEASE_KEEPALIVE, 0);
  }

  @Command(
      name = "watch",
      description =
          "Write one key that has many watchers, and measure the event rate and the time from each"
              + " put to its events. Without --rate, the puts can outpace the delivery of events.",
      mixinStandardHelpOptions = true,
      sortOptions = false)
  int watch(
      @Mixin LoadOptions options,
      @Option(
              names = "--watchers",
              paramLabel = "N",
              defaultValue = "1000",
              description = "Watchers of the key (default: ${DEFAULT-VALUE}).")
          int watchers,
      @Option(
              names = "--streams",
              paramLabel = "N",
              defaultValue = "20",
              description =
                  "Streams that the watchers share, spread over the connections (default:"
                      + " ${DEFAULT-VALUE}).")
          int streams) {
    return load(options, WorkloadKind.WATCH, 0, new LoadOptions.Beside(watchers, streams, 0));
  }

  @Command(
      name = "kubernetes",
      description =
          "Simulate the API servers of a Kubernetes cluster with --nodes nodes: list and watch all"
              + " objects, then renew leases, update statuses, replace pods and write events."
              + " --keys and the size options are ignored.",
      mixinStandardHelpOptions = true,
      sortOptions = false)
  int kubernetes(
      @Mixin LoadOptions options,
      @Option(
              names = "--nodes",
              paramLabel = "N",
              defaultValue = "1000",
              description = "Nodes, with 5 pods each (default: ${DEFAULT-VALUE}).")
          int nodes,
      @Option(
              names = "--api-servers",
              paramLabel = "N",
              defaultValue = "2",
              description =
                  "API servers: each lists and watches 68 types (default: ${DEFAULT-VALUE}).")
          int apiServers) {
    return load(options, () -> options.kubernetes(nodes, apiServers));
  }

  private int load(LoadOptions options, WorkloadKind kind, double readRatio) {
    return load(options, kind, readRatio, LoadOptions.Beside.NOTHING);
  }

  private int load(
      LoadOptions options, WorkloadKind kind, double readRatio, LoadOptions.Beside beside) {
    return load(options, () -> options.plan(kind, readRatio, beside));
  }

  private int load(LoadOptions options, Supplier<LoadPlan> planned) {
    var commandLine = options.command();
    LoadPlan plan;
    try {
      plan = planned.get();
    } catch (IllegalArgumentException e) {
      throw new ParameterException(commandLine, e.getMessage(), e);
    }
    try {
      return use.of(plan, options);
    } catch (BenchException e) {
      var err = commandLine.getErr();
      err.println("keelson bench: " + e.getMessage());
      err.flush();
      return ExitCode.SOFTWARE;
    }
  }

  private static int report(LoadPlan plan, LoadOptions options) throws BenchException {
    var out = options.command().getOut();
    var err = options.command().getErr();
    LoadReport report =
        LoadRun.run(
            plan,
            line -> {
              err.println(line);
              err.flush();
            });
    out.print(ReportTable.of(report));
    String json = ReportJson.of(report);
    if (options.jsonFile().isPresent()) {
      append(options.jsonFile().get(), json);
    } else {
      out.println(json);
    }
    out.flush();
    return report.all().count() > 0 ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  private static void append(Path file, String json) throws BenchException {
    try {
      Files.writeString(
          file,
          json + "\n",
          StandardCharsets.UTF_8,
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new BenchException("cannot append the report to " + file + ": " + e);
    }
  }
}
