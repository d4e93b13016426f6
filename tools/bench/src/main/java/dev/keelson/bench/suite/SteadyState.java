package dev.keelson.bench.suite;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a write costs on one member with mutual TLS, mostly cold data and periodic compactions. The
 * same store then grows to 2 GiB, and is crashed, saved and restored.
 */
record SteadyState(ScenarioRun run, Members member, Pods pods) {
  /** The time between compactions, and the history that each one keeps. */
  static final int PERIOD_SECONDS = 20;

  private static final int OBJECTS = 150_000;
  private static final int OBJECTS_IN_2_GIB = 210_000;
  private static final int PER_SECOND = 1_000;
  private static final int PER_PERIOD = PERIOD_SECONDS * PER_SECOND;
  private static final int LOCKS = 4_096;

  /** A member that uses less CPU time in a second has finished its background work. */
  private static final Duration IDLE = Duration.ofMillis(100);

  /** One write. The objects are numbered: first the node leases, then the busy pods. */
  record Write(int object, int maxBytes, boolean renames) {
    static final int LEASE_BYTES = 400;
    private static final int WRITES_PER_POD = 6;

    /** Half renew a lease, 45% change a busy pod, and 5% change a cold object. */
    static Write next(int objects, Random random) {
      int leases = Math.clamp(objects / 5, 1, 2_000);
      int busy = Math.clamp(objects / 3, 1, 3_000);
      int percent = random.nextInt(100);
      if (percent < 50) {
        return new Write(random.nextInt(leases), LEASE_BYTES, false);
      }
      return percent < 95
          ? new Write(
              leases + random.nextInt(busy), Pods.WHOLE, random.nextInt(WRITES_PER_POD) == 0)
          : new Write(random.nextInt(leases + busy, objects), Pods.WHOLE, false);
    }
  }

  /** Measures this many periods, after one that warms up the member and the client. */
  static void measure(ScenarioRun run, int periods) throws SuiteException {
    int objects = Math.max(3, run.keys(OBJECTS));
    int grown = grown(objects);
    var member = run.newTlsMembers(1).startAll();
    try (var connections = FloodConnections.toAll(member, 1)) {
      var pods =
          new Pods(connections.channels(), grown, ProductionLoad.VALUE_KIB << 10, new Random(1));
      var scenario = new SteadyState(run, member, pods);
      scenario.fill(0, objects);
      scenario.write(objects, periods);
      scenario.fill(objects, grown);
      scenario.recover(title(grown, ""));
    }
  }

  /** The size for the recovery. A small store grows in proportion, and a larger one not at all. */
  static int grown(int objects) {
    long scaled = (long) objects * OBJECTS_IN_2_GIB / OBJECTS;
    return Math.max(objects, (int) Math.min(scaled, OBJECTS_IN_2_GIB));
  }

  private void fill(int from, int to) throws SuiteException {
    var order = new ArrayList<>(IntStream.range(from, to).boxed().toList());
    Collections.shuffle(order, new Random(1));
    var batches = order.stream().gather(Gatherers.windowFixed(Pods.PUTS_PER_TXN)).toList();
    ProductionLoad.inParallel("bulk load", batches.size(), 4, n -> pods.create(0, batches.get(n)));
    awaitIdle();
  }

  private void write(int objects, int periods) throws SuiteException {
    var random = new Random(1);
    var writes =
        Stream.generate(() -> Write.next(objects, random))
            .limit((periods + 1L) * PER_PERIOD)
            .toList();
    var watch = pods.watch(0, writes.stream().mapToInt(one -> one.renames() ? 2 : 1).sum());
    var before = new AtomicLong();
    double[] millis = send(writes, () -> before.set(member.cpuTime().toNanos()));
    Pods.awaitEvents(watch);
    run.reportMemory(
        Reading.Section.KUBERNETES, title(objects, "steady state: memory"), member, "VmRSS");
    Members.pause(ProductionLoad.REWRITE_MILLIS);
    awaitIdle();

    double[] measured = Arrays.copyOfRange(millis, PER_PERIOD, millis.length);
    double cpuMicros = (member.cpuTime().toNanos() - before.get()) / 1e3;
    report(objects, "CPU time per write", "µs", cpuMicros / measured.length);
    report(objects, "p99", "ms", Result.p99(Arrays.stream(measured)));
    report(objects, "slowest write", "ms", Arrays.stream(measured).max().orElseThrow());
  }

  /** Returns the latencies from the scheduled times, so a stall affects all writes it delays. */
  private double[] send(List<Write> writes, Runnable afterWarmUp) throws SuiteException {
    // Two concurrent writes of one object would conflict.
    var locks = Stream.generate(Object::new).limit(LOCKS).toList();
    double[] millis = new double[writes.size()];
    var tasks = new ArrayList<Future<?>>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      long periodStart = pods.revision();
      long began = System.nanoTime();
      for (int n = 0; n < writes.size(); n++) {
        int number = n;
        var write = writes.get(n);
        long due = Floods.sleepUntil(began + TimeUnit.SECONDS.toNanos(n) / PER_SECOND);
        Runnable timed =
            () -> {
              synchronized (locks.get(write.object() % LOCKS)) {
                pods.update(0, write.object(), write.maxBytes(), write.renames());
              }
              millis[number] = (System.nanoTime() - due) / 1e6;
            };
        tasks.add(threads.submit(timed));
        if (n + 1 == PER_PERIOD) {
          tasks.add(threads.submit(afterWarmUp));
        }
        if ((n + 1) % PER_PERIOD == 0) {
          long revision = periodStart;
          tasks.add(threads.submit(() -> pods.compact(revision, false)));
          periodStart = pods.revision();
        }
      }
    }
    for (var task : tasks) {
      ProductionLoad.await("a write or compaction", task);
    }
    return millis;
  }

  private void recover(String prefix) throws SuiteException {
    member.kill(0);
    run.report(Reading.millis(prefix + "start after a crash"), member.restart(0));
    requireAllObjects();
    awaitIdle();
    String saved = run.workspace().directory("snapshots").resolve("saved").toString();
    run.time(prefix + "snapshot save", () -> run.etcdctl(member, 0, "snapshot", "save", saved));
    run.timeRestore(prefix + "restore to the first read", member, saved);
    requireAllObjects();
  }

  /** Uses a new connection, because the old one may be in its reconnect back-off. */
  private void requireAllObjects() throws SuiteException {
    try (var connections = FloodConnections.toAll(member, 1)) {
      ProductionLoad.inParallel("count", 1, 1, _ -> pods.count(connections.channels().getFirst()));
    }
  }

  private void awaitIdle() throws SuiteException {
    Members.await(
        "the background work to end",
        0,
        () -> {
          var before = member.cpuTime();
          Members.pause(1_000);
          member.requireRunning();
          return member.cpuTime().minus(before).compareTo(IDLE) < 0;
        });
  }

  private void report(int objects, String figure, String unit, double value) {
    String description = title(objects, "steady state: " + figure);
    run.report(Reading.of(Reading.Section.KUBERNETES, description, unit), value);
  }

  private static String title(int objects, String figure) {
    return String.format(
        Locale.ROOT, "%,d x %d KiB: %s", objects, ProductionLoad.VALUE_KIB, figure);
  }
}
