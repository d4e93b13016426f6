package dev.keelson.benchextra.results;

import static dev.keelson.benchextra.results.Quality.CPU;
import static dev.keelson.benchextra.results.Quality.FAILURES;
import static dev.keelson.benchextra.results.Quality.LATENCY;
import static dev.keelson.benchextra.results.Quality.OUTAGE;
import static dev.keelson.benchextra.results.Quality.RAM;
import static dev.keelson.benchextra.results.Quality.RATE;
import static dev.keelson.benchextra.results.Quality.SESSIONS;
import static dev.keelson.benchextra.results.Quality.STREAMS;
import static dev.keelson.benchextra.results.Quality.TIME;
import static dev.keelson.benchextra.results.Step.FAILOVER;
import static dev.keelson.benchextra.results.Step.FAULTS;
import static dev.keelson.benchextra.results.Step.LIGHT;
import static dev.keelson.benchextra.results.Step.MAINTENANCE;
import static dev.keelson.benchextra.results.Step.PEAK;
import static dev.keelson.benchextra.results.Step.PRODUCTION;
import static dev.keelson.benchextra.results.Step.STALLS;
import static dev.keelson.benchextra.results.Step.STEADY;

import java.util.List;
import java.util.stream.Stream;

/** The figures that the page compares with etcd's, in the order of its tables. */
enum Metric {
  STEADY_CPU(STEADY, CPU, "writes", "Write, CPU ms", "CPU time per write, µs"),
  STEADY_P99(STEADY, LATENCY, "99% of writes", "Writes, p99 ms", "steady state: p99, ms"),
  STEADY_SLOWEST(STEADY, LATENCY, "the slowest write", "Slowest write, ms", "slowest write, ms"),
  STEADY_MEMORY(STEADY, RAM, "resident memory", "Resident memory, MiB", "state: memory, MiB"),
  STEADY_ANON(STEADY, RAM, "anonymous memory", "Anonymous memory, MiB", "memory, anonymous MiB"),
  RESTART(STEADY, TIME, "restarts", "Start after a crash, ms", "start after a crash, ms"),
  SAVE(STEADY, TIME, "snapshots", "Snapshot save, ms", "snapshot save, ms"),
  RESTORE(STEADY, TIME, "restores", "Restore and start, ms", "restore to the first read, ms"),

  UPDATE(
      PRODUCTION,
      CPU,
      "updates",
      "Update at full load, CPU ms",
      "update at full load: CPU time, ms"),
  BULK_LOAD(
      PRODUCTION, CPU, "bulk loads", "Bulk load, CPU ms per 50 objects", "bulk load: CPU time, ms"),
  PAGES(PRODUCTION, CPU, "paged lists", "List by 500, CPU ms", "Range, pages of 500: CPU time, ms"),
  STREAM(
      PRODUCTION, CPU, "streamed lists", "Unpaged RangeStream, CPU ms", "everything: CPU time, ms"),
  KEYS_ONLY(
      PRODUCTION, CPU, "keys-only lists", "Keys-only list, CPU ms", "keys only: CPU time, ms"),
  FIRST_COUNT(
      PRODUCTION, CPU, "the first count", "First count, CPU ms", "first count: CPU time, ms"),
  COMPACTION(PRODUCTION, CPU, "compaction", "Compaction, CPU ms", "compaction: CPU time, ms"),

  GETS(PEAK, RATE, "gets", "Linearizable gets/s", "gets, linearizable, ops/s"),
  PUTS(PEAK, RATE, "puts", "Puts/s", "puts, ops/s"),
  PUT_P99(PEAK, LATENCY, "puts", "Puts, p99 ms", "puts: p99, ms"),
  PUT_MEMORY(
      PEAK, RAM, "resident memory", "Resident memory of all members, MiB", "puts: memory, MiB"),
  PUT_ANON(PEAK, RAM, "anonymous memory", "Anonymous memory of all members, MiB", "anonymous MiB"),

  CRASH(FAILOVER, OUTAGE, "a leader crash", "Leader crash, ms", "leader to the next write, ms"),
  PAUSE(
      FAILOVER,
      OUTAGE,
      "a leader pause",
      "Leader paused for 3 s, ms",
      "leader is paused for 3 s, ms"),
  FOLLOWER_RESTART(
      FAILOVER, OUTAGE, "follower restarts", "Follower restarts, ms", "one after the other, ms"),
  QUORUM_RESTART(
      FAILOVER, OUTAGE, "quorum loss", "Two members down for 3 s, ms", "killed for 3 s, ms"),

  SLOW_FOLLOWER(
      STALLS,
      LATENCY,
      "calls with a slow follower",
      "Slow follower disk, p99 ms",
      "slow follower disk: p99, ms"),
  SLOW_LEADER(
      STALLS,
      LATENCY,
      "calls with a slow leader",
      "Slow leader disk, p99 ms",
      "slow leader disk: p99, ms"),
  PAUSED_ENDPOINT(
      STALLS,
      TIME,
      "a command whose first endpoint is paused",
      "`get` command, first endpoint paused, ms",
      "time of get, ms"),

  DISK_FAILURES(
      FAULTS, FAILURES, "disk stalls", "Disk stalls, failed calls", "disk faults: failed"),
  DISK_STREAMS(
      FAULTS, STREAMS, "disk stalls", "Disk stalls, ended streams", "disk faults: ended streams"),
  DISK_SESSIONS(
      FAULTS, SESSIONS, "disk stalls", "Disk stalls, lost sessions", "disk faults: lost sessions"),
  NETWORK_FAILURES(
      FAULTS, FAILURES, "partitions", "Partitions, failed calls", "network faults: failed"),
  PROCESS_FAILURES(
      FAULTS, FAILURES, "restarts", "Pauses and restarts, failed calls", "process faults: failed"),

  START(LIGHT, CPU, "startup", "Startup, CPU ms", "start three members, ms"),
  IDLE_CPU(LIGHT, CPU, "idle members", "Idle, CPU ms/s", "idle members, ms per s"),
  IDLE_MEMORY(LIGHT, RAM, "resident memory", "Idle member, resident MiB", "an idle member, MiB"),
  IDLE_ANON(LIGHT, RAM, "anonymous memory", "Idle member, anonymous MiB", "anonymous MiB"),
  FIRST_P99(LIGHT, LATENCY, "the first 10 s", "First 10 s, p99 ms", "p99 in the first 10 s, ms"),
  NEXT_P99(LIGHT, LATENCY, "the next 10 s", "Next 10 s, p99 ms", "p99 in the next 10 s, ms"),
  COMMAND(LIGHT, TIME, "commands", "`get` command, ms", "from exec to exit, ms"),

  SMALL_DELETE(
      MAINTENANCE, TIME, "the smaller delete", "10,000 keys, ms", "delete of 10,000 keys, ms"),
  DELETE(MAINTENANCE, TIME, "the larger delete", "100,000 keys, ms", "delete of 100,000 keys, ms"),
  DELETE_MEMORY(
      MAINTENANCE,
      RAM,
      "resident memory",
      "100,000 keys, peak resident MiB",
      "delete of 100,000 keys: peak memory, MiB"),
  DELETE_ANON(
      MAINTENANCE,
      RAM,
      "anonymous memory",
      "100,000 keys, anonymous MiB afterwards",
      "100,000 keys: peak memory, anonymous MiB");

  final Step step;
  final Quality quality;

  /** The object of the quality's phrase, in the conclusion of a section. */
  final String topic;

  final String label;

  /** The end of the title under which the suite reports the figure. */
  final String title;

  Metric(Step step, Quality quality, String topic, String label, String title) {
    this.step = step;
    this.quality = quality;
    this.topic = topic;
    this.label = label;
    this.title = title;
  }

  static List<Metric> of(Step step) {
    return Stream.of(values()).filter(metric -> metric.step == step).toList();
  }

  boolean higherIsBetter() {
    return quality == RATE;
  }
}
