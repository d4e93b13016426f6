package dev.keelson.server.state.watch;

/**
 * Limits on the memory of watchers (MEM-bound).
 *
 * @param maxWatchers of one member
 * @param maxWatcherBytes of all watchers with their keys
 * @param maxStreamDeliveries waiting for one client; those of one revision always fit
 * @param maxStreamBytes waiting for one client; a single delivery may exceed it
 * @param maxWaitingBytes waiting for all clients, as {@link DeliveryMemory} shares it
 * @param maxBatchBytes of changes that wait for the hub; those beyond it are read from history
 * @param maxScanRevisions in one answer to a lagging watcher (W14)
 * @param maxAnswerBytes in one answer to a lagging watcher, except for its last revision. It bounds
 *     memory, not messages: a client that needs small ones asks for fragments (W15)
 * @param maxScanBytes in the answers of one scan
 * @param maxScanChanges read by one scan
 * @param maxRecentBytes of the changes that stay in memory for watchers that are behind
 * @param maxRevisionBytes of heap for one watcher's events of one revision, or for the previous
 *     values that the hub reads for a revision. Above it, the events are sent as a {@link
 *     Delivery.LargeRevision}
 */
public record WatchLimits(
    int maxWatchers,
    long maxWatcherBytes,
    int maxStreamDeliveries,
    long maxStreamBytes,
    long maxWaitingBytes,
    long maxBatchBytes,
    int maxScanRevisions,
    long maxAnswerBytes,
    long maxScanBytes,
    int maxScanChanges,
    long maxRecentBytes,
    long maxRevisionBytes) {

  /** The limits for a heap of this size: streams and hub together stay within half of it. */
  public static WatchLimits of(long heapBytes) {
    return new WatchLimits(
        1_000_000,
        Math.max(heapBytes / 4, 16L << 20),
        4_096,
        4L << 20,
        Math.clamp(heapBytes / 8, 16L << 20, 256L << 20),
        Math.clamp(heapBytes / 16, 8L << 20, 64L << 20),
        1_000,
        16L << 20,
        32L << 20,
        20_000,
        Math.clamp(heapBytes / 16, 4L << 20, 256L << 20),
        4L << 20);
  }
}
