package dev.keelson.cli.migrate;

import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.migration.MigrationState;
import dev.keelson.api.migration.MigrationState.Role;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Follows the source with a target that was restored from a snapshot of it. The target's own
 * revision shows where to continue, so nothing else must be remembered. Used by one thread.
 */
public final class Migration implements AutoCloseable {
  private static final Duration WAIT_FOR_CHANGES = Duration.ofMillis(200);

  /** Not longer, because the source may compact what is still to be copied. */
  private static final long FIRST_COMPARISON_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int LOOKS_PER_RECONCILIATION = 5;

  private final Cluster source;
  private final Target target;
  private final Consumer<News> report;
  private final Timing timing;
  private final Retries retries;
  private final Lag lag = new Lag();
  private final Replay replay;
  private final ChangeFeed changes;
  private final Compactions compactions;
  private final RollingComparison comparison;
  private final Deque<Revision> pending = new ArrayDeque<>();
  private final long sourceId;
  private long lookedNanos;
  private int looks;
  private Optional<ProgressRecord> progress = Optional.empty();
  private boolean isSourceHalted;

  private Migration(
      Cluster source,
      Target target,
      Consumer<News> report,
      Timing timing,
      Retries retries,
      Duration compareInterval)
      throws InterruptedException {
    this.source = source;
    this.target = target;
    this.report = report;
    this.timing = timing;
    this.retries = retries;
    this.sourceId = Calls.await(Calls.header(source)).getClusterId();
    this.lookedNanos = timing.nanos();
    long reached = Calls.revision(target.writes());
    this.replay = new Replay(target.writes(), target.leases(), retries, reached);
    this.changes = source.changes(reached + 1);
    this.compactions = new Compactions(source, target.writes());
    this.comparison = new RollingComparison(source, target.writes(), timing, compareInterval);
  }

  /** Makes sure that the target is a copy of the source, and protects it from then on. */
  public static Migration begin(
      Cluster source,
      Cluster cluster,
      Consumer<News> report,
      Timing timing,
      Duration compareInterval)
      throws InterruptedException, MigrationException {
    requireCopy(source, cluster);
    var retries = new Retries(report, timing);
    var target = new Target(source, cluster, timing, retries);
    boolean wasHalted = target.keepLeases();
    try {
      var migration = new Migration(source, target, report, timing, retries, compareInterval);
      migration.compareFirst();
      migration.warnOfChangedUsers();
      return migration;
    } catch (InterruptedException | MigrationException | RuntimeException e) {
      try (target) {
        if (wasHalted) {
          target.pause();
        }
      } catch (CallFailedException second) {
        e.addSuppressed(second);
      }
      throw e;
    }
  }

  /** Why the target cannot follow yet; empty if it can, or never will. */
  public static Optional<String> missing(Cluster source, Cluster target)
      throws InterruptedException {
    long newest = Calls.revision(source);
    try {
      return Calls.revision(target) == 1 && newest > 1
          ? Optional.of("it is empty")
          : Optional.empty();
    } catch (CallFailedException e) {
      return Optional.of(e.orThrowIfDenied().reason());
    }
  }

  /** Checks only the roles and the revisions, which is quick. */
  static void requireCopy(Cluster source, Cluster target)
      throws InterruptedException, MigrationException {
    requireRoles(source, target);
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
    if (!Calls.hasRevision(source, reached)) {
      throw new MigrationException(
          ("the old cluster has compacted its changes since revision %d. Restore the new members"
                  + " from a new snapshot, after you have deleted the old file")
              .formatted(reached));
    }
  }

  private static void requireRoles(Cluster source, Cluster target)
      throws InterruptedException, MigrationException {
    if (Standby.hasRole(source, Role.STANDBY)) {
      throw new MigrationException(
          "--endpoints names the standby of a migration: pass the old cluster in --endpoints, and"
              + " the new one as the argument. If it became a standby by mistake, run"
              + " `keelson migrate --release` with its endpoints as the argument");
    }
    var state = Standby.stateOf(target).orElse(MigrationState.getDefaultInstance());
    if (state.getRole() == Role.PROMOTED) {
      throw new MigrationException(
          "the new cluster has already replaced cluster %x, and clients may use it"
              .formatted(state.getSourceClusterId()));
    }
    var wanted = Standby.following(source);
    if (state.getRole() == Role.STANDBY && !state.equals(wanted)) {
      throw new MigrationException(
          ("the new cluster follows cluster %x, but --endpoints names cluster %x, or a restored"
               + " copy of it. Correct --endpoints, or restore the new members from a new snapshot")
              .formatted(state.getSourceClusterId(), wanted.getSourceClusterId()));
    }
  }

  private void compareFirst() throws InterruptedException, MigrationException {
    long revision = replay.reached();
    LastRevisions.requireEqual(source, target.writes(), revision);
    long start = timing.nanos();
    var all = OptionalLong.empty();
    while (all.isEmpty() && timing.nanos() - start < FIRST_COMPARISON_NANOS) {
      all = comparison.advance(revision);
    }
    target.protect(source, revision, report);
    long keys = all.orElse(comparison.keys());
    report.accept(
        new News(
            News.Event.COMPARED,
            "the new cluster is a copy of revision %d: %d keys compared".formatted(revision, keys),
            Map.of("revision", revision, "keys", keys)));
  }

  private void warnOfChangedUsers() throws InterruptedException {

    var old = Access.of(source);
    var copy = Access.of(target.writes());
    String difference = old.difference(copy);
    if (!difference.isEmpty()) {
      report.accept(News.warning(Access.advice(difference)));
    } else if (!old.users().isEmpty() && old.changesAheadOf(copy) > 0) {
      report.accept(
          News.warning(
              "passwords may have changed since the snapshot. The cut-over copies them, unless the"
                  + " old cluster is lost by then"));
    }
  }

  Target target() {
    return target;
  }

  Retries retries() {
    return retries;
  }

  /** The last revision that the target has for certain. */
  long reached() {
    return replay.reached();
  }

  /** Follows the source until this thread is interrupted. */
  public void follow() throws MigrationException, InterruptedException {
    try {
      while (true) {
        step();
        requireNoOtherCutOver();
      }
    } catch (InterruptedException e) {
      pause();
    } catch (MigrationException | CallFailedException e) {
      pauseAfter(e);
      throw e;
    }
  }

  /** A follower must not renew the leases of, or halt, a cluster that clients use. */
  private void requireNoOtherCutOver() throws MigrationException {
    if (isSourceHalted && lag.revisions(replay.reached()) == 0) {
      throw new MigrationException(
          "a cut-over has blocked writes to the old cluster: finish it with --cut-over, or abandon"
              + " it with "
              + source.disarmCommand());
    }
  }

  /** Leaves the target so that a later run can continue. */
  void pause() throws InterruptedException {
    if (!target.isStandby() && mayBeInUse()) {
      report.accept(
          News.warning(
              "stopped; the new cluster still accepts writes, because clients may have"
                  + " switched to it"));
      return;
    }
    target.pause();
    long reached = target.isStandby() ? replay.reached() : Calls.revision(target.writes());
    report.accept(
        new News(
            News.Event.PAUSED,
            ("stopped at revision %d; run the same command to resume. Until then the new"
                    + " cluster accepts no writes")
                .formatted(reached),
            Map.of("revision", reached)));
  }

  private boolean mayBeInUse() throws InterruptedException {
    try {
      return new EarlierCutOver(source, target.writes()).isComplete(OptionalLong.empty())
          || Calls.revision(target.writes()) > Calls.revision(source);
    } catch (CallFailedException e) {
      return isSourceHalted || hasOwnRevisions(); // otherwise its leases must outlast the outage
    }
  }

  private boolean hasOwnRevisions() throws InterruptedException {
    try {
      return Calls.revision(target.writes()) > replay.sent();
    } catch (CallFailedException e) {
      return false;
    }
  }

  /** The operator may have to fix something before the migration can continue. */
  void pauseAfter(Exception failure) throws InterruptedException {
    try {
      pause();
    } catch (CallFailedException e) {
      failure.addSuppressed(e);
    }
  }

  /** Copies what has changed, or waits briefly for changes. */
  void step() throws InterruptedException, MigrationException {
    step(WAIT_FOR_CHANGES);
  }

  private void step(Duration wait) throws InterruptedException, MigrationException {
    try {
      copy(wait);
      look();
    } catch (CallFailedException e) {
      if (!target.isStandby() && hasOwnRevisions()) {
        throw Replay.foreign(replay.sent() + 1);
      }
      retries.after(e);
    }
  }

  /** A revision stays pending if a call fails before it was sent. */
  private void copy(Duration wait) throws InterruptedException, MigrationException {
    if (pending.isEmpty()) {
      pending.addAll(changes.next(Duration.ZERO));
    }
    if (pending.isEmpty()) {
      replay.settle();
      pending.addAll(changes.next(wait));
    }
    target.leases().findRegranted(pending);
    target.leases().provide(pending);
    while (!pending.isEmpty()) {
      replay.add(pending.getFirst());
      pending.removeFirst();
    }
  }

  /** Runs slow work on another thread, because the source may compact what is not copied yet. */
  <T> T whileFollowing(Retries.Work<T> work) throws InterruptedException, MigrationException {
    var task = new FutureTask<>(work::run);
    Thread.ofPlatform().name("migrate-check").daemon().start(task);
    try {
      try {
        while (!task.isDone()) {
          step();
        }
      } catch (CallFailedException e) {
        var _ = task.get(); // its failure may explain this one
        throw e;
      }
      return task.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof MigrationException refusal) {
        throw refusal;
      }
      throw e.getCause() instanceof CallFailedException failure
          ? failure
          : new IllegalStateException(e);
    } finally {
      task.cancel(true);
    }
  }

  /** Records the source's members and the lag, now and from now on. */
  void recordIn(ProgressRecord record) throws InterruptedException {
    progress = Optional.of(record);
    lag.sample(Calls.revision(source), timing.nanos());
    recordProgress();
  }

  private void recordProgress() throws InterruptedException {
    if (progress.isPresent()) {
      progress
          .get()
          .update(
              sourceId,
              Calls.members(source),
              target,
              lag.seconds(replay.reached(), timing.nanos()));
    }
  }

  /** Copies the next changes, and returns when the target has them. */
  void copyAndSettle(Duration wait) throws InterruptedException, MigrationException {
    copy(wait);
    replay.settle();
  }

  void copyCompactions() throws InterruptedException {
    compactions.copy(replay.reached());
  }

  /** Compares all keys without pauses, and keeps copying between the pages. */
  void compareAll() throws InterruptedException, MigrationException {
    comparison.restart();
    do {
      step(Duration.ZERO);
    } while (!retries.get(this::comparePage));
  }

  private boolean comparePage() throws InterruptedException, MigrationException {
    var all = comparison.advance(replay.reached());
    if (all.isPresent()) {
      report.accept(
          new News(
              News.Event.COMPARED,
              "compared %d keys up to revision %d: no differences"
                  .formatted(all.getAsLong(), replay.reached()),
              Map.of("revision", replay.reached(), "keys", all.getAsLong())));
    }
    return all.isPresent();
  }

  /** Once a second, copies what a watch does not report, and reports the lag. */
  private void look() throws InterruptedException, MigrationException {
    long now = timing.nanos();
    if (now - lookedNanos < LOOK_NANOS) {
      return;
    }
    lookedNanos = now;
    long reached = replay.reached();
    isSourceHalted = Halt.isOn(source); // first, so that the revision is final
    lag.sample(requireSameSource(reached).getRevision(), now);
    compactions.copy(reached);
    if (looks++ % LOOKS_PER_RECONCILIATION == 0) {
      replay.settle();
      target.leases().reconcile();
      recordProgress();
    }
    if (comparison.isDue() && comparePage()) {
      warnOfChangedUsers();
    }
    reportProgress(now);
  }

  private ResponseHeader requireSameSource(long reached)
      throws InterruptedException, MigrationException {
    var header = Calls.await(Calls.header(source));
    if (header.getClusterId() != sourceId || header.getRevision() < reached) {
      throw new MigrationException(
          ("the old cluster was restored or replaced: --endpoints led to cluster %x at revision %d,"
                  + " and now leads to cluster %x at revision %d")
              .formatted(sourceId, reached, header.getClusterId(), header.getRevision()));
    }
    return header;
  }

  private void reportProgress(long now) {
    long reached = replay.reached();
    long revisions = lag.revisions(reached);
    long seconds = lag.seconds(reached, now);
    var figures =
        new HashMap<>(Map.of("revision", reached, "behind", revisions, "behind_seconds", seconds));
    var compared = comparison.secondsSincePass();
    compared.ifPresent(age -> figures.put("compared_seconds_ago", age));
    String text =
        "revision %d, %d revisions%s behind, %d leases, %s"
            .formatted(
                reached,
                revisions,
                seconds > 0 ? " or " + seconds + " s" : "",
                target.leases().count(),
                compared.isPresent()
                    ? "no differences " + compared.getAsLong() + " s ago"
                    : comparison.keys() + " keys compared so far");
    report.accept(new News(News.Event.FOLLOWING, text, figures));
  }

  @Override
  public void close() {
    target.close();
    changes.close();
  }
}
