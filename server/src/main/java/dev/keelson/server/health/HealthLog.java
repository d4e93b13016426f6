package dev.keelson.server.health;

import dev.keelson.raft.RaftStatus;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each change of a decision once. */
final class HealthLog {
  private static final Logger log = LoggerFactory.getLogger(HealthMonitor.class);

  private HealthLog() {}

  static void changed(Decision before, Decision now, RaftStatus status, Stages stages) {
    stalls(before.progress(), now.progress(), status, stages);
    if (now.isShedding() && !before.isShedding()) {
      log.warn(
          "shedding clients, because the other members keep up: {}",
          Shedding.describe(now.progress()));
    } else if (before.isShedding() && !now.isShedding()) {
      log.warn(
          "serving clients again, because {}",
          now.shedding().keepsUp()
              ? "this member keeps up"
              : "the other members do not form a healthy quorum");
    }
    if (now.shedding().isCutOff() && !before.shedding().isCutOff()) {
      log.info(
          "shedding clients, because this member {}",
          now.space().mayLeave() ? "is low on disk space" : "cannot reach a leader");
    } else if (before.shedding().isCutOff() && !now.shedding().isCutOff()) {
      log.info("serving clients again");
    }
    if (now.space().isSuspended() && !before.space().isSuspended()) {
      log.warn(
          "replication suspended: this member is low on disk space, and a majority can"
              + " continue without it");
    } else if (before.space().isSuspended() && !now.space().isSuspended()) {
      log.info(
          now.conditions().contains(Condition.DISK_LOW)
              ? "replication resumed on this member, because the other members may need it"
              : "replication resumed on this member");
    }
    if (now.conditions().contains(Condition.CANNOT_COMMIT)
        && !before.conditions().contains(Condition.CANNOT_COMMIT)) {
      log.warn(
          "this leader cannot commit ms={}: a majority of the voters is stalled or unreachable",
          now.progress().uncommitted());
    }
  }

  private static void stalls(Progress before, Progress now, RaftStatus status, Stages stages) {
    if (now.isWalStalled() && !before.isWalStalled()) {
      log.error("WAL disk is stalled ms={}", Math.max(now.wal(), stages.walBusyMillis()));
    } else if (before.isWalStalled() && !now.isWalStalled()) {
      log.warn("WAL disk has recovered");
    }
    if (now.isApplyStalled() && !before.isApplyStalled()) {
      log.error(
          "apply loop is stalled applied={} committed={}: this member cannot be the leader",
          status.appliedIndex(),
          stages.handedIndex());
    } else if (before.isApplyStalled() && !now.isApplyStalled()) {
      log.warn("apply loop resumed index={}", status.appliedIndex());
    }
  }

  static void handover(Decision decision, Facts own, Peers peers) {
    var successors = decision.leadership().successors();
    String to = successors.stream().map(Long::toHexString).collect(Collectors.joining(","));
    switch (decision.leadership().handover().orElseThrow()) {
      case NO_MAJORITY, NO_COMMIT ->
          log.warn("giving up leadership, because other members can commit candidates={}", to);
      case STALLED ->
          log.warn(
              "giving up leadership, because {} candidates={}",
              Shedding.describe(own.progress()),
              to);
      case CORRUPT ->
          log.warn("transferring leadership, because this member is corrupt candidates={}", to);
      case DISK_LOW ->
          log.warn("transferring leadership, because disk space is low candidates={}", to);
      case SLOW_DISK ->
          log.warn(
              "transferring leadership to a member with a faster disk to={} wal_latency_ms={}"
                  + " peer_wal_latency_ms={}",
              to,
              own.walLatencyMicros() / 1e3,
              peers.paceOf(successors.getFirst()).getWalLatencyMicros() / 1e3);
    }
  }
}
