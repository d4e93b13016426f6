package dev.keelson.cli.history;

import dev.keelson.api.inspect.Origin;
import dev.keelson.cli.ctl.print.Escaped;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Prints times and origins. {@link Moment#parse} accepts every time that is printed here. */
public final class Times {
  public static final String UNKNOWN = "unknown";

  /** With milliseconds, so that a printed time selects the revision that it was printed for. */
  private static final DateTimeFormatter LOCAL =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS", Locale.ROOT);

  private static final DateTimeFormatter RFC_3339 =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT);

  private Times() {}

  /** Such as {@code 2026-12-26 14:05:00 +01:00 (Europe/Berlin)}, or {@code ... UTC}. */
  public static String withZone(ZonedDateTime time) {
    String local = LOCAL.format(time).replace(".000", "");
    boolean isFixed = time.getZone().normalized() instanceof ZoneOffset;
    String offset = time.getOffset().getId().replace("Z", "+00:00");
    return local
        + " "
        + (isFixed ? "" : offset + " (")
        + name(time.getZone())
        + (isFixed ? "" : ")");
  }

  /** Such as {@code Europe/Berlin}, {@code UTC} or {@code +01:00}. */
  public static String name(ZoneId zone) {
    return zone.normalized().equals(ZoneOffset.UTC) ? "UTC" : zone.normalized().getId();
  }

  public static ZonedDateTime at(long epochMillis, ZoneId zone) {
    return Instant.ofEpochMilli(epochMillis).atZone(zone);
  }

  /** For a table whose heading names the zone. The offset is added where the time is ambiguous. */
  public static String local(Origin origin, ZoneId zone) {
    if (origin.getTimeMillis() == 0) {
      return UNKNOWN;
    }
    ZonedDateTime time = at(origin.getTimeMillis(), zone);
    boolean isAmbiguous = zone.getRules().getValidOffsets(time.toLocalDateTime()).size() > 1;
    return LOCAL.format(time) + (isAmbiguous ? time.getOffset().getId() : "");
  }

  public static String rfc3339(ZonedDateTime time) {
    return RFC_3339.format(time);
  }

  /** Such as {@code alice@10.0.0.7}, or {@code lease 694d77aa9e38260f expired}. Safe to print. */
  public static String client(Origin origin) {
    if (origin.getExpiredLease() != 0) {
      return "lease %016x expired".formatted(origin.getExpiredLease());
    }
    String separator = origin.getUser().isEmpty() || origin.getAddress().isEmpty() ? "" : "@";
    String client = origin.getUser() + separator + origin.getAddress();
    return client.isEmpty() ? UNKNOWN : Escaped.line(client);
  }
}
