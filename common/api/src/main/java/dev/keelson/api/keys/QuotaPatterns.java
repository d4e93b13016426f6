package dev.keelson.api.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The patterns that a quota accepts. Each one divides the keys that it matches into prefixes. */
public final class QuotaPatterns {
  /** The longest pattern, in bytes. */
  public static final int MAX_BYTES = 256;

  private QuotaPatterns() {}

  /**
   * Parses the pattern of a quota.
   *
   * @throws IllegalArgumentException with the reason and an example of a valid pattern
   */
  public static KeyPattern parse(String text) {
    if (text.getBytes(UTF_8).length > MAX_BYTES) {
      throw KeyPattern.invalid("the pattern is longer than " + MAX_BYTES + " bytes");
    }
    if (text.chars().anyMatch(Character::isISOControl)) {
      throw KeyPattern.invalid("the pattern contains a control character");
    }
    var pattern = KeyPattern.parse(text);
    if (pattern.segments().contains(KeyPattern.ANY)) {
      throw KeyPattern.invalid("a quota does not accept **");
    }
    if (text.endsWith(KeyPattern.ONE)) {
      throw KeyPattern.invalid("* must be followed by a slash");
    }
    return pattern;
  }
}
