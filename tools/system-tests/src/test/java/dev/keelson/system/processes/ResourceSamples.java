package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.member.testing.MemberProcess;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Samples the resources of members, and checks that they level off. The first third of a run fills
 * the caches, the WAL, the journal and the backup retention. The mean of the last third may exceed
 * that of the middle third by a tolerance plus the resource's allowance. Means are compared because
 * flushes, compactions and garbage collections make single samples vary widely. Not thread-safe.
 */
final class ResourceSamples {
  private static final double TOLERANCE = 1.05;

  /** For directories whose size varies with the faults. Steady growth from zero gives 1.67. */
  private static final double FAULT_TOLERANCE = 1.2;

  private static final int BLOCK_CACHE_LIMIT_MIB = 128;
  private static final double MIB = 1 << 20;

  private enum Resource {
    /**
     * Resident memory without the block cache, which can take hours to reach its limit. The
     * allowance is the size of the watch hub's recent changes, which come and go.
     */
    MEMORY_MIB(32),
    /** The WAL shrinks after each flush, but a mean spans many of them. */
    DISK_MIB(16),
    DESCRIPTORS(8),
    THREADS(3),
    // These help to explain a growth of the memory, and are not checked.
    RESIDENT_MIB(0),
    HEAP_MIB(0),
    BLOCK_CACHE_MIB(0),
    VALUE_CACHE_MIB(0);

    final int allowance;

    Resource(int allowance) {
      this.allowance = allowance;
    }
  }

  private record Series(String owner, Resource resource) {}

  private final Map<Series, NavigableMap<Long, Double>> samples = new LinkedHashMap<>();
  private final List<MemberProcess> members;
  private final Path backups;
  private final Path file;

  /**
   * @param members of which the first is never restarted
   */
  ResourceSamples(List<MemberProcess> members, Path backups, Path file) throws IOException {
    this.members = members;
    this.backups = backups;
    this.file = Files.writeString(file, "second,owner,resource,value\n");
  }

  void take(long second) throws IOException {
    add(second, "backups", Map.of(Resource.DISK_MIB, bytes(backups.toFile()) / MIB));
    for (MemberProcess member : members) {
      add(second, member.spec().name(), measure(member));
    }
  }

  private void add(long second, String owner, Map<Resource, Double> values) throws IOException {
    for (var value : values.entrySet()) {
      samples
          .computeIfAbsent(new Series(owner, value.getKey()), _ -> new TreeMap<>())
          .put(second, value.getValue());
      String row =
          "%d,%s,%s,%d\n".formatted(second, owner, value.getKey(), Math.round(value.getValue()));
      Files.writeString(file, row, StandardOpenOption.APPEND);
    }
  }

  /** Empty while the member is down or not ready. */
  private static Map<Resource, Double> measure(MemberProcess member) {
    if (member.isPaused()) {
      return Map.of();
    }
    try (var threads = Files.list(Path.of("/proc/" + member.pid() + "/task"))) {
      var connection =
          URI.create("http://" + member.endpoint() + "/metrics")
              .toURL()
              .openConnection(Proxy.NO_PROXY);
      connection.setConnectTimeout(10_000);
      connection.setReadTimeout(10_000);
      String metrics;
      try (var body = connection.getInputStream()) {
        metrics = new String(body.readAllBytes(), StandardCharsets.UTF_8);
      }
      double resident = sum(metrics, "process_resident_memory_bytes ") / MIB;
      double blockCache = sum(metrics, "keelson_rocksdb_memory_bytes{part=\"cache\"") / MIB;
      return new EnumMap<>(
          Map.of(
              Resource.MEMORY_MIB,
              resident - Math.min(blockCache, BLOCK_CACHE_LIMIT_MIB),
              Resource.RESIDENT_MIB,
              resident,
              Resource.DISK_MIB,
              bytes(member.spec().dataDir().toFile()) / MIB,
              Resource.DESCRIPTORS,
              sum(metrics, "process_open_fds "),
              Resource.THREADS,
              (double) threads.count(),
              Resource.HEAP_MIB,
              sum(metrics, "jvm_memory_used_bytes{area=\"heap\"") / MIB,
              Resource.BLOCK_CACHE_MIB,
              blockCache,
              Resource.VALUE_CACHE_MIB,
              sum(metrics, "keelson_value_cache_bytes ") / MIB));
    } catch (IOException | UncheckedIOException e) {
      return Map.of();
    }
  }

  private static double sum(String metrics, String prefix) throws IOException {
    return metrics
        .lines()
        .filter(line -> line.startsWith(prefix))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .reduce(Double::sum)
        .orElseThrow(() -> new IOException("no metric " + prefix));
  }

  /** Unlike {@link Files#walk}, tolerates files that are deleted during the walk. */
  private static long bytes(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Stream.of(children).mapToLong(ResourceSamples::bytes).sum();
  }

  /** Reports each resource of the first member and each directory, and returns those that grow. */
  List<String> growing(Duration run, Consumer<String> report) {
    String steady = members.getFirst().spec().name();
    assertThat(samples).containsKey(new Series(steady, Resource.RESIDENT_MIB));
    long third = run.toSeconds() / 3;
    var growing = new ArrayList<String>();
    samples.forEach(
        (series, values) -> {
          Resource resource = series.resource();
          if (resource == Resource.DISK_MIB || series.owner().equals(steady)) {
            double middle = mean(values.subMap(third, 2 * third).values());
            double last = mean(values.tailMap(2 * third).values());
            String line =
                "%s %s: peak %.0f, middle third %.0f, last third %.0f"
                    .formatted(
                        series.owner(), resource, Collections.max(values.values()), middle, last);
            if (resource.allowance > 0) {
              double tolerance = series.owner().equals(steady) ? TOLERANCE : FAULT_TOLERANCE;
              double limit = middle * tolerance + resource.allowance;
              boolean isLevel = last <= limit; // false without samples
              line += ", limit %.0f: %s".formatted(limit, isLevel ? "level" : "GROWS");
              if (!isLevel) {
                growing.add(line);
              }
            }
            report.accept(line);
          }
        });
    return growing;
  }

  private static double mean(Collection<Double> values) {
    return values.stream().mapToDouble(Double::doubleValue).average().orElse(Double.NaN);
  }
}
