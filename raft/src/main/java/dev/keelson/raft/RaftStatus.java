package dev.keelson.raft;

import dev.keelson.raft.membership.Configuration;

/**
 * The node's state after a step, for the rest of the member.
 *
 * @param leaderId 0 if none is known
 * @param lastIndex the end of the log, durable or not
 * @param durableIndex the end of the part of the log that this member has synced
 * @param readyToStop whether this member is stopping and no leadership transfer is under way any
 *     more
 */
public record RaftStatus(
    long id,
    Role role,
    long term,
    long leaderId,
    long commitIndex,
    long appliedIndex,
    long lastIndex,
    long durableIndex,
    Configuration configuration,
    boolean readyToStop) {

  public boolean hasLeader() {
    return leaderId != 0;
  }

  public boolean isLeader() {
    return role == Role.LEADER;
  }
}
