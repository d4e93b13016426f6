package dev.keelson.server.maintenance.space;

/**
 * How large the store may grow.
 *
 * @param limitBytes {@code Long.MAX_VALUE} for no limit
 * @param reportedBytes in the response of Status
 */
public record QuotaRule(long limitBytes, long reportedBytes) {
  // Beside the store there must be room for the files that the engine rewrites, for the log, and
  // for a whole second store while a snapshot is received (docs/internals/adr/0011).
  private static final long SHARE_NUMERATOR = 2;
  private static final long SHARE_DENOMINATOR = 5;

  private static final long UNLIMITED = -1;

  /**
   * The rule for a setting.
   *
   * @param configuredBytes 0 for what fits the disk, negative for no limit
   * @param diskBytes size of the disk; 0 if it is not known, which makes no limit
   */
  public static QuotaRule of(long configuredBytes, long diskBytes) {
    if (configuredBytes < 0) {
      return new QuotaRule(Long.MAX_VALUE, configuredBytes);
    }
    if (configuredBytes == 0 && diskBytes == 0) {
      return new QuotaRule(Long.MAX_VALUE, UNLIMITED);
    }
    long limit =
        configuredBytes > 0 ? configuredBytes : diskBytes / SHARE_DENOMINATOR * SHARE_NUMERATOR;
    return new QuotaRule(limit, limit);
  }
}
