package dev.keelson.server.api.call;

/**
 * The limits of the client memory budget, for all clients together (MEM-bound).
 *
 * @param maxBytes everything that client connections hold, on the heap and outside it
 * @param maxCalls unary calls in progress, and as many streaming ones
 * @param maxInboundBytes the share for requests in progress; past it new requests are refused
 * @param maxOutboundBytes the share for responses that are being built or are not sent yet; past it
 *     large reads wait
 * @param maxQueuedRangeReads range reads that wait for a thread
 * @param memoryTimeoutMillis how long a range read waits for memory
 */
public record CallBudget(
    long maxBytes,
    int maxCalls,
    long maxInboundBytes,
    long maxOutboundBytes,
    int maxQueuedRangeReads,
    long memoryTimeoutMillis,
    StreamingLimits streaming) {

  /** API servers that start list everything at once, and go on after seconds if one is refused. */
  private static final long MEMORY_TIMEOUT_MILLIS = 30_000;

  /** What the rest of a member needs even in the smallest heap. */
  private static final long RESERVED_HEAP_BYTES = 88L << 20;

  public static final CallBudget DEFAULT =
      new CallBudget(512L << 20, 100_000, 64L << 20, 256L << 20, 10_000, MEMORY_TIMEOUT_MILLIS);

  /** With the default limits for streamed responses. */
  public CallBudget(
      long maxBytes,
      int maxCalls,
      long maxInboundBytes,
      long maxOutboundBytes,
      int maxQueuedRangeReads,
      long memoryTimeoutMillis) {
    this(
        maxBytes,
        maxCalls,
        maxInboundBytes,
        maxOutboundBytes,
        maxQueuedRangeReads,
        memoryTimeoutMillis,
        StreamingLimits.DEFAULT);
  }

  /** With the default total. */
  public CallBudget(
      int maxCalls,
      long maxInboundBytes,
      long maxOutboundBytes,
      int maxQueuedRangeReads,
      long memoryTimeoutMillis) {
    this(
        DEFAULT.maxBytes,
        maxCalls,
        maxInboundBytes,
        maxOutboundBytes,
        maxQueuedRangeReads,
        memoryTimeoutMillis);
  }

  /** One under which no range read waits for room. */
  public CallBudget(
      int maxCalls, long maxInboundBytes, long maxOutboundBytes, int maxQueuedRangeReads) {
    this(maxCalls, maxInboundBytes, maxOutboundBytes, maxQueuedRangeReads, 0);
  }

  /**
   * The budget for a heap: two thirds of its size in total, and one third for responses. A small
   * heap gets a total of as little as one half, and fewer requests.
   *
   * @param requestBytes of the largest request
   */
  public static CallBudget fitting(long heapBytes, long requestBytes) {
    // The default share from a heap of 480 MiB on, and proportionally less below.
    long least = Math.clamp(heapBytes * 2 / 15, 4L << 20, DEFAULT.maxInboundBytes);
    // The largest request must fit, with the objects that it is parsed into.
    long most = Math.max(DEFAULT.maxInboundBytes, requestBytes + requestBytes / 16);
    return new CallBudget(
        Math.clamp(heapBytes - RESERVED_HEAP_BYTES, heapBytes / 2, heapBytes / 3 * 2),
        DEFAULT.maxCalls,
        Math.clamp(2 * requestBytes, least, most),
        heapBytes / 3,
        DEFAULT.maxQueuedRangeReads,
        DEFAULT.memoryTimeoutMillis);
  }
}
