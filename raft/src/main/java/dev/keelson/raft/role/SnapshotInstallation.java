package dev.keelson.raft.role;

import dev.keelson.raft.Effect;
import dev.keelson.raft.Invariant;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.Message;
import dev.keelson.raft.SnapshotDescriptor;

/**
 * Replaces the log and the state machine by a leader's snapshot (Raft 7). Meanwhile the log is
 * neither read nor changed: appends are dropped, nothing is applied, and this member starts no
 * election.
 */
final class SnapshotInstallation {
  private final MemberState member;
  private boolean running;
  private LogPosition target = LogPosition.ZERO;

  SnapshotInstallation(MemberState member) {
    this.member = member;
  }

  boolean isRunning() {
    return running;
  }

  /**
   * Handles a snapshot that has arrived. Returns whether the commit index moved because the log
   * holds its content already.
   */
  boolean arrived(Message.SnapshotArrived message) {
    var position = message.snapshot().position();
    if (running) {
      return false;
    }
    if (position.index() <= member.log.commit()) {
      accept(message.from(), member.log.commit());
      return false;
    }
    if (member.log.holds(position)) {
      boolean moved = member.commitTo(position.index());
      accept(message.from(), position.index());
      return moved;
    }
    running = true;
    target = position;
    member.effects.add(new Effect.InstallSnapshot(message.snapshot()));
    return false;
  }

  void installed(SnapshotDescriptor snapshot, long leaderId) {
    var position = snapshot.position();
    Invariant.check(
        running && position.equals(target),
        "installed a snapshot at %s, but expected %s",
        position,
        target);
    running = false;
    member.log.resetTo(position);
    member.apply.resetTo(position.index());
    member.membership.reset(position.index(), snapshot.configuration());
    if (leaderId != 0) {
      accept(leaderId, position.index());
    }
  }

  private void accept(long leader, long matchIndex) {
    member.effects.promise(
        new Message.AppendAccepted(member.id(), leader, member.term(), matchIndex));
  }
}
