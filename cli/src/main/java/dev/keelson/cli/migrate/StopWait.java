package dev.keelson.cli.migrate;

import dev.keelson.api.etcdserverpb.AlarmRequest;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Waits until the old cluster can no longer serve. Used by one thread. */
final class StopWait {
  /** etcd serves its open streams for up to 7 s after it has closed its client port. */
  static final Duration CLOSING_TIME = Duration.ofSeconds(10);

  private static final Duration FIRST_PAUSE = Duration.ofMillis(50);

  /** A member with TLS logs each probe, so an operator who takes long gets fewer of them. */
  private static final Duration LATER_PAUSE = Duration.ofMillis(500);

  private static final long EAGER_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Cluster source;
  private final Addresses addresses;
  private final CutOver.Options options;
  private final Timing timing;
  private final CutOverRecord record;

  private CompletableFuture<Integer> command = CompletableFuture.completedFuture(0);

  /** Not awaited, because a call to a stopped cluster takes its whole timeout. */
  private CompletableFuture<Boolean> resumed = CompletableFuture.completedFuture(false);

  StopWait(
      Cluster source,
      Addresses addresses,
      CutOver.Options options,
      Timing timing,
      CutOverRecord record) {
    this.source = source;
    this.addresses = addresses;
    this.options = options;
    this.timing = timing;
    this.record = record;
  }

  /** The old cluster has changed, or can change, after its last revision was copied. */
  boolean hasResumed() {
    return resumed.getNow(false);
  }

  /** Starts the operator's command, unless the old cluster is stopped already. */
  void startCommand(CutOver.Command stop) throws MigrationException {
    if (record.members().state(addresses) == OldMembers.State.RUNNING) {
      command = stop.start();
    }
  }

  /** The command must not stop an old cluster that accepts writes again. */
  void killCommand() {
    command.cancel(true);
  }

  /**
   * The exit code of a command that still ran when the old cluster had stopped; -1 on a timeout.
   */
  int awaitCommand() throws InterruptedException {
    return Calls.await(
        command
            .copy()
            .completeOnTimeout(-1, options.stopTimeout().toMillis(), TimeUnit.MILLISECONDS));
  }

  void await() throws InterruptedException, MigrationException {
    long start = timing.nanos();
    long closingSince = start;
    while (true) {
      int exitCode = command.getNow(0); // first, so that the state shows the command's effect
      var state = record.members().state(addresses);
      long now = timing.nanos();
      if (hasResumed()) {
        throw new MigrationException(
            "the cut-over was abandoned: the old cluster accepts writes again after revision "
                + record.revision());
      }
      if (state == OldMembers.State.STOPPED
          || (state == OldMembers.State.CLOSING && now - closingSince >= CLOSING_TIME.toNanos())) {
        return;
      }
      if (state != OldMembers.State.CLOSING) {
        closingSince = now;
        requireStopIsPossible(exitCode, now - start);
      }
      checkSource();
      timing.pause(now - start < EAGER_NANOS ? FIRST_PAUSE : LATER_PAUSE);
    }
  }

  private void requireStopIsPossible(int exitCode, long waitedNanos) throws MigrationException {
    if (exitCode != 0) {
      throw new MigrationException("--stop-command failed with exit code " + exitCode);
    }
    if (waitedNanos > options.stopTimeout().toNanos()) {
      throw new MigrationException(
          "the old cluster (%s) did not stop within --stop-timeout (%d s)"
              .formatted(
                  record.members().notStopped(addresses).clientUrls(),
                  options.stopTimeout().toSeconds()));
    }
  }

  private void checkSource() {
    if (!resumed.isDone() || hasResumed()) {
      return;
    }
    long id = record.members().clusterId();
    if (options.halts()) {
      var list = AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.GET).build();
      resumed =
          Calls.header(source)
              .thenCompose(
                  header ->
                      header.getClusterId() != id
                          ? CompletableFuture.completedFuture(false)
                          : source
                              .read(MaintenanceGrpc.getAlarmMethod(), list)
                              .thenApply(found -> !found.getAlarmsList().contains(Halt.ALARM)))
              .exceptionally(_ -> false);
    } else {
      resumed =
          Calls.header(source)
              .thenApply(
                  header ->
                      header.getClusterId() == id && header.getRevision() != record.revision())
              .exceptionally(_ -> false);
    }
  }
}
