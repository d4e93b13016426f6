package dev.keelson.raft;

/**
 * The leader's log and this member's contradict each other in a way that only a disk can cause that
 * has lost durable entries, such as one that was restored from an old copy.
 */
public final class LostEntries extends InvariantViolation {
  private static final long serialVersionUID = 1;

  private final long leader;
  private final Where where;

  /** Which side has lost entries. */
  public enum Where {
    HERE,
    /** The leader's majority has written over entries that are committed here. */
    AT_LEADER,
    /** This log has written over the leader's entries, and both sides may have committed theirs. */
    UNCLEAR
  }

  private LostEntries(long leader, Where where, String message) {
    super(message);
    this.leader = leader;
    this.where = where;
  }

  /** This member lacks an entry that it has acknowledged to the leader. */
  public static LostEntries here(long leader, long acknowledged, long lastIndex) {
    return new LostEntries(
        leader,
        Where.HERE,
        "entry "
            + acknowledged
            + " was acknowledged, but is not in the log, which ends at "
            + lastIndex);
  }

  /** The leader has another entry where this member has a committed one. */
  public static LostEntries contradicted(
      long leader, LogPosition theirs, long ownTerm, long commit) {
    return new LostEntries(
        leader,
        theirs.term() > ownTerm ? Where.AT_LEADER : Where.UNCLEAR,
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

  public Where where() {
    return where;
  }
}
