package dev.keelson.server.api.call;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** How long a client waits for the end of its call, as gRPC writes it: {@code 5S}, {@code 250m}. */
public final class CallTimeout {
  private static final int MAX_DIGITS = 8;

  /** Longer than any call lasts, and short enough to be added to any time. */
  private static final long MAX_NANOS = TimeUnit.DAYS.toNanos(365);

  private CallTimeout() {}

  /** In nanoseconds; empty for a text that means nothing. */
  public static OptionalLong nanos(CharSequence text) {
    int digits = text.length() - 1;
    if (digits < 1 || digits > MAX_DIGITS) {
      return OptionalLong.empty();
    }
    long count = 0;
    for (int at = 0; at < digits; at++) {
      char digit = text.charAt(at);
      if (digit < '0' || digit > '9') {
        return OptionalLong.empty();
      }
      count = 10 * count + digit - '0';
    }
    return switch (text.charAt(digits)) {
      case 'H' -> nanos(count, TimeUnit.HOURS);
      case 'M' -> nanos(count, TimeUnit.MINUTES);
      case 'S' -> nanos(count, TimeUnit.SECONDS);
      case 'm' -> nanos(count, TimeUnit.MILLISECONDS);
      case 'u' -> nanos(count, TimeUnit.MICROSECONDS);
      case 'n' -> nanos(count, TimeUnit.NANOSECONDS);
      default -> OptionalLong.empty();
    };
  }

  private static OptionalLong nanos(long count, TimeUnit unit) {
    return OptionalLong.of(Math.min(unit.toNanos(count), MAX_NANOS)); // toNanos does not overflow
  }
}
