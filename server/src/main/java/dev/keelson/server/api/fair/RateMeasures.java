package dev.keelson.server.api.fair;

import java.util.concurrent.atomic.AtomicLongArray;

/** Counts the calls that exceeded a rate quota. Thread-safe. */
public final class RateMeasures {
  private static final int ACTIONS = Action.values().length;

  private final AtomicLongArray calls = new AtomicLongArray(Rate.values().length * ACTIONS);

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

  public long calls(Rate rate, Action action) {
    return calls.get(index(rate, action));
  }

  @SuppressWarnings("EnumOrdinal") // the array is private
  private static int index(Rate rate, Action action) {
    return rate.ordinal() * ACTIONS + action.ordinal();
  }
}
