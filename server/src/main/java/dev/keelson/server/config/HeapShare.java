package dev.keelson.server.config;

/**
 * Fits caches and queues to a small heap. The JVM takes two fifths of a container's memory for its
 * heap, so that all of a member shrinks with its container.
 */
public record HeapShare(long heapBytes) {
  /** What the JVM reports of the usual heap of 512 MiB is a little less than that. */
  private static final long USUAL_HEAP_BYTES = 480L << 20;

  private static final long LEAST_BYTES = 4L << 20;

  /** That of this JVM. */
  public static HeapShare ofThisProcess() {
    return new HeapShare(Runtime.getRuntime().maxMemory());
  }

  /** The size of something that takes so much beside the usual heap, or a larger one. */
  public long of(long usualBytes) {
    double share = Math.min(1, (double) heapBytes / USUAL_HEAP_BYTES);
    return Math.max((long) (usualBytes * share), Math.min(usualBytes, LEAST_BYTES));
  }
}
