package dev.keelson.server;

import dev.keelson.raft.RaftConfig;
import dev.keelson.server.config.HeapShare;
import dev.keelson.server.state.quota.QuotaRegister;
import dev.keelson.server.state.watch.WatchLimits;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.wal.WalConfig;

/**
 * Bounds that no flag sets; a simulation draws them small.
 *
 * @param log its segments and cache are of the sizes that the flags name
 * @param flushBytes applied payload after which the store is flushed
 * @param flushAgeNanos after which it is flushed if anything was applied
 * @param maxLaggingBytes of log kept for a member that is behind
 * @param waitingEntryBytes of entries in memory that are not committed, and again of those not
 *     applied
 * @param quotaStepKeys counted by one log entry for a new quota
 */
public record MemberTuning(
    MvccConfig store,
    WalConfig log,
    WatchLimits watch,
    long flushBytes,
    long flushAgeNanos,
    long maxLaggingBytes,
    long waitingEntryBytes,
    int quotaStepKeys) {
  /** RocksDB would flush large values at 48 MiB, and leave a small second file for this flush. */
  private static final long FLUSH_BYTES = 40L << 20;

  /** What a member in production has, with so much heap. */
  public static MemberTuning of(long heapBytes) {
    return of(heapBytes, 0);
  }

  /** The same with memory outside the heap, which the value cache uses if that makes it larger. */
  static MemberTuning of(long heapBytes, long offHeapBytes) {
    // Members of one JVM do not refuse writes sooner for being several.
    long waitingBytes = HeapShare.ofThisProcess().of(RaftConfig.MAX_WAITING_BYTES);
    var store = MvccConfig.defaults();
    long inHeap = new HeapShare(heapBytes).of(store.cacheBytes());
    return new MemberTuning(
        offHeapBytes > inHeap ? store.withOffHeapCache(offHeapBytes) : store.withCacheBytes(inHeap),
        WalConfig.DEFAULT.withQueue(WalConfig.DEFAULT.queueAppends(), waitingBytes),
        WatchLimits.of(heapBytes),
        FLUSH_BYTES,
        30_000_000_000L,
        512L << 20,
        waitingBytes,
        QuotaRegister.STEP_KEYS);
  }
}
