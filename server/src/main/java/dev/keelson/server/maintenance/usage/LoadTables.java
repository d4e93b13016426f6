package dev.keelson.server.maintenance.usage;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.protobuf.ByteString;
import dev.keelson.api.usage.ClientsRequest;
import dev.keelson.api.usage.ClientsResponse;
import dev.keelson.api.usage.SlowCall;
import dev.keelson.raft.Bytes;
import dev.keelson.server.state.auth.Client;
import java.util.ArrayDeque;
import java.util.List;

/**
 * The busiest clients, prefixes and keys of this member in the last minute, in fixed memory. Calls
 * are counted exactly up to 1,000 per second, and sampled above that. Thread-safe.
 */
public final class LoadTables {
  private static final int MAX_NAME_BYTES = 256;
  private static final long PERIOD_NANOS = SECONDS.toNanos(5);
  private static final int PERIODS = 13;
  private static final int DEFAULT_WINDOW_SECONDS = 15;
  private static final int MAX_WINDOW_SECONDS = 60;
  private static final long SECOND_NANOS = SECONDS.toNanos(1);

  /** In each second, the first 1,000 calls are recorded, then 250 of 2,000, then 1 in 64. */
  private static final int EXACT_CALLS = 1_000;

  private static final int FINE_CALLS = 1_250;
  private static final int FINE_WEIGHT = 8;
  private static final int COARSE_WEIGHT = 64;

  /** When everything is slow, the list would otherwise cost a lock for every call. */
  private static final long SLOW_CALL_GAP_NANOS = MILLISECONDS.toNanos(20);

  private final long startedNanos;

  // Guarded by this.
  private final ArrayDeque<Period> periods = new ArrayDeque<>();
  private final ArrayDeque<Slow> slowCalls = new ArrayDeque<>();
  private int recordedThisSecond;

  // Written under the lock.
  private volatile long secondEndsNanos;
  private volatile int weight = 1;
  private volatile long nextSlowNanos;

  /** What a call does to the keys. */
  public enum Kind {
    READ,
    WRITE,
    OTHER,
    /** No call, but a message that the member sends on a stream. */
    PUSH
  }

  /**
   * A call that has ended.
   *
   * @param key empty if the call names none
   * @param range whether the key is only the start of a range
   */
  public record Call(
      Client client,
      Kind kind,
      ByteString key,
      boolean range,
      boolean refused,
      long receivedBytes,
      long sentBytes,
      long nanos) {}

  private record Slow(long nanos, SlowCall call) {}

  private record Period(
      long number,
      Counters total,
      HeavyHitters<Client> clients,
      HeavyHitters<ByteString> prefixes,
      HeavyHitters<ByteString> keys,
      HeavyHitters<LoadReport.Use> uses) {
    Period(long number) {
      this(
          number,
          new Counters(0),
          new HeavyHitters<>(),
          new HeavyHitters<>(),
          new HeavyHitters<>(),
          new HeavyHitters<>());
    }
  }

  public LoadTables(long nowNanos) {
    this.startedNanos = nowNanos;
    this.secondEndsNanos = nowNanos;
    this.nextSlowNanos = nowNanos;
  }

  /**
   * The number of calls for which a call that ends now is recorded; 0 to skip it. Takes no lock.
   */
  public int sample(long nowNanos) {
    int calls = nowNanos - secondEndsNanos >= 0 ? 1 : weight;
    // The scrambled time is a random number that costs nothing and that no thread shares.
    long random = (nowNanos ^ (nowNanos >>> 17)) * 0x9e3779b97f4a7c15L;
    random = (random ^ (random >>> 32)) * 0xbf58476d1ce4e5b9L;
    return ((random >>> 58) & (calls - 1)) == 0 ? calls : 0;
  }

  /**
   * Records a call.
   *
   * @param times the result of {@link #sample}, or 1 for a call that is not subject to sampling
   */
  public void record(long nowNanos, Call call, int times) {
    var client = shortened(call.client);
    var key = shortened(call.key);
    var prefix = key.substring(0, Prefixes.groupLength(Bytes.wrap(key.toByteArray())));
    synchronized (this) {
      adaptSampling(nowNanos);
      var period = periodAt(nowNanos);
      period.total.count(call, times);
      period.clients.row(client).count(call, times);
      if (!key.isEmpty()) {
        period.prefixes.row(prefix).count(call, times);
        period.uses.row(new LoadReport.Use(client, prefix)).count(call, times);
        if (!call.range) {
          period.keys.row(key).count(call, times);
        }
      }
    }
  }

  /** Records a further key that a transaction writes. The call itself is recorded separately. */
  public void recordKey(long nowNanos, Call call, int times) {
    var key = shortened(call.key);
    synchronized (this) {
      periodAt(nowNanos).keys.row(key).count(call, times);
    }
  }

  /** A copy, because the key may share the buffer of its request. */
  private static ByteString shortened(ByteString key) {
    return ByteString.copyFrom(
        key.substring(0, Math.min(key.size(), MAX_NAME_BYTES)).asReadOnlyByteBuffer());
  }

  private static Client shortened(Client client) {
    return client.name().length() <= MAX_NAME_BYTES
        ? client
        : client.named(client.name().substring(0, MAX_NAME_BYTES));
  }

  private void adaptSampling(long nowNanos) {
    if (nowNanos - secondEndsNanos >= 0) {
      secondEndsNanos = nowNanos + SECOND_NANOS;
      recordedThisSecond = 0;
      weight = 1;
    }
    recordedThisSecond++;
    if (recordedThisSecond == EXACT_CALLS) {
      weight = FINE_WEIGHT;
    } else if (recordedThisSecond == FINE_CALLS) {
      weight = COARSE_WEIGHT;
    }
  }

  private Period periodAt(long nowNanos) {
    long number = (nowNanos - startedNanos) / PERIOD_NANOS;
    if (periods.isEmpty() || periods.getLast().number < number) {
      if (periods.size() == PERIODS) {
        periods.removeFirst();
      }
      periods.add(new Period(number));
    }
    return periods.getLast();
  }

  /** Whether a slow call that ends now would be listed. Takes no lock. */
  public boolean wantsSlowCall(long nowNanos) {
    return nowNanos - nextSlowNanos >= 0;
  }

  /** Adds a call to the list of recent slow calls. */
  public synchronized void recordSlow(long nowNanos, Call call, String method, String code) {
    nextSlowNanos = nowNanos + SLOW_CALL_GAP_NANOS;
    if (slowCalls.size() == LoadReport.MAX_SLOW_CALLS) {
      slowCalls.removeFirst();
    }
    var client = shortened(call.client);
    var slow =
        SlowCall.newBuilder()
            .setDurationMicros(NANOSECONDS.toMicros(call.nanos))
            .setMethod(method)
            .setCode(code)
            .setClientName(client.name())
            .setClientAddress(client.address())
            .setKey(shortened(call.key));
    slowCalls.add(new Slow(nowNanos, slow.build()));
  }

  /** The rates of this member. */
  public ClientsResponse report(long nowNanos, ClientsRequest request) {
    long asked = Integer.toUnsignedLong(request.getWindowSeconds());
    long window =
        SECONDS.toNanos(asked == 0 ? DEFAULT_WINDOW_SECONDS : Math.min(asked, MAX_WINDOW_SECONDS));
    long first = Math.max(0, nowNanos - startedNanos - window) / PERIOD_NANOS;
    long nanos = Math.max(SECOND_NANOS, nowNanos - startedNanos - first * PERIOD_NANOS);
    double seconds = (double) nanos / SECOND_NANOS;
    var report = new LoadReport();
    List<Period> kept;
    synchronized (this) {
      kept = periods.stream().filter(period -> period.number >= first).toList();
      for (var slow : slowCalls) {
        long age = NANOSECONDS.toMillis(Math.max(0, nowNanos - slow.nanos));
        report.addSlow(slow.call.toBuilder().setAgeMillis(age).build());
      }
    }
    for (var period : kept) {
      // One period at a time, so that calls never wait long for the lock.
      synchronized (this) {
        report.addTotal(period.total.per(seconds));
        period.clients.forEach((client, sums) -> report.addClient(client, sums.per(seconds)));
        period.prefixes.forEach((prefix, sums) -> report.addPrefix(prefix, sums.per(seconds)));
        period.uses.forEach((use, sums) -> report.addUse(use, sums.per(seconds)));
        period.keys.forEach((key, sums) -> report.addKey(key, sums.per(seconds)));
      }
    }
    return report.response(request).setWindowMillis(NANOSECONDS.toMillis(nanos)).build();
  }
}
