package dev.keelson.bench.suite;

import java.io.File;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The resources that one of three members uses for Kubernetes nodes, with mutual TLS. */
record Capacity(ScenarioRun run, int seconds) {
  private static final int MIN_NODES = 100;
  private static final int MAX_NODES = 10_000;

  void measure() throws SuiteException {
    int most = Math.clamp(run.keys() / 10, MIN_NODES, MAX_NODES);
    measure(most / 10);
    measure(most / 2);
    measure(most);
  }

  private void measure(int nodes) throws SuiteException {
    var members = run.newTlsMembers(3).startAll();
    String load = "kubernetes --timeout 60000 --nodes " + nodes;
    var processes = members.processes();
    var samples = new TreeMap<Instant, Map<Path, Long>>();
    Measurement measured;
    // Only the report says when the initial writes and the warm-up ended.
    try (var sampler = Executors.newSingleThreadScheduledExecutor()) {
      Runnable sample = () -> samples.put(Instant.now(), ThreadTimes.sample(processes));
      var _ = sampler.scheduleAtFixedRate(sample, 0, seconds * 100L, TimeUnit.MILLISECONDS);
      measured = run.load(load, members, Math.ceilDiv(seconds, 3), seconds);
    }
    var window = samples.subMap(measured.startedAt(), measured.startedAt().plusSeconds(seconds));
    long bytes =
        IntStream.range(0, 3).mapToLong(i -> bytes(members.layout().data(i).toFile())).sum();
    report(nodes, "rate", "ops/s", measured.opsPerSecond());
    report(nodes, "failed", "calls", (double) measured.errors());
    report(nodes, "p99", "ms", measured.p99Micros() / 1e3);
    report(nodes, "CPU of a member", "cores", measured.cpuMicros() * measured.opsPerSecond() / 3e6);
    report(nodes, "CPU of the busiest thread", "cores", ThreadTimes.busiest(window));
    run.reportMemory(
        Reading.Section.KUBERNETES, title(nodes, "peak memory of a member"), members, "VmHWM");
    report(nodes, "disk space of a member", "MiB", bytes / 3.0 / (1 << 20));
  }

  /** Unlike {@code Files.walk}, this tolerates files that the running member deletes. */
  private static long bytes(File file) {
    File[] children = file.listFiles();
    return children == null ? file.length() : Stream.of(children).mapToLong(Capacity::bytes).sum();
  }

  private void report(int nodes, String figure, String unit, double value) {
    run.report(Reading.of(Reading.Section.KUBERNETES, title(nodes, figure), unit), value);
  }

  private static String title(int nodes, String figure) {
    return String.format(Locale.ROOT, "with %,d nodes: %s", nodes, figure);
  }
}
