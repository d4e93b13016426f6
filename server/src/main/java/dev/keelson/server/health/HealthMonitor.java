package dev.keelson.server.health;

import dev.keelson.api.peer.Ping;
import dev.keelson.raft.Input;
import dev.keelson.raft.RaftStatus;
import java.time.Duration;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Gathers the facts at each tick, and carries out the decision of the {@link HealthPolicy}. Nothing
 * else suspends replication or changes the leader automatically. Owned by the replica thread.
 */
public final class HealthMonitor {
  private final HealthPolicy policy;
  private final MemberHealth health;
  private final PeerReports transport;
  private final LongSupplier walLatencyNanos;
  private final Consumer<Input> raft;
  private final ProgressMeter meter;

  /**
   * A monitor that has not decided yet.
   *
   * @param raft steps the Raft node
   */
  public HealthMonitor(
      HealthPolicy policy,
      MemberHealth health,
      PeerReports transport,
      LongSupplier walLatencyNanos,
      Consumer<Input> raft) {
    this.policy = policy;
    this.health = health;
    this.transport = transport;
    this.walLatencyNanos = walLatencyNanos;
    this.raft = raft;
    this.meter = new ProgressMeter(policy);
  }

  public void tick(RaftStatus status, Stages stages) {
    var peers = peers(status);
    boolean reachesLeader =
        status.isLeader()
            || (status.hasLeader() && transport.isConnected(status.leaderId(), Duration.ZERO));
    var progress = meter.tick(status, stages, peers, reachesLeader);
    long walMicros = walLatencyNanos.getAsLong() / 1_000;
    var own = health.facts(meter.conditions(progress), progress, walMicros, stages.unsyncedBytes());
    report(own, peers, status);
    var previous = health.decision();
    var next = policy.decide(previous, own, peers, status);
    health.publish(next);
    HealthLog.changed(previous, next, status, stages);
    transport.suspendReplication(next.space().isSuspended());
    if (status.isLeader()) {
      raft.accept(new Input.PreferSuccessors(next.leadership().successors()));
      next.leadership()
          .handover()
          .ifPresent(
              why -> {
                HealthLog.handover(next, own, peers);
                raft.accept(
                    why.isImmediate()
                        ? new Input.StepDown()
                        : new Input.TransferLeadership(next.leadership().successors().getFirst()));
              });
    }
  }

  private Peers peers(RaftStatus status) {
    var reports = new TreeMap<Long, Report>();
    for (long id : status.configuration().members()) {
      transport.reportOf(id).ifPresent(report -> reports.put(id, report));
    }
    return new Peers(status.id(), status.configuration(), reports, policy.timeoutMillis());
  }

  private void report(Facts own, Peers peers, RaftStatus status) {
    var progress = own.progress();
    var pace =
        Ping.Pace.newBuilder()
            .setLagMillis(progress.peak())
            .setWalLatencyMicros(own.walLatencyMicros())
            .setCommitIndex(status.commitIndex())
            .setLeaderless(own.has(Condition.NO_LEADER));
    transport.report(Report.encode(own.conditions(), pace.build(), peers.supporters()));
    if (Math.max(progress.lag(), progress.uncommitted()) > policy.toleratedMillis()) {
      transport.requestReports();
    }
  }

  /** TM-pause: another member may lead by now, so this needs no decision. */
  public void resumedAfterPause() {
    raft.accept(new Input.StepDown());
  }

  /** A leader would miss the changes of leases in them, and may reload those only in a new term. */
  public void skipsEntries() {
    raft.accept(new Input.StepDown());
  }

  /** Whether the apply loop has entries, and applied none between the last two ticks. */
  public boolean isApplyWaiting() {
    return meter.isWaiting();
  }

  /** Whether they wait for a long command that makes progress. */
  public boolean isInLongCommand() {
    return meter.isInLongCommand();
  }
}
