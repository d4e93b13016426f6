package dev.keelson.server.config;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Parses and formats durations as Go does: {@code 1h30m}, {@code .5s}, {@code 250ms}. Members and
 * client commands share it. It avoids regular expressions, which would delay each command's start.
 */
public final class GoDuration {
  private static final long SECOND = 1_000_000_000;
  private static final long MINUTE = 60 * SECOND;

  private GoDuration() {}

  /** Returns nanoseconds, rounded down; empty if the text is invalid, negative or too large. */
  public static OptionalLong parse(String text) {
    boolean negative = text.startsWith("-");
    String parts = negative || text.startsWith("+") ? text.substring(1) : text;
    if (parts.equals("0")) {
      return OptionalLong.of(0);
    }
    try {
      long nanos = 0;
      int at = 0;
      do {
        int unit = end(parts, at, true);
        int next = end(parts, unit, false);
        nanos = Math.addExact(nanos, nanos(parts.substring(at, unit), parts.substring(unit, next)));
        at = next;
      } while (at < parts.length());
      return negative && nanos > 0 ? OptionalLong.empty() : OptionalLong.of(nanos);
    } catch (ArithmeticException | NumberFormatException e) {
      return OptionalLong.empty();
    }
  }

  /** The text that Go prints of a duration: {@code 1.5ms}, {@code 2m0.25s}. */
  public static String text(Duration duration) {
    long nanos = duration.toNanos();
    if (nanos == 0) {
      return "0s";
    }
    if (nanos < SECOND) {
      long unit = nanos < 1_000 ? 1 : nanos < 1_000_000 ? 1_000 : 1_000_000;
      return decimal(nanos, unit) + (unit == 1 ? "ns" : unit == 1_000 ? "µs" : "ms");
    }
    long minutes = nanos / MINUTE;
    String seconds = decimal(nanos % MINUTE, SECOND) + "s";
    if (minutes == 0) {
      return seconds;
    }
    String rest = minutes % 60 + "m" + seconds;
    return minutes < 60 ? rest : minutes / 60 + "h" + rest;
  }

  /** The number without zeros at its end. */
  private static String decimal(long nanos, long unit) {
    return BigDecimal.valueOf(nanos)
        .divide(BigDecimal.valueOf(unit))
        .stripTrailingZeros()
        .toPlainString();
  }

  /** The end of the number, or of the unit, that begins here. */
  private static int end(String text, int from, boolean number) {
    int at = from;
    while (at < text.length()) {
      char letter = text.charAt(at);
      if (number != ((letter >= '0' && letter <= '9') || letter == '.')) {
        break;
      }
      at++;
    }
    return at;
  }

  private static long nanos(String number, String unit) {
    if (number.indexOf('.') < 0) {
      return Math.multiplyExact(Long.parseLong(number), nanos(unit));
    }
    var exact = new BigDecimal(number).multiply(BigDecimal.valueOf(nanos(unit)));
    return exact.toBigInteger().longValueExact();
  }

  private static long nanos(String unit) {
    return switch (unit) {
      case "ns" -> 1;
      case "us", "µs", "μs" -> 1_000;
      case "ms" -> 1_000_000;
      case "s" -> 1_000_000_000;
      case "m" -> 60_000_000_000L;
      case "h" -> 3_600_000_000_000L;
      default -> throw new NumberFormatException("unknown unit " + unit);
    };
  }
}
