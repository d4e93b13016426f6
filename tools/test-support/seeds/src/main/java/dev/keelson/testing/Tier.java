package dev.keelson.testing;

import java.util.Locale;

/** How much work a test does, selected by {@code -Dkeelson.tier}. */
public enum Tier {
  /** {@code ./dev test}. */
  QUICK,
  /** {@code .ci/run}, and a test that is run by name. */
  FULL,
  /** The shards of {@code .ci/run --all}. */
  EXTENDED;

  public static Tier current() {
    return valueOf(System.getProperty("keelson.tier", "full").toUpperCase(Locale.ROOT));
  }

  public static boolean isExtended() {
    return current() == EXTENDED;
  }

  /** Returns the volume of the current tier. The quick tier has the volume of the full tier. */
  public static <T> T choose(T full, T extended) {
    return isExtended() ? extended : full;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
