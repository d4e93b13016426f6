package dev.keelson.server.maintenance.diagnosis;

import java.time.Instant;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the values in findings. */
public final class Words {
  private Words() {}

  static String names(Stream<ExaminedMember> members) {
    return members.map(ExaminedMember::name).collect(Collectors.joining(", "));
  }

  static String number(double value) {
    return String.format(Locale.ROOT, value < 10 ? "%.1f" : "%.0f", value);
  }

  static String time(double epochSeconds) {
    return Instant.ofEpochSecond((long) epochSeconds).toString();
  }
}
