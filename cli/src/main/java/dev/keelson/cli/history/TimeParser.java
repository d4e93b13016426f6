package dev.keelson.cli.history;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses times as people type them, and as logs print them. */
final class TimeParser {
  private static final String EXAMPLES =
      "expected a revision or a time, such as 14:05, 10m, 2026-12-26 14:05 or 2026-12-26T14:05:00Z";

  private static final Pattern AGE_PART =
      Pattern.compile("([0-9]{1,12}(?:\\.[0-9]{1,9})?|\\.[0-9]{1,9}) ?([a-z]+),? ?");

  private static final Pattern CALENDAR =
      Pattern.compile(
          "(?:(?<day>today|yesterday)|(?<year>\\d{4})[-/](?<month>\\d\\d?)[-/](?<date>\\d\\d?))?"
              + "(?:(?:^|[t_]|,? (?:at )?)(?<hour>\\d\\d?)(?=:| ?[ap]m)"
              + "(?::(?<minute>\\d\\d)(?::(?<second>\\d\\d)(?:[.,](?<fraction>\\d{1,9}))?)?)?"
              + "(?: ?(?<half>[ap])m\\b)?)?"
              + " ?(?<zone>[-+a-z].*)?",
          Pattern.CASE_INSENSITIVE);

  /** An offset, possibly followed by a name that adds nothing: {@code +0100 CET}. */
  private static final Pattern OFFSET =
      Pattern.compile(
          "(?:UTC|GMT)?([-+])(\\d\\d?)(?::?(\\d\\d))?(?: [A-Z]{3,5}| ?[(\\[].*[)\\]])?");

  private TimeParser() {}

  /**
   * Parses a time relative to now.
   *
   * @throws DateTimeException with a message for the user
   */
  static ZonedDateTime parse(String given, ZonedDateTime now) {
    String text = given.replaceAll("[\\s\\p{Zs}]+", " ");
    if (text.equalsIgnoreCase("now")) {
      return now;
    }
    if (text.matches("@[0-9]{1,11}")) {
      return Instant.ofEpochSecond(Long.parseLong(text.substring(1))).atZone(now.getZone());
    }
    Matcher parts = CALENDAR.matcher(text);
    if (parts.matches() && (hasDate(parts) || parts.group("hour") != null)) {
      return calendar(parts, now);
    }
    return now.minus(age(text.toLowerCase(Locale.ROOT)));
  }

  private static Duration age(String text) {
    String bare = text.replaceFirst("^(now ?)?- ?", "").replaceFirst(" ?ago$", "");
    Matcher part = AGE_PART.matcher(bare);
    var millis = BigDecimal.ZERO;
    do {
      if (!part.lookingAt()) {
        throw new DateTimeException(EXAMPLES);
      }
      var unit = BigDecimal.valueOf(unit(part.group(2)).toMillis());
      millis = millis.add(new BigDecimal(part.group(1)).multiply(unit));
      part.region(part.end(), bare.length());
    } while (part.regionStart() < bare.length());
    if (millis.compareTo(BigDecimal.valueOf(Duration.ofDays(36_500).toMillis())) > 0) {
      throw new DateTimeException("an age must be at most 100 years");
    }
    return Duration.ofMillis(millis.longValue());
  }

  private static Duration unit(String name) {
    return switch (name) {
      case "ms" -> Duration.ofMillis(1);
      case "s", "sec", "secs", "second", "seconds" -> Duration.ofSeconds(1);
      case "m", "min", "mins", "minute", "minutes" -> Duration.ofMinutes(1);
      case "h", "hr", "hrs", "hour", "hours" -> Duration.ofHours(1);
      case "d", "day", "days" -> Duration.ofDays(1);
      case "w", "week", "weeks" -> Duration.ofDays(7);
      default -> throw new DateTimeException(EXAMPLES);
    };
  }

  private static boolean hasDate(Matcher parts) {
    return parts.group("day") != null || parts.group("year") != null;
  }

  private static ZonedDateTime calendar(Matcher parts, ZonedDateTime localNow) {
    String named = parts.group("zone");
    ZoneId zone = named == null ? localNow.getZone() : zone(named);
    ZonedDateTime now = localNow.withZoneSameInstant(zone);
    LocalDateTime local = local(parts, now.toLocalDate());
    if (!hasDate(parts) && ZonedDateTime.of(local, zone).isAfter(now)) {
      local = local.minusDays(1); // history is in the past: "23:50" after midnight is yesterday's
    }
    if (parts.group("hour") == null) {
      return local.toLocalDate().atStartOfDay(zone);
    }
    List<ZoneOffset> offsets = zone.getRules().getValidOffsets(local);
    if (offsets.isEmpty()) {
      throw new DateTimeException(
          local + " does not exist in " + zone + ", because the clocks were set forward");
    }
    ZonedDateTime first = ZonedDateTime.of(local, zone);
    if (offsets.size() > 1 && !first.withLaterOffsetAtOverlap().isAfter(now)) {
      throw new DateTimeException(
          "%s occurred twice in %s, because the clocks were set back: use %s%s or %s%s"
              .formatted(local, zone, local, offsets.getFirst(), local, offsets.getLast()));
    }
    return first;
  }

  private static LocalDateTime local(Matcher parts, LocalDate today) {
    int hour = number(parts, "hour");
    String half = parts.group("half");
    if (half != null) {
      if (hour < 1 || hour > 12) {
        throw new DateTimeException("with am or pm, the hour must be between 1 and 12");
      }
      hour = hour % 12 + (half.equalsIgnoreCase("p") ? 12 : 0);
    }
    String fraction = parts.group("fraction");
    int nanos = fraction == null ? 0 : Integer.parseInt((fraction + "00000000").substring(0, 9));
    try {
      LocalDate date =
          parts.group("year") == null
              ? today.minusDays("yesterday".equalsIgnoreCase(parts.group("day")) ? 1 : 0)
              : LocalDate.of(number(parts, "year"), number(parts, "month"), number(parts, "date"));
      return date.atTime(
          LocalTime.of(hour, number(parts, "minute"), number(parts, "second"), nanos));
    } catch (DateTimeException e) {
      throw new DateTimeException("this date or time of day does not exist", e);
    }
  }

  private static int number(Matcher parts, String group) {
    String digits = parts.group(group);
    return digits == null ? 0 : Integer.parseInt(digits);
  }

  /** Abbreviations such as CST and IST are refused, because each names several zones. */
  private static ZoneId zone(String name) {
    String upper = name.toUpperCase(Locale.ROOT);
    if (List.of("Z", "UTC", "GMT").contains(upper)) {
      return ZoneOffset.UTC;
    }
    Matcher offset = OFFSET.matcher(upper);
    if (offset.matches()) {
      int sign = offset.group(1).equals("-") ? -1 : 1;
      int hours = Integer.parseInt(offset.group(2));
      int minutes = offset.group(3) == null ? 0 : Integer.parseInt(offset.group(3));
      if (hours < 18 && minutes < 60) {
        return ZoneOffset.ofHoursMinutes(sign * hours, sign * minutes);
      }
    }
    return ZoneId.getAvailableZoneIds().stream()
        .filter(id -> id.contains("/") && id.equalsIgnoreCase(name))
        .findAny()
        .map(ZoneId::of)
        .orElseThrow(
            () ->
                new DateTimeException(
                    "unknown time zone "
                        + name
                        + ": use UTC, an offset such as +01:00, or a name such as Europe/Berlin"));
  }
}
