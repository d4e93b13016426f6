package dev.keelson.cli.migrate;

import dev.keelson.api.etcdserverpb.AlarmMember;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Follows the source with a target that was restored from a snapshot of it. The target's own
 * revision tells where to go on, so that nothing else need be remembered. Used by one thread.
 */
public final class Migration implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMillis(200);
  private static final Duration BETWEEN_RENEWALS = Duration.ofMillis(500);
  private static final Duration FIRST_COMPARISON = Duration.ofSeconds(10);
  private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int LOOKS_PER_RECONCILIATION = 5;

  /** So far behind the cut-over begins: the rest takes a fraction of a second. */
  private static final long NEAR = 200;

  /** When the cut-over is given up: a member of the source may have failed at that moment. */
  private static final long MOST_WITHOUT_WRITES_NANOS = TimeUnit.SECONDS.toNanos(15);

  private final Cluster source;
  private final Cluster target;
  private final Consumer<News> report;
  private final Timing timing;
  private final LeaseCare leases;
  private final Lag lag = new Lag();
  private final Replay replay;
  private final ChangeFeed changes;
  private final Deque<Revision> pending = new ArrayDeque<>();
  private final Thread renewing;
  private long lookedNanos;
  private final EarlierCutOver earlier;
  private int looks;
  private boolean isCutOver;

  private Migration(
      Cluster source, Cluster target, Consumer<News> report, Timing timing, LeaseCare leases)
      throws InterruptedException {
    this.source = source;
    this.target = target;
    this.report = report;
    this.timing = timing;
    this.leases = leases;
    this.earlier = new EarlierCutOver(source, target);
    this.lookedNanos = timing.nanos();
    long reached = Calls.revision(target);
    this.replay = new Replay(target, leases, timing, reached);
    this.changes = source.changes(reached + 1);
    this.renewing = new Thread(this::renew, "migrate-leases");
    renewing.setDaemon(true);
  }

  /** Makes sure that the target is a copy of the source, and from then on keeps its leases. */
  public static Migration begin(
      Cluster source, Cluster target, Consumer<News> report, Timing timing)
      throws InterruptedException, MigrationException {
    List<AlarmMember> alarms = Halt.alarms(target);
    if (alarms.stream().anyMatch(alarm -> !alarm.equals(Halt.ALARM))) {
      throw new MigrationException(
          "the new cluster has active alarms and rejects writes: clear them with `alarm"
              + " disarm`");
    }
    requireCopy(source, target);
    var leases = new LeaseCare(source, target, timing);
    if (alarms.isEmpty()) {
      var _ = leases.begin();
    } else {
      new Revival(target, leases, timing).run();
    }
    var migration = new Migration(source, target, report, timing, leases);
    migration.renewing.start();
    try {
      migration.compareFirst();
      migration.warn();
      return migration;
    } catch (InterruptedException | MigrationException | RuntimeException e) {
      try (migration) {
        if (!alarms.isEmpty()) {
          migration.holdAfter(e);
        }
      }
      throw e;
    }
  }

  /** Why the target cannot be followed with yet; empty if it can, or never will. */
  public static Optional<String> missing(Cluster source, Cluster target)
      throws InterruptedException {
    long newest = Calls.revision(source);
    try {
      return Calls.revision(target) == 1 && newest > 1
          ? Optional.of("it is empty")
          : Optional.empty();
    } catch (CallFailedException e) {
      return Optional.of(e.reason());
    }
  }

  /** By the revisions alone, which is quick. */
  static void requireCopy(Cluster source, Cluster target)
      throws InterruptedException, MigrationException {
    long reached = Calls.revision(target);
    long newest = Calls.revision(source);
    if (reached > newest) {
      throw new MigrationException(
          ("the new cluster is at revision %d, ahead of the old cluster at %d, so it is not"
                  + " a copy. %s")
              .formatted(reached, newest, LastRevisions.REMEDY));
    }
    if (reached == 1 && newest > 1) {
      throw new MigrationException(
          "the new cluster is empty: stop its members, restore them from the snapshot, and start"
              + " them again");
    }
    var one = RangeRequest.newBuilder().setKey(Calls.ZERO).setRevision(reached).build();
    try {
      var _ = Calls.await(source.read(KVGrpc.getRangeMethod(), one));
    } catch (CallFailedException e) {
      throw new MigrationException(
          ("failed to read the old cluster's changes since revision %d: %s. Restore the new"
                      + " members")
                  .formatted(reached, e.reason())
              + " from a new snapshot");
    }
  }

  /** Not for long: the source may compact what is still to be copied. */
  private void compareFirst() throws InterruptedException, MigrationException {
    long revision = replay.reached();
    LastRevisions.requireEqual(source, target, revision);
    long keys =
        new Comparison(source, target, revision).begin(timing, timing.nanos(), FIRST_COMPARISON);
    tell(
        News.Event.COMPARED,
        "the new cluster is a copy of revision %d: %d keys compared".formatted(revision, keys),
        Map.of("revision", revision, "keys", keys));
  }

  private void tell(News.Event event, String text, Map<String, Long> figures) {
    report.accept(new News(event, text, figures));
  }

  private void warn() throws InterruptedException {
    if (Halt.alarms(source).contains(Halt.ALARM)) {
      tell(
          News.Event.WARNING,
          "an earlier cut-over has blocked writes to the old cluster: `alarm disarm`"
              + " allows them again",
          Map.of());
    }
    String difference = Access.of(source).difference(Access.of(target));
    if (!difference.isEmpty()) {
      tell(News.Event.WARNING, changed(difference), Map.of());
    }
  }

  private static String changed(String difference) {
    return "users or roles have changed since the snapshot ("
        + difference
        + "): make the same changes in the new cluster before you cut over";
  }

  private void renew() {
    try {
      while (true) {
        try {
          leases.renewDue();
        } catch (CallFailedException e) {
          // The next round comes soon, and each lease has time for many.
        }
        timing.pause(BETWEEN_RENEWALS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the end
    }
  }

  /**
   * Follows the source until this thread is interrupted. Then it halts the target, so that no lease
   * ends there while nobody follows. Returns sooner if a cut-over turns out to be complete.
   */
  public void follow() throws MigrationException, InterruptedException {
    try {
      while (!isCutOver) {
        step();
      }
      earlier.confirm(report, timing);
    } catch (InterruptedException e) {
      hold();
    } catch (MigrationException | CallFailedException e) {
      holdAfter(e);
      throw e;
    }
  }

  private void hold() throws InterruptedException {
    if (mayBeInUse()) {
      tell(
          News.Event.WARNING,
          "stopped; the new cluster still accepts writes, because clients may have"
              + " switched to it",
          Map.of());
      return;
    }
    Halt.begin(target);
    long reached = Calls.revision(target);
    tell(
        News.Event.PAUSED,
        ("stopped at revision %d; run the same command to resume. Until then the new"
                    + " cluster accepts")
                .formatted(reached)
            + " no writes",
        Map.of("revision", reached));
  }

  private boolean mayBeInUse() throws InterruptedException {
    try {
      return isCutOver
          || earlier.isComplete(OptionalLong.empty())
          || Calls.revision(target) > Calls.revision(source);
    } catch (CallFailedException e) {
      return false; // the source is down, and the target's leases must outlast that
    }
  }

  /** The operator may have to mend something before it goes on. */
  private void holdAfter(Exception failure) throws InterruptedException {
    try {
      hold();
    } catch (CallFailedException e) {
      failure.addSuppressed(e);
    }
  }

  private void step() throws InterruptedException, MigrationException {
    try {
      copy();
      look();
    } catch (CallFailedException e) {
      if (!e.isPassing()) {
        throw e;
      }
      tell(News.Event.WARNING, "request failed, retrying: " + e.reason(), Map.of());
      timing.pause(PATIENCE);
    }
  }

  /** Copies what has changed, or waits a little for changes. */
  private void copy() throws InterruptedException, MigrationException {
    if (pending.isEmpty()) {
      pending.addAll(changes.next(Duration.ZERO));
    }
    if (pending.isEmpty()) {
      replay.settle();
      pending.addAll(changes.next(PATIENCE));
    }
    copyPending();
  }

  /** A revision stays pending when a call fails before it was sent. */
  private void copyPending() throws InterruptedException, MigrationException {
    leases.findRegranted(pending);
    while (!pending.isEmpty()) {
      replay.add(pending.getFirst());
      pending.removeFirst();
    }
  }

  /** Once a second, tells how it goes. */
  private void look() throws InterruptedException, MigrationException {
    long now = timing.nanos();
    if (now - lookedNanos < LOOK_NANOS) {
      return;
    }
    lookedNanos = now;
    if (looks++ % LOOKS_PER_RECONCILIATION == 0) {
      replay.settle();
      leases.reconcile();
    }
    isCutOver = earlier.isComplete(OptionalLong.empty());
    lag.sample(Calls.revision(source), now);
    long reached = replay.reached();
    long revisions = lag.revisions(reached);
    long seconds = lag.seconds(reached, now);
    tell(
        News.Event.FOLLOWING,
        "revision %d, %d revisions%s behind, %d leases"
            .formatted(
                reached, revisions, seconds > 0 ? " or " + seconds + " s" : "", leases.count()),
        Map.of("revision", reached, "behind", revisions, "behind_seconds", seconds));
  }

  /**
   * Ends the migration.
   *
   * @param halts whether to stop the writes at the source; else nobody writes there any more
   * @return false if this thread was interrupted before: then it can be taken up again
   */
  public boolean cutOver(boolean halts) throws InterruptedException, MigrationException {
    long start;
    long last;
    try {
      Access access = prepare();
      start = timing.nanos();
      last = copyRest(halts, start, access);
    } catch (InterruptedException e) {
      hold();
      return false;
    } catch (MigrationException | CallFailedException e) {
      holdAfter(e);
      throw e;
    }
    long millis = TimeUnit.NANOSECONDS.toMillis(timing.nanos() - start);
    tell(
        News.Event.CUT_OVER,
        ("switch clients to the new cluster: the old cluster's last revision is %d, %d ms"
                + " without writes")
            .formatted(last, millis),
        Map.of("revision", last, "milliseconds", millis));
    leases.equalize();
    long keys = new Comparison(source, target, last).run();
    tell(
        News.Event.DONE,
        "both clusters have the same %d keys at revision %d".formatted(keys, last),
        Map.of("revision", last, "keys", keys));
    long newest = Calls.revision(source);
    if (newest != last) {
      throw new MigrationException(
          ("a client is still writing to the old cluster: its revisions %d to %d are not in"
                  + " the new cluster")
              .formatted(last + 1, newest));
    }
    return true;
  }

  /** Returns the users and roles of the target. */
  private Access prepare() throws InterruptedException, MigrationException {
    do {
      step();
    } while (Calls.revision(source) - replay.reached() > NEAR);
    Access access = Access.of(target);
    requireAtSource(access);
    for (AlarmMember alarm : Halt.alarms(source)) {
      if (!alarm.equals(Halt.ALARM)) {
        tell(
            News.Event.WARNING,
            "the old cluster has the alarm %s of member %x, which is not copied"
                .formatted(alarm.getAlarm(), alarm.getMemberID()),
            Map.of());
      }
    }
    replay.settle();
    leases.reconcile();
    leases.findAllRegranted(); // one call for each lease, so before the writes stop
    return access;
  }

  private void requireAtSource(Access access) throws InterruptedException, MigrationException {
    String difference = Access.of(source).difference(access);
    if (!difference.isEmpty()) {
      throw new MigrationException(changed(difference));
    }
  }

  /** Returns the last revision of the source. */
  private long copyRest(boolean halts, long start, Access access)
      throws InterruptedException, MigrationException {
    boolean done = false;
    try {
      if (halts) {
        Halt.begin(source);
      }
      long last = Calls.revision(source);
      while (replay.reached() < last) {
        if (timing.nanos() - start > MOST_WITHOUT_WRITES_NANOS) {
          throw new MigrationException(
              "timed out copying the last changes: the old cluster still accepts writes; run"
                  + " the command again");
        }
        pending.addAll(changes.next(PATIENCE));
        copyPending();
        replay.settle();
      }
      leases.reconcile();
      leases.regrantRest();
      requireAtSource(access); // the alarm does not stop changes of users and roles
      done = true;
      return last;
    } finally {
      if (halts && !done) {
        Halt.end(source);
      }
    }
  }

  @Override
  public void close() {
    renewing.interrupt();
    changes.close();
  }
}
