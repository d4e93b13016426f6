package dev.keelson.server.state.apply;

/** Space that this member may still use. Thread-safe; never blocks. */
public interface Quota {
  /**
   * Whether a write of this charge fits (Q1). If not, this member begins to raise its NOSPACE alarm
   * (Q2).
   *
   * @param charge by {@link Charge}; 0 always fits
   */
  boolean admits(long charge);

  /**
   * Runs a task once the alarm that is being raised is in force, so that a refused client can see
   * it. Runs it at once if no alarm is being raised, and also if raising it failed. May run on a
   * thread that must not block.
   */
  void whenAlarmStands(Runnable then);

  /** Whether this member has suspended replication because it is low on disk space. */
  default boolean isSuspended() {
    return false;
  }

  /** The quota in bytes as Status reports it: negative if there is none. */
  long reportedBytes();
}
