package dev.keelson.server.call;

import dev.keelson.server.config.HeapShare;

/**
 * What calls may hold at once, all clients together (MEM-bound). Past it they are refused.
 *
 * @param maxCalls unary calls under way, and as many streaming ones
 * @param maxInboundBytes requests that are received and not answered yet
 * @param maxOutboundBytes large answers that are being read, or that clients have not taken yet
 * @param maxQueuedRangeReads range reads that wait for a thread
 * @param roomPatienceMillis how long a range read waits for room among the answers of others
 */
public record CallBudget(
    int maxCalls,
    long maxInboundBytes,
    long maxOutboundBytes,
    int maxQueuedRangeReads,
    long roomPatienceMillis) {
  /** API servers that start list everything at once, and go on after seconds if one is refused. */
  private static final long ROOM_PATIENCE_MILLIS = 30_000;

  public static final CallBudget DEFAULT =
      new CallBudget(100_000, 64L << 20, 256L << 20, 10_000, ROOM_PATIENCE_MILLIS);

  /** One under which no range read waits for room. */
  public CallBudget(
      int maxCalls, long maxInboundBytes, long maxOutboundBytes, int maxQueuedRangeReads) {
    this(maxCalls, maxInboundBytes, maxOutboundBytes, maxQueuedRangeReads, 0);
  }

  /**
   * The default, with answers that take a third of the heap at most while they are read, and with
   * fewer requests beside a small heap.
   *
   * @param requestBytes of the largest request
   */
  public static CallBudget fitting(long heapBytes, long requestBytes) {
    long least = new HeapShare(heapBytes).of(DEFAULT.maxInboundBytes);
    return new CallBudget(
        DEFAULT.maxCalls,
        Math.clamp(2 * requestBytes, least, DEFAULT.maxInboundBytes),
        heapBytes / 3,
        DEFAULT.maxQueuedRangeReads,
        DEFAULT.roomPatienceMillis);
  }
}
