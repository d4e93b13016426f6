package dev.keelson.bench.suite;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.keelson.api.etcdserverpb.Compare;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Measures a light client alone and during floods of another prefix on the same member, first on a
 * connection of its own and then on the connection of the flood.
 */
record Floods(ScenarioRun run, int seconds) {
  private static final int LISTED_KEYS = 19_000;
  private static final int LISTED_VALUE_BYTES = 1_000;
  private static final int MAX_COUNTED_KEYS = 300_000;
  private static final int TXN_PUTS = 128;
  private static final int FLOOD_CONNECTIONS = 16;
  private static final int LIGHT_KEYS = 10;
  private static final int LIGHT_PER_SECOND = 200;
  private static final int WARMUP_SECONDS = 1;
  private static final int MAX_SETTLE_SECONDS = 20;
  private static final int IDLE_CPU_MILLIS = 100;

  /** A member decides every 5 s whether to collect its whole heap. */
  private static final int IDLE_SECONDS = 5;

  private record Flood(String name, int clients, Supplier<Message> requests) {}

  void measure() throws SuiteException {
    var member = run.start(1);
    var url = URI.create(member.layout().clientUrl(0));
    try (var light = new FloodConnections(url, 1);
        var heavy = new FloodConnections(url, FLOOD_CONNECTIONS)) {
      fill(light, "/light/", LIGHT_KEYS, 256);
      fillListed(light, run.keys());
      fill(light, "/counted/", Math.min(MAX_COUNTED_KEYS, run.keys()), 0);
      for (var flood : floods()) { // until the code is compiled
        during(flood, heavy, light, 0);
      }
      awaitIdle(member);
      report("alone", measureLight(light, seconds));
      for (var flood : floods()) {
        report("with " + flood.name, during(flood, heavy, light, seconds));
        report("with " + flood.name + " on its connection", during(flood, light, light, seconds));
      }
    }
  }

  /** Only large ranges, with mutual TLS and both kinds of clients on all three members. */
  void measureCluster() throws SuiteException {
    var members = run.newTlsMembers(3).startAll();
    try (var light = FloodConnections.toAll(members, 3);
        var heavy = FloodConnections.toAll(members, FLOOD_CONNECTIONS)) {
      fill(light, "/light/", LIGHT_KEYS, 256);
      fillListed(light, run.keys());
      var flood = floods().getFirst();
      for (int warmup = 0; warmup < 2; warmup++) { // compilers run when the members are idle
        during(flood, heavy, light, 2 * seconds);
        awaitIdle(members);
      }
      report("on three members with " + flood.name, during(flood, heavy, light, 2 * seconds));
    }
  }

  /** Compilers and compactions continue after the warm-up, and would inflate the baseline. */
  private static void awaitIdle(Members member) {
    var generator = ProcessHandle.current();
    var used = Duration.ZERO;
    int idle = 0;
    for (int second = 0; second < MAX_SETTLE_SECONDS && idle < IDLE_SECONDS; second++) {
      long _ = sleepUntil(System.nanoTime() + TimeUnit.SECONDS.toNanos(1));
      var now = member.cpuTime().plus(generator.info().totalCpuDuration().orElse(Duration.ZERO));
      idle = now.minus(used).toMillis() <= IDLE_CPU_MILLIS ? idle + 1 : 0;
      used = now;
    }
  }

  private static List<Flood> floods() {
    var count = range("/counted/").toBuilder().setCountOnly(true).build();
    return List.of(
        new Flood("large ranges", 16, Floods::listAll),
        new Flood("counts", 16, () -> count),
        new Flood("puts", 4_000, () -> put("/puts/", anyKey(), 256)),
        new Flood("large txns", 64, () -> puts("/txns/", anyKey(), TXN_PUTS, 256)));
  }

  private static int anyKey() {
    return ThreadLocalRandom.current().nextInt(100_000);
  }

  private record Latencies(double txnP99, double listP99, long failed, double floodPerSecond) {}

  private void report(String condition, Latencies light) {
    var section = Reading.Section.RESOURCES;
    run.report(Reading.millis("light txn p99 " + condition), light.txnP99);
    run.report(Reading.millis("light list p99 " + condition), light.listP99);
    run.report(Reading.of(section, "light failures " + condition, "calls"), (double) light.failed);
    if (Double.isFinite(light.floodPerSecond)) {
      run.report(Reading.of(section, "flood rate " + condition, "ops/s"), light.floodPerSecond);
    }
  }

  private static Latencies during(
      Flood flood, FloodConnections heavy, FloodConnections light, int seconds)
      throws SuiteException {
    var running = heavy.flood(flood.clients, flood.requests);
    try {
      long began = System.nanoTime();
      var found = measureLight(light, seconds);
      double rate = running.successes() * 1e9 / (System.nanoTime() - began);
      return new Latencies(found.txnP99, found.listP99, found.failed, rate);
    } finally {
      running.stop();
    }
  }

  /** Latency counts from the scheduled send time. */
  private static Latencies measureLight(FloodConnections light, int seconds) throws SuiteException {
    var txn =
        puts("/light/", 0, 1, 256).toBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(ByteString.copyFromUtf8("/light/0"))
                    .setResult(Compare.CompareResult.GREATER))
            .build();
    var txns = new ArrayList<FloodConnections.Timed>();
    var lists = new ArrayList<FloodConnections.Timed>();
    long began = System.nanoTime();
    long interval = TimeUnit.SECONDS.toNanos(1) / LIGHT_PER_SECOND;
    for (int i = 0; i < (WARMUP_SECONDS + seconds) * LIGHT_PER_SECOND; i++) {
      txns.add(light.send(txn, sleepUntil(began + i * interval)));
      lists.add(light.send(range("/light/"), sleepUntil(began + i * interval + interval / 2)));
    }
    long failed = 0;
    for (int i = 0; i < txns.size(); i++) {
      failed += (txns.get(i).await() ? 0 : 1) + (lists.get(i).await() ? 0 : 1);
    }
    return new Latencies(p99(txns), p99(lists), failed, Double.NaN);
  }

  static long sleepUntil(long nanos) {
    for (long left = nanos - System.nanoTime(); left > 0; left = nanos - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
    return nanos;
  }

  private static double p99(List<FloodConnections.Timed> calls) {
    return Result.p99(
        calls.stream()
            .skip((long) WARMUP_SECONDS * LIGHT_PER_SECOND)
            .mapToDouble(FloodConnections.Timed::millis));
  }

  static void fillListed(FloodConnections on, int maxKeys) throws SuiteException {
    fill(on, "/listed/", Math.min(LISTED_KEYS, maxKeys), LISTED_VALUE_BYTES);
  }

  static RangeRequest listAll() {
    return range("/listed/");
  }

  static void fill(FloodConnections on, String prefix, int keys, int valueBytes)
      throws SuiteException {
    var calls = new ArrayList<FloodConnections.Timed>();
    for (int first = 0; first < keys; first += TXN_PUTS) {
      calls.add(on.send(puts(prefix, first, Math.min(TXN_PUTS, keys - first), valueBytes), 0));
      if (calls.size() == FLOOD_CONNECTIONS || first + TXN_PUTS >= keys) {
        for (var call : calls) {
          if (!call.await()) {
            throw new SuiteException("failed to write the keys under " + prefix);
          }
        }
        calls.clear();
      }
    }
  }

  private static RangeRequest range(String prefix) {
    return RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(prefix))
        .setRangeEnd(ByteString.copyFromUtf8(prefix + "~"))
        .build();
  }

  static PutRequest put(String prefix, int number, int valueBytes) {
    var value = new byte[valueBytes];
    ThreadLocalRandom.current().nextBytes(value);
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(prefix + number))
        .setValue(ByteString.copyFrom(value))
        .build();
  }

  private static TxnRequest puts(String prefix, int first, int count, int valueBytes) {
    var txn = TxnRequest.newBuilder();
    for (int number = first; number < first + count; number++) {
      txn.addSuccess(RequestOp.newBuilder().setRequestPut(put(prefix, number, valueBytes)));
    }
    return txn.build();
  }
}
