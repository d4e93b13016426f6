package dev.keelson.examples.kubernetes;

import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Changes an object through the API server every 20 ms, without waiting for the change before, and
 * notes the times of those that succeed. Thread-safe.
 */
final class WriteProbe implements AutoCloseable {
  private static final String OBJECTS = "/api/v1/namespaces/default/configmaps";
  private static final int PAUSE_MILLIS = 20;

  /** Enough that changes seldom meet at one. */
  private static final int OBJECT_COUNT = 50;

  private static final int MOST_UNDER_WAY = 500;

  /** A change that succeeded, by {@link System#nanoTime}. */
  record Write(long began, long ended) {}

  private final Api api;
  private final Queue<Write> writes = new ConcurrentLinkedQueue<>();
  private final Semaphore room = new Semaphore(MOST_UNDER_WAY);
  private final CountDownLatch closing = new CountDownLatch(1);

  /** Creates its objects, and begins. */
  WriteProbe(Api api) throws IOException, InterruptedException {
    this.api = api;
    for (int i = 0; i < OBJECT_COUNT; i++) {
      api.create(OBJECTS, "{\"metadata\": {\"name\": \"probe-" + i + "\"}}");
    }
    Thread.ofVirtual().name("probe").start(this::run);
  }

  private void run() {
    try {
      for (long count = 0; !closing.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS); count++) {
        long number = count;
        if (room.tryAcquire()) {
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
      api.patch(
          OBJECTS + "/probe-" + number % OBJECT_COUNT, "{\"data\": {\"n\": \"" + number + "\"}}");
      writes.add(new Write(began, System.nanoTime()));
    } catch (IOException e) {
      // It shows as a time without a write.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      room.release();
    }
  }

  List<Write> writes() {
    return List.copyOf(writes);
  }

  /** The latency that 99 of 100 writes do not exceed, of those that began at a moment or later. */
  static double p99Millis(List<Write> writes, long from) {
    long[] sorted =
        writes.stream()
            .filter(write -> write.began() - from >= 0)
            .mapToLong(write -> write.ended() - write.began())
            .sorted()
            .toArray();
    return sorted.length == 0
        ? Double.NaN
        : sorted[Math.ceilDiv(99 * sorted.length, 100) - 1] / 1e6;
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
