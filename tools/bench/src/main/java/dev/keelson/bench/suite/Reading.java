package dev.keelson.bench.suite;

import java.util.List;

/**
 * A figure that a scenario reports. Lower is better. A round may report it many times.
 *
 * @param key its {@code title} in the JSON, by which programs find it
 */
record Reading(Section section, String description, String unit, String key) {
  /** The sections of the results page that have measurements, in their order. */
  enum Section {
    THROUGHPUT("Throughput and latency"),
    LIGHT("Light load"),
    FAILOVER("Failover"),
    RESOURCES("Resources"),
    KUBERNETES("Kubernetes");

    private final String title;

    Section(String title) {
      this.title = title;
    }

    String title() {
      return title;
    }
  }

  static final Reading IDLE_MEMORY = of(Section.RESOURCES, "memory of three idle members", "MiB");
  static final Reading START = millis("start of three members to the first read");
  static final Reading START_ALONE = millis("start of one empty member to the first read");
  static final Reading FAILOVER =
      of(Section.FAILOVER, "from kill -9 of the leader to the next write", "ms");
  static final Reading RESTART = millis("start of a member with 1,000,000 keys after kill -9");
  static final Reading P99_BEFORE_COMPACTION = millis("p99 of 2,000 puts/s on 1,000,000 keys");
  static final Reading P99_COMPACTING =
      millis("p99 of 2,000 puts/s while 1,000,000 versions are compacted")
          .keyed("the same while 1,000,000 versions are compacted, ms");
  static final Reading PAUSE_COMPACTING =
      millis("longest pause during the compaction").keyed("the longest pause meanwhile, ms");
  static final Reading P99_EMPTY = millis("p99 of 2,000 puts/s on an empty store");
  static final Reading P99_LARGE =
      millis("p99 of 2,000 puts/s on 20 GB").keyed("the same on 20 GB, ms");
  static final Reading PAUSE_LARGE = millis("the longest pause on 20 GB");

  /** These come first in a report; the others follow in the order in which they were measured. */
  static final List<Reading> FIRST = List.of(START, START_ALONE, FAILOVER);

  static Reading of(Section section, String description, String unit) {
    return new Reading(section, description, unit, description + ", " + unit);
  }

  /** Resident memory without mapped files. The kernel keeps no peak of it. */
  static Reading anonymous(Section section, String description) {
    return of(section, description, "anonymous MiB");
  }

  /** A time in the section on resources. */
  static Reading millis(String description) {
    return of(Section.RESOURCES, description, "ms");
  }

  /** Values that belong in a plot, in their order. Their median means nothing. */
  static Reading series(String title) {
    return new Reading(Section.FAILOVER, title, "", title);
  }

  boolean isSeries() {
    return unit.isEmpty();
  }

  Reading keyed(String released) {
    return new Reading(section, description, unit, released);
  }

  String title() {
    return isSeries() ? description : description + ", " + unit;
  }
}
