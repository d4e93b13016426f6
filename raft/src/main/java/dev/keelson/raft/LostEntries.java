package dev.keelson.raft;

/**
 * The leader's log and this member's contradict each other in a way that only a disk can cause that
 * has lost durable entries, such as one that was restored from an old copy.
 */
public final class LostEntries extends InvariantViolation {
  private static final long serialVersionUID = 1;

  private final long leader;
  private final boolean lostHere;

  private LostEntries(long leader, boolean lostHere, String message) {
    super(message);
    this.leader = leader;
    this.lostHere = lostHere;
  }

  /** This member lacks an entry that it has acknowledged to the leader. */
  public static LostEntries here(long leader, long acknowledged, long lastIndex) {
    return new LostEntries(
        leader,
        true,
        "entry "
            + acknowledged
            + " was acknowledged, but is not in the log, which ends at "
            + lastIndex);
  }

  /** The leader has another entry where this member has a committed one. */
  public static LostEntries atLeader(long leader, LogPosition theirs, long commit) {
    return new LostEntries(
        leader,
        false,
        "the leader's entry "
            + theirs.index()
            + " of term "
            + theirs.term()
            + " contradicts this log, which is committed up to "
            + commit);
  }

  public long leader() {
    return leader;
  }

  /** Whether this member has lost the entries; otherwise the leader and its majority have. */
  public boolean isLostHere() {
    return lostHere;
  }
}
