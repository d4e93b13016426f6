package dev.keelson.client;

import java.util.List;

/**
 * The status of a member.
 *
 * @param memberId the ID of the member
 * @param version the server version that the member reports
 * @param leader the ID of the leader known to the member, or 0 if there is none
 * @param raftTerm the member's current Raft term
 * @param raftIndex the member's Raft commit index
 * @param revision the revision of the member's store
 * @param details additional status fields
 */
public record MemberStatus(
    long memberId,
    String version,
    long leader,
    long raftTerm,
    long raftIndex,
    long revision,
    Details details) {

  /**
   * Additional status fields of a member.
   *
   * @param raftAppliedIndex the index of the last applied Raft entry
   * @param databaseBytes the size of the store on disk
   * @param databaseBytesInUse the number of bytes that are in use
   * @param learner whether the member is a non-voting learner
   * @param errors the active alarms and other errors
   */
  public record Details(
      long raftAppliedIndex,
      long databaseBytes,
      long databaseBytesInUse,
      boolean learner,
      List<String> errors) {
    /** Creates an instance with an immutable copy of the errors. */
    public Details {
      errors = List.copyOf(errors);
    }
  }

  /** Returns whether the member reports itself as the leader. */
  public boolean isLeader() {
    return leader != 0 && leader == memberId;
  }
}
