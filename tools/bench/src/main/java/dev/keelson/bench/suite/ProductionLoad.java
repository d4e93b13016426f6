package dev.keelson.bench.suite;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The CPU time of three members for the work of a control plane: with mutual TLS, a watcher on
 * every member, and more data than fits in the caches.
 */
final class ProductionLoad {
  private static final int MAX_KEYS = 45_000;
  static final int VALUE_KIB = 10;
  private static final int PEAK_UPDATES = 20_000;

  private static final int FLUSH_MILLIS = 3_000;

  /** A member checks every 10 s whether to rewrite its files. */
  static final int REWRITE_MILLIS = 15_000;

  private final ScenarioRun run;
  private final Members members;
  private final String prefix;
  private final Pods pods;

  private ProductionLoad(ScenarioRun run, Members members, String prefix, Pods pods) {
    this.run = run;
    this.members = members;
    this.prefix = prefix;
    this.pods = pods;
  }

  static void measure(ScenarioRun run) throws SuiteException {
    int keys = Math.min(MAX_KEYS, run.keys());
    var members = run.newTlsMembers(3).startAll();
    try (var connections = FloodConnections.toAll(members, 3)) {
      var random = new Random(1);
      var pods = new Pods(connections.channels(), keys, VALUE_KIB << 10, random);
      String prefix = String.format(Locale.ROOT, "%,d x %d KiB: ", keys, VALUE_KIB);
      var load = new ProductionLoad(run, members, prefix, pods);
      var order = new ArrayList<>(IntStream.range(0, keys).boxed().toList());
      Collections.shuffle(order, random);
      load.fill(order);
      Collections.shuffle(order, random);
      load.update(order);
      load.read();
      load.cpuTime("compaction", 1, 1, _ -> pods.compact(), REWRITE_MILLIS);
      run.reportMemory(
          Reading.Section.KUBERNETES, prefix + "resident memory of a member", members, "VmRSS");
    }
  }

  private void fill(List<Integer> order) throws SuiteException {
    var batches = order.stream().gather(Gatherers.windowFixed(Pods.PUTS_PER_TXN)).toList();
    cpuTime(
        "txn of 50 puts in a bulk load",
        batches.size(),
        6,
        n -> pods.create(n, batches.get(n)),
        FLUSH_MILLIS);
  }

  private void update(List<Integer> order) throws SuiteException {
    int peak = Math.min(PEAK_UPDATES, Math.ceilDiv(order.size(), 2));
    var watches = IntStream.range(0, 3).mapToObj(n -> pods.watch(n, peak)).toList();
    cpuTime("update at full load", peak, 128, n -> pods.update(n, order.get(n)), FLUSH_MILLIS);
    for (var watch : watches) {
      Pods.awaitEvents(watch);
    }
  }

  private void read() throws SuiteException {
    phase("first count", 3, 1, pods::count);
    phase(
        "delete, create and count",
        60,
        1,
        n -> {
          pods.replace(n, 0);
          pods.count(n);
        });
    phase("Range, pages of 500", 1, 1, n -> pods.list(n, 500, false));
    phase("RangeStream, everything", 2, 1, n -> pods.list(n, 0, true));
    phase("keys only", 6, 1, pods::listKeys);
  }

  private void phase(String name, int operations, int clients, IntConsumer operation)
      throws SuiteException {
    long began = System.nanoTime();
    cpuTime(name, operations, clients, operation, 0);
    report(name + ": elapsed", (System.nanoTime() - began) / 1e6 / operations);
  }

  /** Reports the CPU time, including that of the background work for a while afterwards. */
  private void cpuTime(
      String name, int operations, int clients, IntConsumer operation, int afterMillis)
      throws SuiteException {
    var before = members.cpuTime();
    inParallel(name, operations, clients, operation);
    Members.pause(afterMillis);
    // The sum of the live threads falls when one of them exits.
    long nanos = Math.max(0, members.cpuTime().minus(before).toNanos());
    report(name + ": CPU time", nanos / 1e6 / operations);
  }

  /** Runs the operations with the numbers from 0, on this many clients. */
  static void inParallel(String name, int operations, int clients, IntConsumer operation)
      throws SuiteException {
    var next = new AtomicInteger();
    Runnable client =
        () -> {
          for (int n = next.getAndIncrement(); n < operations; n = next.getAndIncrement()) {
            operation.accept(n);
          }
        };
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (var task : Stream.generate(() -> threads.submit(client)).limit(clients).toList()) {
        await(name, task);
      }
    }
  }

  static void await(String name, Future<?> task) throws SuiteException {
    try {
      task.get();
    } catch (ExecutionException e) {
      throw new SuiteException(name + " failed: " + e.getCause());
    } catch (InterruptedException e) {
      throw SuiteException.interrupted();
    }
  }

  private void report(String description, double millis) {
    run.report(Reading.of(Reading.Section.KUBERNETES, prefix + description, "ms"), millis);
  }
}
