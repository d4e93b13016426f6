package dev.keelson.system.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.chaos.checkers.FastChecker;
import dev.keelson.chaos.checkers.Judge;
import dev.keelson.chaos.checkers.LeaseChecker;
import dev.keelson.chaos.checkers.LockChecker;
import dev.keelson.chaos.checkers.Verdict;
import dev.keelson.chaos.checkers.Violation;
import dev.keelson.chaos.checkers.WatchChecker;
import dev.keelson.chaos.history.History;
import dev.keelson.chaos.history.Item;
import dev.keelson.chaos.history.KeyRange;
import dev.keelson.chaos.history.Operation;
import dev.keelson.chaos.history.Outcome;
import dev.keelson.chaos.history.ReadOptions;
import dev.keelson.chaos.history.Request;
import dev.keelson.chaos.history.Response;
import dev.keelson.chaos.history.WatchSpec;
import dev.keelson.chaos.workload.Cluster;
import dev.keelson.chaos.workload.LeaseWorkload;
import dev.keelson.chaos.workload.LockWorkload;
import dev.keelson.chaos.workload.Recorder;
import dev.keelson.chaos.workload.RegisterWorkload;
import dev.keelson.chaos.workload.Session;
import dev.keelson.chaos.workload.Time;
import dev.keelson.chaos.workload.Watcher;
import dev.keelson.chaos.workload.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Writers, watchers and two lock contenders, which know only one list of endpoints. */
final class MovingClients implements AutoCloseable {
  private static final Duration LONG = Duration.ofMinutes(3);

  /** Each cut-over restarts the leases, so only early expiries are errors. */
  private static final LeaseChecker.Bounds BOUNDS =
      new LeaseChecker.Bounds(0.01, Duration.ofHours(1), Duration.ofHours(1));

  private final Queue<Item> items = new ConcurrentLinkedQueue<>();
  private final Queue<RuntimeException> failures = new ConcurrentLinkedQueue<>();
  private final AtomicLong locks = new AtomicLong();
  private final Time time = Time.ofThisMachine();
  private final Recorder recorder = new Recorder(this::record, time);
  private final Cluster cluster;
  private final long seed;
  private final Session operator;
  private final List<Watcher> watchers = new ArrayList<>();
  private final List<Time.Worker> workers = new ArrayList<>();
  private long compacted = 1;
  private volatile boolean stopped;
  private volatile boolean usesShortLeases;

  MovingClients(List<String> endpoints, long seed) {
    this.cluster = () -> endpoints;
    this.seed = seed;
    this.operator = new Session(recorder, cluster, 99, seed);
    for (var members : List.of(List.of(0), List.of(1), List.of(2, 0, 1))) {
      watchers.add(new Watcher(recorder, cluster, members, WatchSpec.everything(1)));
    }
    watchers.forEach(Watcher::open);
    start(new RegisterWorkload(), () -> true);
    start(new RegisterWorkload(), () -> true);
  }

  /** The new cluster has Raft terms of its own. */
  private void record(Item item) {
    if (item instanceof Operation operation
        && operation.outcome() instanceof Outcome.Ok(long member, _, var response)) {
      items.add(operation.withOutcome(new Outcome.Ok(member, 0, response)));
      locks.addAndGet(response instanceof Response.Lock ? 1 : 0);
    } else {
      items.add(item);
    }
  }

  void startLocksAndLeases() {
    start(new LockWorkload(), () -> true);
    start(new LockWorkload(), () -> true);
    usesShortLeases = true;
    start(new LeaseWorkload(BOUNDS), () -> usesShortLeases);
  }

  /** A new etcd cluster would expire them before the migration can renew them. */
  void stopShortLeases() {
    usesShortLeases = false;
  }

  private void start(Workload workload, BooleanSupplier isOn) {
    int number = 2 * workers.size() + 1; // odd clients use all endpoints
    Runnable work =
        () -> {
          try (var session = new Session(recorder, cluster, number, seed + number)) {
            while (!stopped && isOn.getAsBoolean()) {
              long start = time.nanos();
              workload.step(session);
              // On a busy machine, the clients leave time for the migration to catch up.
              time.rest(
                  Duration.ofNanos(Math.clamp(time.nanos() - start, 100_000_000, 2_000_000_000)));
            }
          } catch (RuntimeException e) {
            failures.add(e);
          }
        };
    workers.add(time.start("client-" + number, work));
  }

  /** Returns after so many further locks were granted. */
  void awaitLocks(int count) {
    long wanted = locks.get() + count;
    await().atMost(LONG).until(() -> locks.get() >= wanted);
  }

  /** Compacts what the watchers and the migration no longer need. */
  void compact(long copied) {
    long revision = watchers.stream().mapToLong(Watcher::position).reduce(copied, Math::min) - 5;
    if (revision > 2) {
      var _ = operator.call(new Request.Compact(revision));
      compacted = Math.max(compacted, revision);
    }
  }

  /** Must fail in whichever cluster serves. */
  void readCompacted() {
    var _ =
        operator.call(
            new Request.Range(KeyRange.all(), ReadOptions.DEFAULT.atRevision(compacted - 1)));
  }

  /** The clients may see a restarted member lag, as they may after any restart. */
  void noteRestart() {
    for (int member = 0; member < cluster.size(); member++) {
      recorder.add(new Item.MemberStarted(member, recorder.now()));
    }
  }

  /**
   * Stops the clients, and checks their history as that of one store.
   *
   * @param keelsonIds the IDs of Keelson's members
   */
  void check(List<Long> keelsonIds) {
    stopped = true;
    workers.forEach(worker -> assertThat(worker.join(LONG)).isTrue());
    assertThat(failures).isEmpty();
    var last = Request.Put.of(KeyRange.utf8("the end"), operator.value());
    Outcome end =
        await()
            .atMost(LONG)
            .pollInSameThread()
            .until(() -> operator.call(last), Outcome.Ok.class::isInstance);
    long revision = ((Outcome.Ok) end).response().revision();
    await()
        .atMost(LONG)
        .until(() -> watchers.stream().allMatch(watcher -> watcher.position() > revision));
    close();
    var checkers = new ArrayList<>(new RegisterWorkload().checkers());
    checkers.addAll(
        List.of(
            new FastChecker(), new WatchChecker(), new LockChecker(), new LeaseChecker(BOUNDS)));
    Verdict verdict = Judge.judge(History.of(List.copyOf(items)), checkers);
    long ofEtcd =
        verdict.violations().stream()
            .filter(one -> isLockBugOfEtcd(one, keelsonIds) || isTtlBugOfEtcd(one, keelsonIds))
            .count();
    assertThat(verdict.gaps()).as("%s", verdict).isEmpty();
    assertThat(verdict.found().values().stream().mapToLong(Long::longValue).sum())
        .as("%s", verdict)
        .isEqualTo(ofEtcd);
  }

  /** During a leader change, etcd 3.4 can report the longest possible duration as a TTL. */
  private static boolean isTtlBugOfEtcd(Violation violation, List<Long> keelsonIds) {
    return violation.explanation().contains("was granted for")
        && violation.evidence().getLast() instanceof Operation operation
        && operation.outcome() instanceof Outcome.Ok ok
        && ok.response() instanceof Response.LeaseTimeToLive lease
        && lease.ttlSeconds() == Duration.ofNanos(Long.MAX_VALUE).toSeconds()
        && !keelsonIds.contains(ok.memberId());
  }

  /** etcd 3.4 grants a lock to a waiter whose lease has expired. Guarded writes then fail. */
  private static boolean isLockBugOfEtcd(Violation violation, List<Long> keelsonIds) {
    return violation.explanation().startsWith("the lock was granted without its key")
        && violation.evidence().getFirst() instanceof Operation operation
        && operation.outcome() instanceof Outcome.Ok ok
        && !keelsonIds.contains(ok.memberId());
  }

  @Override
  public void close() {
    stopped = true;
    watchers.forEach(Watcher::close);
    operator.close();
  }
}
