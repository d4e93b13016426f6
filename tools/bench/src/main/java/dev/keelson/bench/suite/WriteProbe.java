package dev.keelson.bench.suite;

import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Starts a write at regular intervals, without waiting for earlier ones, and records the times of
 * those that succeed. Thread-safe.
 */
public final class WriteProbe implements AutoCloseable {
  private static final int PAUSE_MILLIS = 20;
  private static final int MAX_IN_FLIGHT = 500;

  /** A cluster has recovered when this many writes have succeeded. */
  private static final int RECOVERY_WRITES = 50;

  /** Performs the writes. */
  @FunctionalInterface
  public interface Writer {
    /** Returns whether the write with this sequence number was acknowledged. */
    boolean write(long number) throws IOException, InterruptedException;
  }

  /** A write that succeeded, by {@link System#nanoTime}. */
  record Write(long began, long ended) {}

  private final int pauseMillis;
  private final Writer writer;
  private final Queue<Write> writes = new ConcurrentLinkedQueue<>();
  private final Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT);
  private final CountDownLatch closing = new CountDownLatch(1);

  /** Starts a write every 20 ms. */
  public WriteProbe(Writer writer) {
    this(PAUSE_MILLIS, writer);
  }

  WriteProbe(int pauseMillis, Writer writer) {
    this.pauseMillis = pauseMillis;
    this.writer = writer;
    Thread.ofVirtual().name("keelson-suite-probe").start(this::run);
  }

  private void run() {
    try {
      for (long count = 0; !closing.await(pauseMillis, TimeUnit.MILLISECONDS); count++) {
        long number = count;
        if (inFlight.tryAcquire()) {
          Thread.ofVirtual().start(() -> write(number));
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void write(long number) {
    long began = System.nanoTime();
    try {
      if (writer.write(number)) {
        writes.add(new Write(began, System.nanoTime()));
      }
    } catch (IOException e) {
      // It shows as a time without a write.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      inFlight.release();
    }
  }

  /** Waits until writes succeed steadily. */
  void awaitWrites() throws SuiteException {
    long now = System.nanoTime();
    Members.await(
        "writes to succeed",
        100,
        () -> writes.stream().filter(write -> write.began() - now > 0).count() >= RECOVERY_WRITES);
  }

  /** Waits until writes succeed again, and returns the longest gap since a moment. */
  double outageMillisSince(long nanos) throws SuiteException {
    awaitWrites();
    return longestGapMillis(writes(), nanos);
  }

  /** The p99 latency of the writes that began at this {@link System#nanoTime} or later. */
  public double p99MillisSince(long nanos) {
    return p99Millis(writes(), nanos);
  }

  /** Stops writing, waits for the writes in progress, and returns those that succeeded. */
  List<Write> finish() throws SuiteException {
    close();
    Members.await("the last writes", 10, () -> inFlight.availablePermits() == MAX_IN_FLIGHT);
    return writes();
  }

  private List<Write> writes() {
    return List.copyOf(writes);
  }

  /** The latency that 99 of 100 writes do not exceed, of those that began at a moment or later. */
  static double p99Millis(List<Write> writes, long from) {
    return Result.p99(
        writes.stream()
            .filter(write -> write.began() - from >= 0)
            .mapToDouble(write -> (write.ended() - write.began()) / 1e6));
  }

  /** The longest time in which no write ended, from a moment until the last one. */
  static double longestGapMillis(List<Write> writes, long from) {
    long longest = 0;
    long last = 0;
    for (long end : writes.stream().mapToLong(write -> write.ended() - from).sorted().toArray()) {
      if (end > 0) {
        longest = Math.max(longest, end - last);
        last = end;
      }
    }
    return longest / 1e6;
  }

  @Override
  public void close() {
    closing.countDown();
  }
}
