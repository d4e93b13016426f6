package dev.keelson.client.socket;

import io.grpc.Status;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A message that one thread reads while the loop still receives it. The call's flow control window
 * limits the unread bytes, because the call does not enlarge the window while this message is full.
 */
final class ArrivingMessage extends InputStream {
  private static final int FULL_BYTES = 1 << 20;

  private final Duration timeout;
  private final Runnable whenNoLongerFull;
  private final Queue<ByteBuffer> parts = new ArrayDeque<>();
  private int buffered;
  private int missing;
  private @Nullable Status failure;

  ArrivingMessage(int length, Duration timeout, Runnable whenNoLongerFull) {
    this.missing = length;
    this.timeout = timeout;
    this.whenNoLongerFull = whenNoLongerFull;
  }

  /** Takes the bytes that belong to this message, and returns whether it is now complete. */
  synchronized boolean add(ByteBuffer content) {
    int bytes = Math.min(content.remaining(), missing);
    parts.add(content.slice(content.position(), bytes));
    content.position(content.position() + bytes);
    buffered += bytes;
    missing -= bytes;
    notifyAll();
    return missing == 0;
  }

  synchronized void fail(Status why) {
    failure = why;
    notifyAll();
  }

  synchronized boolean isFull() {
    return buffered >= FULL_BYTES;
  }

  @Override
  public int read() {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public synchronized int read(byte[] into, int offset, int length) {
    if (length == 0) {
      return 0;
    }
    awaitBytes();
    ByteBuffer part = parts.peek();
    if (part == null) {
      return -1;
    }
    boolean wasFull = isFull();
    int bytes = Math.min(length, part.remaining());
    part.get(into, offset, bytes);
    buffered -= bytes;
    if (!part.hasRemaining()) {
      parts.remove();
    }
    if (wasFull && !isFull()) {
      whenNoLongerFull.run();
    }
    return bytes;
  }

  private void awaitBytes() {
    long start = System.nanoTime();
    while (parts.isEmpty() && missing > 0) {
      if (failure != null) {
        throw failure.asRuntimeException();
      }
      long left = timeout.toNanos() - (System.nanoTime() - start);
      if (left <= 0) {
        throw Status.DEADLINE_EXCEEDED
            .withDescription("timed out waiting for the server")
            .asRuntimeException();
      }
      try {
        TimeUnit.NANOSECONDS.timedWait(this, left);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw Status.CANCELLED.withDescription("interrupted").asRuntimeException();
      }
    }
  }
}
