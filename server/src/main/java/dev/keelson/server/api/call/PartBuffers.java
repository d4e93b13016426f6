package dev.keelson.server.api.call;

import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;

/**
 * Reuses the arrays in which parts of responses are encoded. A new array for each would cause most
 * garbage collections. An array that is never released is simply collected. Thread-safe.
 */
public final class PartBuffers {
  private static final int MIN_BYTES = 16 << 10;
  private static final int BYTES = StreamingLimits.DEFAULT.partBytes() * 5 / 4;

  /** Static, because all members of a process share its heap. */
  private static final Queue<byte[]> FREE = new ArrayBlockingQueue<>(8);

  private PartBuffers() {}

  /** An array of at least this size, with any content. */
  public static byte[] take(int bytes) {
    if (bytes < MIN_BYTES || bytes > BYTES) {
      return new byte[bytes];
    }
    byte[] free = FREE.poll();
    // A response reserves memory for its size, so a much smaller one gets no new array of BYTES.
    return free != null ? free : new byte[bytes > BYTES / 2 ? BYTES : bytes];
  }

  /** The caller must not use the array again. */
  public static void release(byte[] buffer) {
    if (buffer.length == BYTES) {
      var unused = FREE.offer(buffer);
    }
  }
}
