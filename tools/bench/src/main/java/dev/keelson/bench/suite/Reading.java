package dev.keelson.bench.suite;

/** A figure that is no load's, in milliseconds. A round may take it many times. */
enum Reading {
  START("start of three members to the first read"),
  START_ALONE("start of one empty member to the first read"),
  FAILOVER("from kill -9 of the leader to the next write"),
  RESTART("start of a member with 1,000,000 keys after kill -9"),
  P99_BEFORE_COMPACTION("p99 of 2,000 puts/s on 1,000,000 keys"),
  P99_COMPACTING("the same while 1,000,000 versions are compacted"),
  PAUSE_COMPACTING("the longest pause meanwhile"),
  P99_EMPTY("p99 of 2,000 puts/s on an empty store"),
  P99_LARGE("the same on 20 GB"),
  PAUSE_LARGE("the longest pause on 20 GB");

  private final String title;

  Reading(String title) {
    this.title = title;
  }

  String title() {
    return title;
  }
}
