package dev.keelson.cli.migrate;

import dev.keelson.api.etcdserverpb.AlarmMember;
import dev.keelson.cli.migrate.CutOverRecord.Stage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Moves the ownership of the data. It blocks writes to the old cluster, copies the rest, waits
 * until the old cluster has stopped, and only then lets clients use the new one. Used by one
 * thread.
 */
final class CutOver {
  /** The cut-over begins within this many revisions: the rest takes a fraction of a second. */
  private static final long NEAR = 200;

  /** A member of either cluster may fail while writes are blocked. */
  private static final Duration COPY_TIMEOUT = Duration.ofSeconds(15);

  private static final Duration WAIT_FOR_CHANGES = Duration.ofMillis(200);

  /**
   * Starts the operator's command, and returns its exit code. Cancelling that kills the command.
   */
  @FunctionalInterface
  interface Command {
    CompletableFuture<Integer> start() throws MigrationException;
  }

  /**
   * How to cut over.
   *
   * @param halts whether to block writes to the source; otherwise the operator has stopped all
   *     writers
   * @param file for the {@link CutOverRecord}
   */
  record Options(boolean halts, Optional<Command> stopCommand, Duration stopTimeout, Path file) {
    /** Without writers, nobody holds a lock that a running old cluster could renew. */
    boolean awaitsStop() {
      return halts || stopCommand.isPresent();
    }
  }

  private final Cluster source;
  private final Addresses addresses;
  private final Options options;
  private final Consumer<News> report;
  private final Timing timing;

  /** Whether the operator may have begun to stop the old cluster and to start using the new one. */
  private boolean mustNotPause;

  CutOver(
      Cluster source, Addresses addresses, Options options, Consumer<News> report, Timing timing) {
    this.source = source;
    this.addresses = addresses;
    this.options = options;
    this.report = report;
    this.timing = timing;
  }

  /** Returns false if this thread was interrupted in time: the migration can then be resumed. */
  boolean run(Migration migration) throws InterruptedException, MigrationException {
    try {
      var access = prepare(migration);
      var target = migration.target();
      var members =
          options.awaitsStop()
              ? OldMembers.find(source, addresses, target.writes())
              : new OldMembers(Calls.await(Calls.header(source)).getClusterId(), 0, List.of());
      if (options.halts() && options.stopCommand().isEmpty()) {
        report.accept(
            News.warning(
                ("writes to the old cluster will now be blocked until you stop all of its members,"
                        + " for up to %d s (--stop-timeout). Scripts must pass --stop-command or"
                        + " --writers-stopped")
                    .formatted(options.stopTimeout().toSeconds())));
      }
      catchUp(migration);
      long targetId = Calls.await(Calls.header(target.writes())).getClusterId();
      var record = save(new CutOverRecord(Stage.BEGUN, targetId, 0, members));
      long start = timing.nanos();
      finish(target, copyRest(migration, access, record), OptionalLong.of(start));
      return true;
    } catch (InterruptedException e) {
      if (mustNotPause) {
        throw e;
      }
      migration.pause();
      return false;
    } catch (MigrationException | CallFailedException e) {
      if (!mustNotPause) {
        migration.pauseAfter(e);
      }
      throw e;
    }
  }

  /** Returns the users and roles of the source and the target, as they were compared. */
  private List<Access> prepare(Migration migration)
      throws InterruptedException, MigrationException {
    var target = migration.target();
    var _ = requireSameAccess(target); // fails before the keys are compared
    migration.compareAll();
    var old = requireSameAccess(target).getFirst();
    copyPasswords(migration, old);
    var access = List.of(old, Access.of(target.writes()));
    if (access.getLast().quotas().isEmpty()
        && old.quotas().filter(rules -> !rules.isEmpty()).isPresent()) {
      report.accept(
          News.warning("the new cluster does not support quotas, so they will not be enforced"));
    }
    for (AlarmMember alarm : Halt.alarms(source)) {
      if (!alarm.equals(Halt.ALARM)) {
        report.accept(
            News.warning(
                "the old cluster has the alarm %s of member %x, which is not copied"
                    .formatted(alarm.getAlarm(), alarm.getMemberID())));
      }
    }
    migration.copyAndSettle(Duration.ZERO);
    target.leases().reconcile();
    target.leases().findAllRegranted(); // one call for each lease, so before the writes stop
    return access;
  }

  private void catchUp(Migration migration) throws InterruptedException, MigrationException {
    while (migration.retries().get(() -> Calls.revision(source)) - migration.reached() > NEAR) {
      migration.step();
    }
  }

  private List<Access> requireSameAccess(Target target)
      throws InterruptedException, MigrationException {
    var both = List.of(Access.of(source), Access.of(target.writes()));
    String difference = both.getFirst().difference(both.getLast());
    if (!difference.isEmpty()) {
      throw new MigrationException(Access.advice(difference));
    }
    return both;
  }

  private static List<OptionalLong> changes(List<Access> clusters) {
    return clusters.stream().map(Access::changes).toList();
  }

  private void copyPasswords(Migration migration, Access old)
      throws InterruptedException, MigrationException {
    if (old.users().isEmpty()) {
      return;
    }
    var copied = migration.whileFollowing(new Passwords(source, migration.target().writes())::copy);
    if (!copied.isEmpty()) {
      report.accept(
          News.warning("copied the old cluster's passwords of " + Passwords.names(copied)));
    }
    if (old.changes().isEmpty()) {
      report.accept(
          News.warning("etcd 3.4 does not report changes of passwords: make none from now on"));
    }
  }

  private CutOverRecord copyRest(Migration migration, List<Access> access, CutOverRecord begun)
      throws InterruptedException, MigrationException {
    var retries = migration.retries();
    retries.limitTo(COPY_TIMEOUT);
    try {
      long last = retries.get(this::lastRevision);
      while (migration.reached() < last) {
        if (retries.isOver()) {
          throw new MigrationException("timed out copying the last changes; run the command again");
        }
        var _ = retries.get(() -> copy(migration, WAIT_FOR_CHANGES));
      }
      var _ = retries.get(() -> copyStateAndCheck(migration, access));
      return save(begun.at(Stage.COPIED, migration.reached()));
    } catch (InterruptedException | MigrationException | CallFailedException e) {
      resumeWrites();
      throw e;
    } finally {
      retries.removeLimit();
    }
  }

  private long lastRevision() throws InterruptedException {
    if (options.halts()) {
      Halt.begin(source);
    }
    return Calls.revision(source);
  }

  private static long copy(Migration migration, Duration wait)
      throws InterruptedException, MigrationException {
    migration.copyAndSettle(wait);
    return migration.reached();
  }

  private long copyStateAndCheck(Migration migration, List<Access> access)
      throws InterruptedException, MigrationException {
    var leases = migration.target().leases();
    leases.reconcile();
    leases.regrantRest();
    migration.copyCompactions();
    // The alarm does not stop changes of users and roles.
    if (!changes(requireSameAccess(migration.target())).equals(changes(access))) {
      throw new MigrationException(
          "users or roles have changed during the cut-over: run the command again");
    }
    long last = Calls.revision(source);
    if (last != migration.reached()) {
      throw new MigrationException(
          ("a client is still writing to the old cluster: its revisions %d to %d are not in the"
                  + " new cluster")
              .formatted(migration.reached() + 1, last));
    }
    return last;
  }

  /** Completes the cut-over of an earlier run, whose changes are all copied. */
  void resume(Target target, CutOverRecord record) throws InterruptedException, MigrationException {
    try {
      finish(target, record, OptionalLong.empty());
    } catch (InterruptedException | MigrationException e) {
      if (!mustNotPause) {
        target.pause();
      }
      throw e;
    }
  }

  private void finish(Target target, CutOverRecord record, OptionalLong blockedAt)
      throws InterruptedException, MigrationException {
    long last = record.revision();
    var wait = new StopWait(source, addresses, options, timing, record);
    if (options.awaitsStop()) {
      awaitStop(wait, target, record);
    }
    mustNotPause = true;
    var _ = save(record.at(Stage.STOPPING, last));
    target.promote(last, false);
    var figures = new HashMap<>(Map.of("revision", last));
    String text = "switch clients to the new cluster: the old cluster's last revision is " + last;
    if (blockedAt.isPresent()) {
      long millis = TimeUnit.NANOSECONDS.toMillis(timing.nanos() - blockedAt.getAsLong());
      figures.put("milliseconds", millis);
      text += ", " + millis + " ms without writes";
    }
    var _ = save(record.at(Stage.DONE, last));
    report.accept(new News(News.Event.CUT_OVER, text, figures));
    reportKeys(target, last);
    int exitCode = wait.awaitCommand();
    if (exitCode != 0) {
      throw new MigrationException(
          ("the cut-over is complete, but --stop-command %s: make sure that the old cluster does"
                  + " not start again")
              .formatted(exitCode < 0 ? "is still running" : "failed with exit code " + exitCode));
    }
  }

  private void awaitStop(StopWait wait, Target target, CutOverRecord record)
      throws InterruptedException, MigrationException {
    report.accept(
        new News(
            News.Event.BLOCKED,
            "copied the last revision, %d; waiting until the old cluster is stopped: %s"
                .formatted(record.revision(), record.members().clientUrls()),
            Map.of("revision", record.revision())));
    try {
      if (options.stopCommand().isPresent()) {
        var _ = save(record.at(Stage.STOPPING, record.revision()));
        wait.startCommand(options.stopCommand().get());
      }
      wait.await();
    } catch (InterruptedException | MigrationException e) {
      wait.killCommand();
      if (wait.hasResumed()) {
        CutOverRecord.delete(options.file());
      } else {
        cancel(target, record);
      }
      throw e;
    }
  }

  private void cancel(Target target, CutOverRecord record)
      throws InterruptedException, MigrationException {
    boolean isServing = false;
    try {
      isServing = isServing(record);
    } finally {
      if (!isServing) {
        mustNotPause = !target.isStandby(); // the operator may have started it for clients
        report.accept(
            News.warning(
                "no cluster accepts writes, and the old one does not respond at --endpoints, or has"
                    + " no quorum. Stop its other members, and run the same command. To abandon the"
                    + " cut-over, delete "
                    + options.file()
                    + ", start its members and run "
                    + source.disarmCommand()));
      }
    }
    if (isServing) {
      resumeWrites();
    }
  }

  private boolean isServing(CutOverRecord record) throws InterruptedException {
    try {
      return Calls.await(Calls.header(source)).getClusterId() == record.members().clusterId();
    } catch (CallFailedException e) {
      return false;
    }
  }

  private void resumeWrites() throws InterruptedException, MigrationException {
    resumeWrites(source, options.file(), options.halts(), report);
  }

  /** Cancels a cut-over. */
  static void resumeWrites(Cluster source, Path file, boolean isHalted, Consumer<News> report)
      throws InterruptedException, MigrationException {
    CutOverRecord.delete(file);
    if (!isHalted) {
      return;
    }
    String outcome =
        "failed to allow writes to the old cluster again: run " + source.disarmCommand();
    try {
      Halt.end(source);
      outcome = "the cut-over is cancelled, and the old cluster accepts writes again";
    } catch (CallFailedException e) {
      outcome += " (" + e.reason() + ")";
    } finally {
      report.accept(News.warning(outcome)); // also after an interrupt
    }
  }

  /** All keys were compared before, and each later change has its original revision. */
  private void reportKeys(Target target, long last) throws InterruptedException {
    try {
      long keys = Calls.count(target.writes(), last);
      report.accept(
          new News(
              News.Event.DONE,
              "both clusters have the same %d keys at revision %d".formatted(keys, last),
              Map.of("revision", last, "keys", keys)));
    } catch (CallFailedException e) {
      report.accept(News.warning("failed to count the keys of the new cluster: " + e.reason()));
    }
  }

  private CutOverRecord save(CutOverRecord record) {
    try {
      record.write(options.file());
    } catch (IOException e) {
      report.accept(
          News.warning(
              ("failed to write %s (%s): if this command is killed, finish the cut-over with"
                      + " --old-cluster-stopped")
                  .formatted(options.file(), e)));
    }
    return record;
  }
}
