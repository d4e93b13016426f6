package dev.keelson.server.health;

/**
 * The repairs that have kept a member's ID.
 *
 * @param stores how often the store was replaced
 * @param wals how often corrupt records of the WAL were dropped
 */
public record RepairCounts(long stores, long wals) {
  public static final RepairCounts NONE = new RepairCounts(0, 0);
}
