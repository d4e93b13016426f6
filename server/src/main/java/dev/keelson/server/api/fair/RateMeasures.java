package dev.keelson.server.api.fair;

import dev.keelson.api.quota.QuotaRule;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;

/** Counts the calls that exceeded a rate quota. Thread-safe. */
public final class RateMeasures {
  private static final int ACTIONS = Action.values().length;

  private final AtomicLongArray calls = new AtomicLongArray(Rate.values().length * ACTIONS);

  /** When each rule last rejected a call, by its pattern or its client. */
  private final Map<Object, Long> rejectedMillis = new ConcurrentHashMap<>();

  /** The rates of a quota. */
  public enum Rate {
    WRITE,
    READ
  }

  /** What happened to a call. */
  public enum Action {
    DELAYED,
    REJECTED,
    /** It was served immediately, because the quota only warns. */
    WARNED
  }

  void count(Rate rate, Action action) {
    calls.incrementAndGet(index(rate, action));
  }

  void rejected(RateLimits.Limit limit, long epochMillis) {
    Object rule = limit.ofClient() == null ? limit.pattern() : limit.ofClient();
    if (rejectedMillis.put(rule, epochMillis) == null) {
      rejectedMillis.values().removeIf(millis -> !isRecent(millis, epochMillis));
    }
  }

  /** Whether the rule has rejected a call in the last minute. */
  public boolean isRejecting(QuotaRule rule, long epochMillis) {
    Long last = rejectedMillis.get(rule.hasClient() ? rule : rule.getPattern());
    return last != null && isRecent(last, epochMillis);
  }

  private static boolean isRecent(long millis, long nowMillis) {
    return Math.abs(nowMillis - millis) <= TimeUnit.MINUTES.toMillis(1);
  }

  public long calls(Rate rate, Action action) {
    return calls.get(index(rate, action));
  }

  @SuppressWarnings("EnumOrdinal") // the array is private
  private static int index(Rate rate, Action action) {
    return rate.ordinal() * ACTIONS + action.ordinal();
  }
}
