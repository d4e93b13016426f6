package dev.keelson.server.replication.replica;

import dev.keelson.raft.PeerProgress;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * How much of the log is kept behind what the store would survive a crash with.
 *
 * @param catchupEntries kept for followers that are a little late
 * @param catchupBytes the same entries take no more than about that
 * @param maxLaggingBytes kept for a follower that answers but is further behind; beyond it, it gets
 *     a snapshot
 * @param maxRecoveringBytes kept behind that snapshot, until its follower has caught up: with less
 *     it would need another one by then, without end
 * @param trimmedTo an operator wants the disk space up to this index back, so catch-up entries are
 *     kept there only for followers that are known to lack them
 */
public record LogRetention(
    long catchupEntries,
    long catchupBytes,
    long maxLaggingBytes,
    long maxRecoveringBytes,
    LongSupplier trimmedTo) {
  private static final long CATCHUP_BYTES = 64L << 20;
  private static final long MAX_RECOVERING_BYTES = 8L << 30;

  /**
   * Beside a store that fills its quota, and the files that a checkpoint keeps from being freed.
   */
  private static final int RECOVERING_SHARE = 8;

  /** A retention that is never trimmed. */
  public LogRetention(
      long catchupEntries, long catchupBytes, long maxLaggingBytes, long maxRecoveringBytes) {
    this(catchupEntries, catchupBytes, maxLaggingBytes, maxRecoveringBytes, () -> 0);
  }

  /** The same limits with a source of {@link #trimmedTo}. */
  public LogRetention trimmedBy(LongSupplier index) {
    return new LogRetention(
        catchupEntries, catchupBytes, maxLaggingBytes, maxRecoveringBytes, index);
  }

  /** With what a disk of this size has to spare for a follower that recovers. */
  public static LogRetention on(long diskBytes, long catchupEntries, long maxLaggingBytes) {
    long spare = Math.min(MAX_RECOVERING_BYTES, diskBytes / RECOVERING_SHARE);
    return new LogRetention(
        catchupEntries, CATCHUP_BYTES, maxLaggingBytes, Math.max(maxLaggingBytes, spare));
  }

  /**
   * The index up to which the log may go; below its first index if nothing may.
   *
   * @param recovering true for ids of followers that got a snapshot and have not caught up since
   * @param entryBytes average size of an entry
   */
  long releasable(
      long flushedIndex,
      long lastIndex,
      List<PeerProgress> followers,
      LongPredicate recovering,
      long entryBytes) {
    long kept = Math.min(catchupEntries, catchupBytes / Math.max(1, entryBytes));
    long trimmed = trimmedTo.getAsLong();
    for (var follower : followers) {
      trimmed = Math.min(trimmed, follower.resumeIndex());
    }
    long upTo = Math.min(flushedIndex, Math.max(trimmed, lastIndex - kept));
    for (var follower : followers) {
      long bound = recovering.test(follower.id()) ? maxRecoveringBytes : maxLaggingBytes;
      if (follower.recentlyActive() && behindBytes(follower, lastIndex, entryBytes) <= bound) {
        upTo = Math.min(upTo, follower.resumeIndex());
      }
    }
    return upTo;
  }

  /** Whether the follower is near enough to catch up without a snapshot. */
  boolean isNear(PeerProgress follower, long lastIndex, long entryBytes) {
    return behindBytes(follower, lastIndex, entryBytes) <= maxLaggingBytes;
  }

  private static long behindBytes(PeerProgress follower, long lastIndex, long entryBytes) {
    return (lastIndex - follower.resumeIndex()) * Math.max(1, entryBytes);
  }
}
