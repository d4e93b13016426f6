package dev.keelson.server.observability.metrics;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Generates the tables of docs/reference/metrics.md from what a running member exports. */
public final class MetricsPage {
  private static final Path ROOT = Path.of(System.getProperty("keelson.root"));
  private static final Path PAGE = ROOT.resolve("docs/reference/metrics.md");
  private static final Path SOURCES =
      ROOT.resolve("server/src/main/java/dev/keelson/server/observability/metrics");
  private static final String BEGIN =
      "<!-- metrics: written by MetricsScenarioTest, run it with -Dkeelson.rewrite=true -->\n";
  private static final Pattern HEADER =
      Pattern.compile("(?m)^# HELP (\\S+) (.*)\n# TYPE \\1 (\\w+)$");

  /** A metric name followed by its description. */
  private static final Pattern REGISTRATION =
      Pattern.compile("\"([a-z]+[._][a-z._]+)\",\\s*\"[A-Z0-9]");

  /** A metric belongs to the first group with a keyword that its name contains. */
  private static final List<Group> GROUPS =
      List.of(
          new Group("Backups", "_backup_"),
          new Group("Audit log", "_audit_"),
          new Group("Certificates", "_certificate_"),
          new Group("Leases", "_lease"),
          new Group("Watches", "_watch|_events_"),
          new Group("Clients", "grpc_|_client_"),
          new Group("Peers", "_network_|_peer_"),
          new Group("Write path", "_proposals_|_apply_|_batch_|_queue_"),
          new Group("Storage", "_mvcc_|_disk_|_store_|_rocksdb_|_cache_|_scrub_|_quota_|_usage_"),
          new Group("Process and JVM", "^(process|os|jvm)_|_memory_|_processor_|_clock_"),
          new Group("Member and cluster", ""));

  private record Group(String title, String keywords) {
    boolean includes(Metric metric) {
      return Pattern.compile(keywords).matcher(metric.name).find();
    }
  }

  private record Metric(String name, String type, Set<String> labels, String help) {}

  private MetricsPage() {}

  /**
   * Returns the generated part of the page.
   *
   * @param port client port of a member that exports every optional metric
   * @param labels returns the label names of a metric
   * @param etcd etcd's metrics, each with the reason why Keelson lacks it, or an empty string
   */
  public static String generate(
      int port, Function<String, Set<String>> labels, Map<String, String> etcd) throws IOException {
    var metrics = machineDependent();
    try (var in = URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
      var header = HEADER.matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8));
      while (header.find()) {
        String name = header.group(1);
        metrics.put(name, new Metric(name, header.group(3), labels.apply(name), header.group(2)));
      }
    }
    assertThat(metrics.keySet())
        .as("the test cluster must export every metric in the sources")
        .containsAll(registeredNames());
    assertThat(metrics.keySet())
        .as("the page says that etcd has exactly the metrics without these prefixes")
        .allMatch(name -> etcd.containsKey(name) != name.matches("(keelson|jvm)_.*"));

    var text = new StringBuilder();
    for (var group : GROUPS) {
      text.append("\n## ").append(group.title).append("\n\n");
      text.append("| Name | Type | Labels | Description |\n|---|---|---|---|\n");
      metrics.values().stream().filter(group::includes).forEach(metric -> text.append(row(metric)));
      metrics.values().removeIf(group::includes);
    }
    return text + missing(etcd);
  }

  /** Compares the page with the generated text, or rewrites it with -Dkeelson.rewrite=true. */
  public static void assertIsCurrent(String generated) throws IOException {
    String page = Files.readString(PAGE);
    assertThat(page).contains(BEGIN);
    int from = page.indexOf(BEGIN) + BEGIN.length();
    if (Boolean.getBoolean("keelson.rewrite")) {
      Files.writeString(PAGE, page.substring(0, from) + generated);
      return;
    }
    assertThat(page.substring(from))
        .as("%s is stale; run with -Dkeelson.rewrite=true", PAGE)
        .isEqualTo(generated);
  }

  /** A scrape omits gauges without a value, such as the CPU limit outside a container. */
  private static Map<String, Metric> machineDependent() {
    var registry = new PrometheusRegistry();
    new ProcessMeters(0).register(new MetricFamilies(registry), new SimpleMeterRegistry());
    var metrics = new TreeMap<String, Metric>();
    for (var snapshot : registry.scrape()) {
      if (snapshot instanceof GaugeSnapshot) {
        String name = snapshot.getMetadata().getName();
        String help = String.valueOf(snapshot.getMetadata().getHelp());
        metrics.put(name, new Metric(name, "gauge", Set.of(), help));
      }
    }
    return metrics;
  }

  private static Set<String> registeredNames() throws IOException {
    var names = new TreeSet<String>();
    try (var files = Files.newDirectoryStream(SOURCES, "*.java")) {
      for (var file : files) {
        REGISTRATION
            .matcher(Files.readString(file))
            .results()
            .forEach(found -> names.add(found.group(1).replace('.', '_')));
      }
    }
    assertThat(names).isNotEmpty();
    return names;
  }

  private static String row(Metric metric) {
    return "| `%s` | %s | %s | %s |\n"
        .formatted(metric.name, metric.type, code(metric.labels), metric.help);
  }

  private static String missing(Map<String, String> etcd) {
    var byReason = new LinkedHashMap<String, Set<String>>();
    new TreeMap<>(etcd)
        .forEach((name, why) -> byReason.computeIfAbsent(why, _ -> new TreeSet<>()).add(name));
    byReason.remove("");
    return "\n## etcd metrics that Keelson does not export\n\n| Names | Reason |\n|---|---|\n"
        + byReason.entrySet().stream()
            .map(entry -> "| %s | %s |\n".formatted(code(entry.getValue()), entry.getKey()))
            .collect(joining());
  }

  private static String code(Collection<String> names) {
    return names.stream().sorted().map(name -> "`" + name + "`").collect(joining(", "));
  }
}
