package dev.keelson.cli.ctl;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.RawCalls;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Puts random keys and measures how long each takes. */
final class PutLoad {
  private static final double NANOS = 1e9;

  private final RawCalls calls;
  private final ByteString prefix;
  private final Size size;
  private final Semaphore free;
  private final int clients;

  private long answered;
  private double seconds;
  private double squares;
  private double slowest;
  private long lastEnd;
  private final Map<String, Integer> errors = new TreeMap<>();

  /** Bytes of each key, besides the prefix, and of each value. */
  record Size(int key, int value) {}

  /**
   * What was measured, in seconds.
   *
   * @param rate puts a second
   * @param deviation the standard deviation
   * @param errors how often each occurred
   */
  record Result(double rate, double slowest, double deviation, Map<String, Integer> errors) {}

  /**
   * @param clients puts at the same time, at most
   */
  PutLoad(RawCalls calls, String prefix, Size size, int clients) {
    this.calls = calls;
    this.prefix = RawText.bytes(prefix);
    this.size = size;
    this.clients = clients;
    this.free = new Semaphore(clients);
  }

  /** Puts this many each second. */
  Result during(Duration time, int rate) throws InterruptedException {
    long start = System.nanoTime();
    long all = time.toSeconds() * rate;
    for (long number = 0; number < all && System.nanoTime() - start < time.toNanos(); number++) {
      long due = start + number * TimeUnit.SECONDS.toNanos(1) / rate;
      TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
      put();
    }
    return result(start);
  }

  /** Puts this many as fast as they are answered. */
  Result of(int count) throws InterruptedException {
    long start = System.nanoTime();
    for (int number = 0; number < count; number++) {
      put();
    }
    return result(start);
  }

  private void put() throws InterruptedException {
    free.acquire();
    var key = ByteBuffer.allocate(size.key());
    key.putLong(0, ThreadLocalRandom.current().nextLong());
    var request =
        PutRequest.newBuilder()
            .setKey(prefix.concat(ByteString.copyFrom(key)))
            .setValue(ByteString.copyFrom(new byte[size.value()]))
            .build();
    long sent = System.nanoTime();
    var _ =
        calls
            .change(KVGrpc.getPutMethod(), request)
            .whenComplete(
                (answer, failure) -> {
                  record(sent, failure);
                  free.release();
                });
  }

  private synchronized void record(long sent, @Nullable Throwable failure) {
    lastEnd = System.nanoTime();
    if (failure != null) {
      String why =
          failure instanceof KeelsonException known
              ? String.valueOf(known.getMessage())
              : failure.toString();
      int _ = errors.merge(why, 1, Integer::sum);
      return;
    }
    double took = (lastEnd - sent) / NANOS;
    answered++;
    seconds += took;
    squares += took * took;
    slowest = Math.max(slowest, took);
  }

  private Result result(long start) throws InterruptedException {
    free.acquire(clients);
    synchronized (this) {
      double count = Math.max(1, answered);
      double mean = seconds / count;
      double deviation = Math.sqrt(Math.max(0, squares / count - mean * mean));
      double total = Math.max(1, lastEnd - start) / NANOS;
      return new Result(answered / total, slowest, deviation, new TreeMap<>(errors));
    }
  }
}
