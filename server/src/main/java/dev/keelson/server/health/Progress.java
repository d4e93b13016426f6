package dev.keelson.server.health;

/**
 * How well a member keeps up, as {@link ProgressMeter} measures it. Times are in milliseconds.
 *
 * @param wal for how long the WAL has had entries to sync, and has synced none
 * @param apply the age of the oldest committed entry that is not applied
 * @param peak the highest recent {@link #lag}, including long commands
 * @param sinceBatch for how long the store has completed no batch
 * @param leaderless for how long the member has not reached a leader
 * @param uncommitted for how long this leader has had entries to commit, and has committed none
 * @param isWalStalled whether the current sync has taken longer than an election timeout
 * @param isApplyStalled whether the apply loop has made no progress for ten election timeouts
 * @param hasStarted whether it has caught up since its start, or has got stuck in the attempt
 */
public record Progress(
    long wal,
    long apply,
    long peak,
    long sinceBatch,
    long leaderless,
    long uncommitted,
    boolean isWalStalled,
    boolean isApplyStalled,
    boolean hasUnsyncedTerm,
    boolean hasStarted) {

  static final Progress NONE = new Progress(0, 0, 0, 0, 0, 0, false, false, false, false);

  /** For how long its WAL or its store has been behind. */
  public long lag() {
    return Math.max(wal, apply);
  }
}
