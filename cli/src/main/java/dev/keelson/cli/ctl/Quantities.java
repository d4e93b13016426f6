package dev.keelson.cli.ctl;

import dev.keelson.cli.ctl.print.Escaped;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.regex.Pattern;

/** Parses sizes and counts as people type them: {@code 1.5GiB}, {@code 500MB}, {@code 500k}. */
final class Quantities {
  private static final String PREFIXES = "kmgtp";
  private static final String NUMBER = "(\\d{1,3}(?:[,_]\\d{3}){1,6}|\\d{1,19}(?:\\.\\d{1,9})?) ?";
  private static final Pattern SIZE = Pattern.compile(NUMBER + "(?:([kmgtp])(i)?)?b?");
  private static final Pattern COUNT = Pattern.compile(NUMBER + "([km])?()");

  private Quantities() {}

  /** A number of bytes. {@code kB}, {@code MB} and so on are decimal, {@code KiB} is binary. */
  static long size(String flag, String text) throws CtlException {
    return parse(SIZE, flag, text, "a size of at least 1 byte, such as 1GiB, 500MB or 1048576");
  }

  static long count(String flag, String text) throws CtlException {
    return parse(COUNT, flag, text, "a whole number of at least 1, such as 500 or 100k");
  }

  private static long parse(Pattern syntax, String flag, String text, String expected)
      throws CtlException {
    String lower = text.strip().toLowerCase(Locale.ROOT);
    var parts = syntax.matcher(flag.endsWith("-rate") ? lower.replaceFirst("/s$", "") : lower);
    if (parts.matches()) {
      var value = new BigDecimal(parts.group(1).replaceAll("[,_]", ""));
      boolean hasUnit = parts.group(2) != null;
      if (hasUnit) {
        var base = BigDecimal.valueOf("i".equals(parts.group(3)) ? 1024 : 1000);
        value = value.multiply(base.pow(PREFIXES.indexOf(parts.group(2)) + 1));
      }
      // Without a unit, "1.000" could mean one or a thousand.
      if ((hasUnit || value.scale() == 0)
          && value.compareTo(BigDecimal.ONE) >= 0
          && value.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) <= 0) {
        return value.setScale(0, RoundingMode.DOWN).longValueExact();
      }
    }
    throw CtlException.badArgs(
        "invalid value \"%s\" for --%s: expected %s".formatted(Escaped.line(text), flag, expected));
  }
}
