package dev.keelson.client;

import java.util.List;

/**
 * A quota and the usage of its prefixes.
 *
 * @param counting whether existing keys are still being counted. Until then, the usage is
 *     incomplete and the size limits are not enforced
 * @param prefixes the prefixes that have keys, the closest to a size limit first
 */
public record QuotaUsage(Quota quota, boolean counting, List<Prefix> prefixes) {
  /**
   * The live keys of one prefix.
   *
   * @param prefix empty for the counter that prefixes share once a cluster has 10,000 counters
   * @param bytes the total size of the keys and their values
   */
  public record Prefix(Bytes prefix, long keys, long bytes) {}

  /** Creates an instance with an immutable copy of the prefixes. */
  public QuotaUsage {
    prefixes = List.copyOf(prefixes);
  }
}
