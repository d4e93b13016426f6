package dev.keelson.benchextra.results;

import static dev.keelson.benchextra.results.Step.FAILOVER;
import static dev.keelson.benchextra.results.Step.FAULTS;
import static dev.keelson.benchextra.results.Step.FLOOD;
import static dev.keelson.benchextra.results.Step.LIGHT;
import static dev.keelson.benchextra.results.Step.MAINTENANCE;
import static dev.keelson.benchextra.results.Step.PEAK;
import static dev.keelson.benchextra.results.Step.PRODUCTION;
import static dev.keelson.benchextra.results.Step.STALLS;
import static dev.keelson.benchextra.results.Step.TIMELINE;

import java.util.List;
import java.util.stream.Stream;

/** The figures that the page compares with etcd's, in the order of its tables. */
enum Metric {
  UPDATE(PRODUCTION, "Update at full load, CPU ms", "update at full load: CPU time, ms"),
  STEADY_UPDATE(PRODUCTION, "Update at 300/s, CPU ms", "300 per second: CPU time, ms"),
  BULK_LOAD(PRODUCTION, "Bulk load, CPU ms per 50 objects", "bulk load: CPU time, ms"),
  SMALL_PAGES(PRODUCTION, "List by 500, CPU ms", "Range, pages of 500: CPU time, ms"),
  LARGE_PAGES(PRODUCTION, "List by 10,000, CPU ms", "Range, pages of 10,000: CPU time, ms"),
  STREAM_PAGES(PRODUCTION, "RangeStream by 500, CPU ms", "Stream, pages of 500: CPU time, ms"),
  STREAM(PRODUCTION, "Unpaged RangeStream, CPU ms", "everything: CPU time, ms"),
  STREAM_TIME(PRODUCTION, "Unpaged RangeStream, elapsed ms", "everything: elapsed, ms"),
  KEYS_ONLY(PRODUCTION, "Keys-only list, CPU ms", "keys only: CPU time, ms"),
  FIRST_COUNT(PRODUCTION, "First count, CPU ms", "first count: CPU time, ms"),
  COUNT(PRODUCTION, "Delete, create and count, CPU ms", "create and count: CPU time, ms"),
  COMPACTION(PRODUCTION, "Compaction, CPU ms", "compaction: CPU time, ms"),
  MEMORY(PRODUCTION, "Memory per member, MiB", "resident memory of a member, MiB"),

  SLOW_FOLLOWER(STALLS, "Slow follower disk, p99 ms", "slow follower disk: p99, ms"),
  SLOW_LEADER(STALLS, "Slow leader disk, p99 ms", "slow leader disk: p99, ms"),
  HUNG_FOLLOWER(STALLS, "Hung follower disk, failed calls", "hung follower disk: failed, calls"),
  HUNG_LEADER(STALLS, "Hung leader disk, failed calls", "hung leader disk: failed, calls"),
  PAUSED_ENDPOINT(STALLS, "`get` command, first endpoint paused, ms", "time of get, ms"),
  PAUSED_FAILURES(STALLS, "First endpoint paused, failed commands of 3", "failed of 3, gets"),

  FLOODED(FLOOD, "Light transactions, p99 ms", "txn p99 on three members with large ranges, ms"),
  FLOOD_ERRORS(FLOOD, "Failed light calls", "with large ranges, calls"),
  FLOOD_RATE(FLOOD, "Large lists/s", "with large ranges, ops/s"),

  CRASH(FAILOVER, "Leader crash, ms", "leader to the next write, ms"),
  PAUSE(FAILOVER, "Leader paused for 3 s, ms", "leader is paused for 3 s, ms"),
  LEADER_RESTART(FAILOVER, "Leader restart, ms", "stopped and started, ms"),
  FOLLOWER_RESTART(FAILOVER, "Follower restarts, ms", "one after the other, ms"),
  QUORUM_RESTART(FAILOVER, "Two members down for 3 s, ms", "killed for 3 s, ms"),

  DISK_LOST(TIMELINE, "Leader loses its disk, slowest put, ms", "slowest put: disk lost, ms"),
  COMPACTION_LATENCY(TIMELINE, "Compaction, slowest put, ms", "slowest put: compaction, ms"),

  DISK_FAILURES(FAULTS, "Disk stalls, failed calls", "disk faults: failed"),
  DISK_SILENCE(FAULTS, "Disk stalls, silence, s", "disk faults: silence, s"),
  DISK_STREAMS(FAULTS, "Disk stalls, ended streams", "disk faults: ended streams"),
  DISK_SESSIONS(FAULTS, "Disk stalls, lost sessions", "disk faults: lost sessions"),
  NETWORK_FAILURES(FAULTS, "Partitions, failed calls", "network faults: failed"),
  NETWORK_SILENCE(FAULTS, "Partitions, silence, s", "network faults: silence, s"),
  NETWORK_STREAMS(FAULTS, "Partitions, ended streams", "network faults: ended streams"),
  NETWORK_SESSIONS(FAULTS, "Partitions, lost sessions", "network faults: lost sessions"),
  PROCESS_FAILURES(FAULTS, "Pauses and restarts, failed calls", "process faults: failed"),
  PROCESS_SILENCE(FAULTS, "Pauses and restarts, silence, s", "process faults: silence, s"),
  PROCESS_STREAMS(FAULTS, "Pauses and restarts, ended streams", "process faults: ended streams"),
  PROCESS_SESSIONS(FAULTS, "Pauses and restarts, lost sessions", "process faults: lost sessions"),

  START(LIGHT, "Startup, CPU ms", "start three members, ms"),
  IDLE_CPU(LIGHT, "Idle, CPU ms/s", "idle members, ms per s"),
  IDLE_MEMORY(LIGHT, "Idle memory per member, MiB", "an idle member, MiB"),
  FIRST_P99(LIGHT, "First 10 s, p99 ms", "p99 in the first 10 s, ms"),
  NEXT_P99(LIGHT, "Next 10 s, p99 ms", "p99 in the next 10 s, ms"),
  NEXT_CPU(LIGHT, "Next 10 s, CPU µs/transaction", "transaction in the next 10 s, µs"),
  COMMAND(LIGHT, "`get` command, ms", "from exec to exit, ms"),

  FIRST_READ(PEAK, "Start to the first read, ms", "members to the first read, ms"),
  GETS(PEAK, "Linearizable gets/s", "gets, linearizable, ops/s"),
  PUTS(PEAK, "Puts/s", "puts, ops/s"),
  PUT_P99(PEAK, "Puts, p99 ms", "puts: p99, ms"),
  PUT_MEMORY(PEAK, "Memory of three members, MiB", "puts: memory, MiB"),

  SAVE(MAINTENANCE, "Snapshot save, ms", ": save, ms"),
  RESTORE(MAINTENANCE, "Restore and start, ms", "restore to the first read, ms"),
  SMALL_DELETE(MAINTENANCE, "Delete 10,000 keys, ms", "delete of 10,000 keys, ms"),
  SMALL_DELETE_MEMORY(
      MAINTENANCE, "Delete 10,000 keys, peak MiB", "of 10,000 keys: peak memory, MiB"),
  DELETE(MAINTENANCE, "Delete 100,000 keys, ms", "delete of 100,000 keys, ms"),
  DELETE_MEMORY(
      MAINTENANCE, "Delete 100,000 keys, peak MiB", "delete of 100,000 keys: peak memory, MiB");

  final Step step;
  final String label;

  /** The end of the title under which the suite reports the figure. */
  final String title;

  Metric(Step step, String label, String title) {
    this.step = step;
    this.label = label;
    this.title = title;
  }

  static List<Metric> of(Step step) {
    return Stream.of(values()).filter(metric -> metric.step == step).toList();
  }

  boolean higherIsBetter() {
    return title.endsWith("ops/s");
  }
}
