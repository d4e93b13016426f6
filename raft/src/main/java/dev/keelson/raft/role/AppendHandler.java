package dev.keelson.raft.role;

import dev.keelson.raft.Entry;
import dev.keelson.raft.Invariant;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.LostEntries;
import dev.keelson.raft.Message;

/** Handles append requests, heartbeats and snapshots of the term's leader (Raft 5.3). */
final class AppendHandler {
  private final MemberState member;
  private final RoleTransitions transitions;
  private final SnapshotInstallation installation;

  // What the last acceptance told a leader.
  private long acceptedTerm;
  private long acceptedIndex;

  // What the last heartbeat said that this member has acknowledged.
  private long confirmedTerm;
  private long confirmedIndex;

  AppendHandler(
      MemberState member, RoleTransitions transitions, SnapshotInstallation installation) {
    this.member = member;
    this.transitions = transitions;
    this.installation = installation;
  }

  void append(Message.AppendRequest request) {
    if (installation.isRunning()) {
      // No answer: the leader sends again later, and must not take the old log for the present one.
      return;
    }
    var log = member.log;
    var previous = request.previous();
    requireCommittedAtLeader(request.from(), previous);
    if (previous.index() < log.commit()) {
      // Late or duplicated. What is committed here is in the leader's log as well.
      request
          .entries()
          .forEach(entry -> requireCommittedAtLeader(request.from(), entry.position()));
      accept(request.from(), log.commit());
      return;
    }
    if (!log.holds(previous)) {
      if (confirmedTerm == member.term() && previous.index() <= confirmedIndex) {
        throw LostEntries.here(request.from(), previous.index(), log.lastIndex());
      }
      member.effects.send(
          new Message.AppendRejected(
              member.id(),
              request.from(),
              member.term(),
              previous.index(),
              log.sharedAtMost(previous)));
      return;
    }
    long verified = previous.index() + request.entries().size();
    appendNew(request);
    long committed = log.commit();
    // Commit only what this request proved to match: later entries here may differ from the
    // leader's.
    member.commitTo(Math.min(request.commit(), verified));
    // An answer to a mere commit index would repeat the last one. If that was lost, the leader asks
    // again, and is answered as soon as its request commits nothing more.
    if (!request.entries().isEmpty() || log.commit() == committed || !hasAccepted(verified)) {
      accept(request.from(), verified);
    }
  }

  private void requireCommittedAtLeader(long leader, LogPosition theirs) {
    var log = member.log;
    if (log.contradictsCommitted(theirs)) {
      long ownTerm = log.termAt(Math.max(theirs.index(), log.firstIndex() - 1));
      throw LostEntries.contradicted(leader, theirs, ownTerm, log.commit());
    }
  }

  /** Skips entries that are there already: a late request must not truncate what came after. */
  private void appendNew(Message.AppendRequest request) {
    var entries = request.entries();
    var log = member.log;
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      Invariant.check(
          entry.index() == request.previous().index() + 1 + i && entry.term() <= request.term(),
          "invalid entry (%d, %d) at position %d after %s in term %d",
          entry.term(),
          entry.index(),
          i,
          request.previous(),
          request.term());
      if (entry.index() > log.lastIndex() || log.termAt(entry.index()) != entry.term()) {
        if (member.append(entries.subList(i, entries.size()))) {
          transitions.configurationChanged();
        }
        return;
      }
    }
  }

  private boolean hasAccepted(long matchIndex) {
    return acceptedTerm == member.term() && acceptedIndex == matchIndex;
  }

  private void accept(long leader, long matchIndex) {
    acceptedTerm = member.term();
    acceptedIndex = matchIndex;
    var answer = new Message.AppendAccepted(member.id(), leader, member.term(), matchIndex);
    if (matchIndex <= member.log.durableIndex()) {
      member.effects.send(answer);
    } else {
      member.effects.promise(answer);
    }
  }

  void heartbeat(Message.Heartbeat heartbeat) {
    // The leader never sends a commit index above what it knows this member to hold.
    var log = member.log;
    long commit = heartbeat.commit();
    if (commit > log.lastIndex()) {
      throw LostEntries.here(heartbeat.from(), commit, log.lastIndex());
    }
    confirmedTerm = member.term();
    confirmedIndex = commit;
    if (commit > log.commit() && isKnownToMatch(commit)) {
      member.commitTo(commit);
    }
    member.effects.send(
        new Message.HeartbeatResponse(
            member.id(), heartbeat.from(), member.term(), heartbeat.readRound(), member.stopping));
  }

  /**
   * An old copy of the disk may hold other entries than those that the leader saw acknowledged.
   * They must not be committed on the leader's word.
   */
  private boolean isKnownToMatch(long index) {
    return (acceptedTerm == member.term() && acceptedIndex >= index)
        || (!installation.isRunning() && member.log.termAt(index) == member.term());
  }

  void snapshotArrived(Message.SnapshotArrived message) {
    if (!installation.isRunning()) {
      requireCommittedAtLeader(message.from(), message.snapshot().position());
    }
    installation.arrived(message);
  }
}
