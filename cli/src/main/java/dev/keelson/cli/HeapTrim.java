package dev.keelson.cli;

import dev.keelson.machine.work.ThreadPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Collects the whole heap once it has grown by much ("keelson-heap"). The serial collector does
 * that only when the heap can grow no more, so that every member would end up with all of it,
 * however little it holds.
 */
final class HeapTrim {
  private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long LEAST_GROWTH_BYTES = 64L << 20;

  /** Who has given a member more wants it used, and its collections take longer. */
  private static final long MOST_HEAP_BYTES = 512L << 20;

  private final LongSupplier heapBytes;
  private final Runnable collection;
  private long bytesAfterCollection;

  /**
   * For one heap.
   *
   * @param heapBytes what the JVM has taken from the system for it
   */
  HeapTrim(LongSupplier heapBytes, Runnable collection) {
    this.heapBytes = heapBytes;
    this.collection = collection;
    this.bytesAfterCollection = heapBytes.getAsLong();
  }

  /** Looks after the heap of this process until that ends. */
  static void start() {
    var runtime = Runtime.getRuntime();
    if (runtime.maxMemory() <= MOST_HEAP_BYTES) {
      var trim = new HeapTrim(runtime::totalMemory, runtime::gc);
      ThreadPool.startDaemon("keelson-heap", trim::run);
    }
  }

  private void run() {
    while (!Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(LOOK_NANOS);
      look();
    }
  }

  /** The more a collection has left, the more must come before the next: each takes a pause. */
  void look() {
    long growth = heapBytes.getAsLong() - bytesAfterCollection;
    if (growth >= Math.max(LEAST_GROWTH_BYTES, bytesAfterCollection / 2)) {
      collection.run();
      bytesAfterCollection = heapBytes.getAsLong();
    }
  }
}
