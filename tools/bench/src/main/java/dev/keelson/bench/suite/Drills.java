package dev.keelson.bench.suite;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjDoubleConsumer;

/** The parts of a suite that do more than put a load on members: starts, kills, large stores. */
final class Drills {
  /** Between two puts that look for a new leader. One that was forwarded to the old is lost. */
  private static final int PROBE_MILLIS = 10;

  private static final long FAILOVER_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final String MILLION_KEYS = "get --keys 1000000 --rate 1";
  private static final String TWENTY_GB = "get --keys 1220000 --value-size 16384 --rate 1";
  private static final String PUTS = "put --rate 2000";

  /** By then the generator has connected, has had a second of load, and measures. */
  private static final int COMPACT_AFTER_MILLIS = 1_300;

  /** Of puts on a store of 20 GB: long enough for several flushes, and a compaction. */
  private static final int LARGE_SECONDS = 30;

  private final Plan plan;
  private final Store store;
  private final Workspace workspace;
  private final Generator generator;
  private final ObjDoubleConsumer<Reading> found;

  Drills(
      Plan plan,
      Store store,
      Workspace workspace,
      Generator generator,
      ObjDoubleConsumer<Reading> found) {
    this.plan = plan;
    this.store = store;
    this.workspace = workspace;
    this.generator = generator;
    this.found = found;
  }

  /** Runs one on new members. */
  void run(Load drill) throws SuiteException {
    workspace.clear();
    var members = Members.start(store, workspace, drill == Load.LEADER_KILLED ? 3 : 1);
    try {
      switch (drill) {
        case LEADER_KILLED -> killLeaders(members);
        case MILLION -> compactAndRestart(members);
        case LARGE -> grow(members);
        default -> throw new IllegalArgumentException("no drill: " + drill);
      }
    } catch (SuiteException e) {
      throw new SuiteException(e.getMessage() + members.endings());
    }
  }

  /**
   * Each killed member is started again, so that the next leader may be one that has just begun.
   */
  private void killLeaders(Members members) throws SuiteException {
    for (int kill = 0; kill < plan.kills(); kill++) {
      int leader = members.leader();
      members.kill(leader);
      long began = System.nanoTime();
      found.accept(Reading.FAILOVER, (firstWrite(members, leader, began) - began) / 1e6);
      members.restart(leader);
    }
  }

  /** The moment at which one of the two other members has acknowledged a put. */
  private static long firstWrite(Members members, int killed, long began) throws SuiteException {
    var written = new CompletableFuture<Long>();
    for (int probe = 0; !written.isDone(); probe++) {
      if (System.nanoTime() - began > FAILOVER_NANOS) {
        throw new SuiteException("no write within 30 s after the leader was killed");
      }
      var survivor = members.gateway((killed + 1 + probe % 2) % 3);
      Thread.ofVirtual()
          .name("keelson-suite-probe")
          .start(() -> survivor.put().ifPresent(_ -> written.complete(System.nanoTime())));
      Members.pause(PROBE_MILLIS);
    }
    return written.join();
  }

  private void compactAndRestart(Members member) throws SuiteException {
    found.accept(Reading.START_ALONE, member.startMillis());
    load(MILLION_KEYS, member, 0, 1);
    load(MILLION_KEYS, member, 0, 1);
    int seconds = plan.measuredSeconds(Load.MILLION);
    var before = load(PUTS, member, seconds, seconds);
    found.accept(Reading.P99_BEFORE_COMPACTION, before.p99Micros() / 1e3);

    var compaction =
        new FutureTask<>(
            () -> {
              Members.pause(COMPACT_AFTER_MILLIS);
              return member.gateway(0).compact();
            });
    Thread.ofVirtual().name("keelson-suite-compact").start(compaction);
    var meanwhile = load(PUTS, member, 1, seconds);
    requireDone(compaction);
    found.accept(Reading.P99_COMPACTING, meanwhile.p99Micros() / 1e3);
    found.accept(Reading.PAUSE_COMPACTING, meanwhile.course().longestGapMicros() / 1e3);

    member.kill(0);
    found.accept(Reading.RESTART, member.restart(0));
  }

  private static void requireDone(FutureTask<Boolean> compaction) throws SuiteException {
    try {
      if (!compaction.get()) {
        throw new SuiteException("the compaction was refused");
      }
    } catch (ExecutionException e) {
      throw new SuiteException("nothing was compacted: " + e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SuiteException("interrupted");
    }
  }

  private void grow(Members member) throws SuiteException {
    var empty = load(PUTS, member, LARGE_SECONDS, LARGE_SECONDS);
    found.accept(Reading.P99_EMPTY, empty.p99Micros() / 1e3);
    load(TWENTY_GB + " --timeout 600000", member, 0, 1);
    var large = load(PUTS, member, LARGE_SECONDS, LARGE_SECONDS);
    found.accept(Reading.P99_LARGE, large.p99Micros() / 1e3);
    found.accept(Reading.PAUSE_LARGE, large.course().longestGapMicros() / 1e3);
  }

  private Measurement load(String load, Members members, int warmup, int seconds)
      throws SuiteException {
    return generator.run(members.arguments(load, warmup, seconds, 1));
  }
}
