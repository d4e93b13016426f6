package dev.keelson.server.maintenance.compaction;

import java.util.OptionalLong;

/** When to compact, and to which revision. Owned by one thread. */
interface CompactionRule {
  /** Time between two questions, in nanoseconds. */
  long periodNanos();

  /**
   * The revision to compact to now, if any. Asked of every member, leader or not, so that a new
   * leader knows the past (C12).
   *
   * @param revision R
   */
  OptionalLong due(long nowNanos, long revision);

  /** The store is compacted to this revision, by this member or by a client. */
  void compacted(long nowNanos, long revision);
}
