package dev.keelson.server.config;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * Whole numbers as operators and templates write them: {@code 1000000}, {@code 1_000_000}, and
 * {@code 1e+06}, which Helm makes of every number from a million on. Go and YAML also have {@code
 * 0x10}, {@code 0o20} and {@code 0b10000}.
 */
final class WholeNumber {
  private static final Pattern FORM =
      Pattern.compile("[+-]?\\d+(?:_\\d+)*(?:\\.\\d*)?(?:[eE][+-]?\\d{1,3})?");

  /** Those that surely fit into 64 bits. */
  private static final Pattern PLAIN = Pattern.compile("\\d{1,18}");

  private static final Pattern OTHER_BASE =
      Pattern.compile("(?i)0(x[0-9a-f_]{1,32}|o[0-7_]{1,32}|b[01_]{1,80})");

  private WholeNumber() {}

  /** The number; empty if the text is none, has a fraction, or exceeds 64 bits. */
  static OptionalLong parse(String text) {
    return parse(text, 1);
  }

  private static String decimal(String text) {
    int radix =
        switch (Character.toLowerCase(text.charAt(1))) {
          case 'x' -> 16;
          case 'o' -> 8;
          default -> 2;
        };
    return new BigInteger("0" + text.substring(2).replace("_", ""), radix).toString();
  }

  /** A number of units, which may have a fraction: {@code 1.5} of 1024 is 1536. */
  static OptionalLong parse(String text, long unit) {
    if (!FORM.matcher(text).matches()) {
      return OTHER_BASE.matcher(text).matches() ? parse(decimal(text), unit) : OptionalLong.empty();
    }
    try {
      if (PLAIN.matcher(text).matches()) { // nearly all: a start has no need of decimal fractions
        return OptionalLong.of(Math.multiplyExact(Long.parseLong(text), unit));
      }
      var units = new BigDecimal(text.replace("_", ""));
      return OptionalLong.of(units.multiply(BigDecimal.valueOf(unit)).longValueExact());
    } catch (ArithmeticException e) {
      return OptionalLong.empty();
    }
  }
}
