package dev.keelson.examples.kubernetes;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** {@code ./keelson bench-control-plane}: a real control plane on Keelson and on etcd, by turns. */
public final class ControlPlaneBench {
  private static final String COMMAND = "keelson bench-control-plane";
  private static final int FAILED = 1;
  private static final int USAGE = 2;

  private static final String HELP =
      """
      usage: ./keelson bench-control-plane [--peer COMMAND] [--rounds N] [--nodes N] [--pods N]

      Starts an API server, controllers and a scheduler on three new members, deploys pods to
      pretended nodes, then kills, stops and pauses members. A client changes an object every 20 ms.
      Prints medians; a round takes a minute or two for each store.

        --peer COMMAND  what starts the other store, such as etcd 3.6 or later; its flags are added
        --rounds N      (5)
        --nodes N       (200)
        --pods N        (five for each node)
      """;

  /** What was asked for: the command of each store by its name, Keelson last. */
  record Options(Map<String, String> stores, int rounds, int nodes, int pods) {
    private static final List<String> NAMES = List.of("--peer", "--rounds", "--nodes", "--pods");

    /**
     * Reads a command line.
     *
     * @throws IllegalArgumentException with a line that names what is wrong
     */
    static Options of(List<String> arguments, Path root) {
      var given = new HashMap<String, String>();
      for (var words = arguments.iterator(); words.hasNext(); ) {
        String[] parts = words.next().split("=", 2);
        if (!NAMES.contains(parts[0])) {
          throw new IllegalArgumentException("unknown option " + parts[0] + "; --help lists them");
        }
        if (parts.length == 1 && !words.hasNext()) {
          throw new IllegalArgumentException(parts[0] + " needs a value");
        }
        given.put(parts[0], parts.length == 2 ? parts[1] : words.next());
      }
      var stores = new LinkedHashMap<String, String>();
      if (given.containsKey("--peer")) {
        stores.put("peer", given.get("--peer"));
      }
      stores.put("Keelson", "'" + launcher(root).replace("'", "'\\''") + "' server");
      int nodes = number(given, "--nodes", 200, 5_000);
      return new Options(
          stores,
          number(given, "--rounds", 5, 100),
          nodes,
          number(given, "--pods", 5 * nodes, 100 * nodes));
    }

    private static int number(Map<String, String> given, String name, int usual, int most) {
      String text = given.getOrDefault(name, Integer.toString(usual));
      if (!text.matches("[1-9][0-9]{0,8}") || Integer.parseInt(text) > most) {
        throw new IllegalArgumentException(
            "%s must be from 1 to %d, not %s".formatted(name, most, text));
      }
      return Integer.parseInt(text);
    }
  }

  private ControlPlaneBench() {}

  /** Exits with 1 if something could not be measured, with 2 for an invalid option. */
  public static void main(String[] arguments) throws Exception {
    if (List.of(arguments).contains("--help") || List.of(arguments).contains("-h")) {
      System.out.print(HELP);
      return;
    }
    var root = Path.of(System.getProperty("keelson.root", "."));
    Options options;
    try {
      options = Options.of(List.of(arguments), root);
    } catch (IllegalArgumentException e) {
      System.err.println(COMMAND + ": " + e.getMessage());
      System.exit(USAGE);
      return;
    }
    var programs =
        Programs.in(Programs.usualFolders(System.getenv().getOrDefault("PATH", ""), root));
    if (programs.isEmpty()) {
      System.err.println(COMMAND + ": " + Programs.hint(root));
      System.exit(FAILED);
    }
    // As members are installed: without their caches they take twice as long to start.
    var prepare = new ProcessBuilder(launcher(root), "prepare").inheritIO();
    if (prepare.start().waitFor() != 0) {
      System.exit(FAILED);
    }
    KubernetesExample.endWithSignals(Thread.currentThread(), COMMAND);
    System.out.print(table(measure(programs.orElseThrow(), options)));
  }

  private static String launcher(Path root) {
    return root.resolve("keelson").toAbsolutePath().toString();
  }

  /** The figures of each round, by store. */
  static Map<String, List<Map<String, Double>>> measure(Programs programs, Options options)
      throws Exception {
    var found = new LinkedHashMap<String, List<Map<String, Double>>>();
    var order = List.copyOf(options.stores().entrySet());
    for (int round = 1; round <= options.rounds(); round++) {
      for (var store : round % 2 == 1 ? order : order.reversed()) {
        var figures =
            ControlPlaneTrial.run(programs, store.getValue(), options.nodes(), options.pods());
        found.computeIfAbsent(store.getKey(), _ -> new ArrayList<>()).add(figures);
        System.err.printf(
            "round %d  %-8s %s%n",
            round,
            store.getKey(),
            figures.values().stream()
                .map(ControlPlaneBench::text)
                .collect(Collectors.joining("  ")));
      }
    }
    return found;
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
