package dev.keelson.client;

import dev.keelson.api.keys.QuotaPatterns;

/**
 * The limits for each prefix that matches a pattern. A limit of 0 is not set.
 *
 * <pre>{@code
 * Quota.of("/tenants/a/").withMaxBytes(1L << 30).withMaxKeys(500_000)
 * }</pre>
 *
 * @param pattern a key prefix in which {@code *} stands for one segment between slashes
 * @param maxBytes the total size of the live keys and their values
 * @param maxKeys the number of live keys
 * @param writesPerSecond the write rate, on each member
 * @param readBytesPerSecond the read rate, on each member
 * @param warnOnly whether violations are only reported in metrics and logs
 */
public record Quota(
    String pattern,
    long maxBytes,
    long maxKeys,
    long writesPerSecond,
    long readBytesPerSecond,
    boolean warnOnly) {
  /**
   * Validates the quota.
   *
   * @throws IllegalArgumentException if the pattern is invalid or a limit is negative
   */
  public Quota {
    pattern = QuotaPatterns.parse(pattern).toString();
    if (maxBytes < 0 || maxKeys < 0 || writesPerSecond < 0 || readBytesPerSecond < 0) {
      throw new IllegalArgumentException("the limits of a quota must not be negative");
    }
  }

  /** Returns a quota without limits. Add at least one before you set it. */
  public static Quota of(String pattern) {
    return new Quota(pattern, 0, 0, 0, 0, false);
  }

  /** Returns a copy that limits the total size of the live keys and their values. */
  public Quota withMaxBytes(long bytes) {
    return new Quota(pattern, bytes, maxKeys, writesPerSecond, readBytesPerSecond, warnOnly);
  }

  /** Returns a copy that limits the number of live keys. */
  public Quota withMaxKeys(long keys) {
    return new Quota(pattern, maxBytes, keys, writesPerSecond, readBytesPerSecond, warnOnly);
  }

  /** Returns a copy that limits the write rate on each member. */
  public Quota withWritesPerSecond(long writes) {
    return new Quota(pattern, maxBytes, maxKeys, writes, readBytesPerSecond, warnOnly);
  }

  /** Returns a copy that limits the read rate on each member. */
  public Quota withReadBytesPerSecond(long bytes) {
    return new Quota(pattern, maxBytes, maxKeys, writesPerSecond, bytes, warnOnly);
  }

  /** Returns a copy that, if enabled, reports violations without rejecting requests. */
  public Quota withWarnOnly(boolean enabled) {
    return new Quota(pattern, maxBytes, maxKeys, writesPerSecond, readBytesPerSecond, enabled);
  }
}
