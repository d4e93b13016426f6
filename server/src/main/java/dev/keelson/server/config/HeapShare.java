package dev.keelson.server.config;

import java.util.Optional;

/**
 * Fits caches and queues to a small heap. The JVM takes half of a container's memory for its heap,
 * so that all of a member shrinks with its container.
 */
public record HeapShare(long heapBytes) {
  /** What the JVM reports of the usual heap of 512 MiB is a little less than that. */
  private static final long USUAL_HEAP_BYTES = 480L << 20;

  /** What the JVM reports of 180 MiB, the heap in the smallest supported container. */
  private static final long SAFE_HEAP_BYTES = 175L << 20;

  private static final long LEAST_BYTES = 4L << 20;

  /** That of this JVM. */
  public static HeapShare ofThisProcess() {
    return new HeapShare(Runtime.getRuntime().maxMemory());
  }

  /** What the operator must know if this heap is below the supported minimum. */
  public Optional<String> warning() {
    return heapBytes >= SAFE_HEAP_BYTES
        ? Optional.empty()
        : Optional.of(
            "a heap of "
                + (heapBytes >> 20)
                + " MiB is below the supported minimum, and the member may run out of memory under"
                + " load. Give the member 384 MiB of memory, or set"
                + " KEELSON_JAVA_OPTS=-Xmx192m");
  }

  /** The size of something that takes so much beside the usual heap, or a larger one. */
  public long of(long usualBytes) {
    double share = Math.min(1, (double) heapBytes / USUAL_HEAP_BYTES);
    return Math.max((long) (usualBytes * share), Math.min(usualBytes, LEAST_BYTES));
  }
}
