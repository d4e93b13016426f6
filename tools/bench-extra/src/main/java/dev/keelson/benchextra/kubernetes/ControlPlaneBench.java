package dev.keelson.benchextra.kubernetes;

import dev.keelson.bench.suite.Members;
import dev.keelson.bench.suite.Store;
import dev.keelson.bench.suite.SuiteException;
import dev.keelson.bench.suite.Workspace;
import dev.keelson.examples.kubernetes.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Compares Keelson and etcd under a real control plane, in alternating rounds. */
@Command(
    name = "bench-control-plane",
    description = {
      "Start a Kubernetes API server, controller manager and scheduler on three new members, deploy"
          + " pods to simulated nodes, then kill, restart and pause members. A client updates an"
          + " object every 20 ms.",
      "Prints the medians. A round takes one or two minutes for each store."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false)
public final class ControlPlaneBench implements Callable<Integer> {
  private static final String COMMAND = "keelson bench-control-plane";

  private final Path root;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--peer",
      paramLabel = "COMMAND",
      description =
          "Shell command that starts a member of the other store, such as etcd 3.6 or later. Flags"
              + " are appended.")
  private @Nullable String peer;

  @Option(
      names = "--native",
      paramLabel = "PROGRAM",
      description = "Also measure this native Keelson program, as a further store.")
  private @Nullable Path nativeProgram;

  @Option(names = "--rounds", paramLabel = "N", description = "Number of rounds (default: 5).")
  private int rounds = 5;

  @Option(names = "--nodes", paramLabel = "N", description = "Simulated nodes (default: 200).")
  private int nodes = 200;

  @Option(names = "--pods", paramLabel = "N", description = "Pods (default: 5 for each node).")
  private @Nullable Integer pods;

  @Option(
      names = "--objects",
      paramLabel = "N",
      description =
          "Instead, measure how long an API server takes to start on a store with N objects, such"
              + " as 150000.")
  private @Nullable Integer objects;

  ControlPlaneBench(Path root) {
    this.root = root;
  }

  /** Exits with 1 if a measurement failed, and with 2 for an invalid option. */
  public static void main(String[] arguments) {
    var bench = new ControlPlaneBench(Path.of(System.getProperty("keelson.root", ".")));
    var commandLine =
        new CommandLine(bench)
            .setOverwrittenOptionsAllowed(true)
            .setExecutionExceptionHandler(
                (failure, _, _) -> {
                  System.err.println(COMMAND + ": " + failure.getMessage());
                  return ExitCode.SOFTWARE;
                });
    System.exit(commandLine.execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    within("--rounds", rounds, 1, 100);
    within("--nodes", nodes, 1, 5_000);
    within("--pods", pods(), 1, 100 * nodes);
    if (objects != null) {
      within("--objects", objects, 10, 2_000_000);
    }
    var programs =
        Programs.in(Programs.usualFolders(System.getenv().getOrDefault("PATH", ""), root))
            .orElseThrow(() -> new IOException(Programs.hint(root)));
    // Without their AOT caches, members take twice as long to start as installed ones.
    if (new ProcessBuilder(launcher(), "prepare").inheritIO().start().waitFor() != 0) {
      return ExitCode.SOFTWARE;
    }
    System.out.print(table(measure(programs)));
    return ExitCode.OK;
  }

  int pods() {
    return pods == null ? 5 * nodes : pods;
  }

  private void within(String option, int value, int min, int max) {
    if (value < min || value > max) {
      throw new ParameterException(
          spec.commandLine(),
          "%s must be from %d to %d, not %d".formatted(option, min, max, value));
    }
  }

  private String launcher() {
    return root.resolve("keelson").toAbsolutePath().toString();
  }

  /** Keelson is the last one. */
  List<Store> stores() {
    var stores = new ArrayList<Store>();
    if (peer != null) {
      stores.add(new Store("peer", peer));
    }
    if (nativeProgram != null) {
      stores.add(Store.nativeKeelson(nativeProgram));
    }
    stores.add(Store.keelson(Store.quoted(launcher()) + " server"));
    return stores;
  }

  /** The figures of each round, by store. */
  private Map<String, List<Map<String, Double>>> measure(Programs programs) throws Exception {
    var found = new LinkedHashMap<String, List<Map<String, Double>>>();
    try (var workspace = Workspace.under(Path.of("/var/tmp"))) {
      Runtime.getRuntime().addShutdownHook(new Thread(() -> close(workspace), "remove-members"));
      for (int round = 1; round <= rounds; round++) {
        for (var store : Store.order(stores(), round)) {
          workspace.clear();
          var members = Members.start(store, workspace, 3, "--watch-progress-notify-interval=5s");
          var figures =
              objects == null
                  ? ControlPlaneTrial.run(programs, members, nodes, pods())
                  : ApiServerStart.run(programs, members, objects);
          found.computeIfAbsent(store.name(), _ -> new ArrayList<>()).add(figures);
          var texts = figures.values().stream().map(ControlPlaneBench::text).toList();
          System.err.printf("round %d  %-14s %s%n", round, store.name(), String.join("  ", texts));
        }
      }
    }
    return found;
  }

  private static void close(Workspace workspace) {
    try {
      workspace.close();
    } catch (SuiteException e) {
      System.err.println(COMMAND + ": " + e.getMessage());
    }
  }

  /** The medians in Markdown, with a column for each store. */
  static String table(Map<String, List<Map<String, Double>>> found) {
    var table = new StringBuilder("| | " + String.join(" | ", found.keySet()) + " |\n");
    table.append("|---".repeat(found.size() + 1)).append("|\n");
    for (String title : found.values().iterator().next().getFirst().keySet()) {
      table.append("| ").append(title);
      for (var rounds : found.values()) {
        double[] sorted =
            rounds.stream()
                .mapToDouble(one -> one.getOrDefault(title, Double.NaN))
                .sorted()
                .toArray();
        double median = (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
        table.append(" | ").append(text(median));
      }
      table.append(" |\n");
    }
    return table.toString();
  }

  private static String text(double figure) {
    return String.format(Locale.ROOT, figure < 100 ? "%.1f" : "%,.0f", figure);
  }
}
