package dev.keelson.server.maintenance.usage;

import dev.keelson.api.usage.Load;

/** The sums of one row of a load table. Not thread-safe. */
final class Counters {
  private static final double NANOS_PER_SECOND = 1e9;

  /** A call weighs as much as this many bytes, or a millisecond. */
  private static final long BYTES_PER_CALL = 1_024;

  private static final long NANOS_PER_CALL = 1_000_000;

  private final long inheritedWeight;
  private long calls;
  private long reads;
  private long writes;
  private long refusals;
  private long receivedBytes;
  private long sentBytes;
  private long nanos;

  /**
   * Starts a row.
   *
   * @param inheritedWeight the most that the row may have weighed when it was last dropped
   */
  Counters(long inheritedWeight) {
    this.inheritedWeight = inheritedWeight;
  }

  void count(LoadTables.Call call, int times) {
    calls += call.kind() == LoadTables.Kind.PUSH ? 0 : times;
    reads += call.kind() == LoadTables.Kind.READ ? times : 0;
    writes += call.kind() == LoadTables.Kind.WRITE ? times : 0;
    refusals += call.refused() ? times : 0;
    receivedBytes += call.receivedBytes() * times;
    sentBytes += call.sentBytes() * times;
    nanos += call.nanos() * times;
  }

  /** Decides which rows stay in a full table. */
  long weight() {
    long bytes = receivedBytes + sentBytes;
    return inheritedWeight + calls + bytes / BYTES_PER_CALL + nanos / NANOS_PER_CALL;
  }

  Load per(double seconds) {
    return Load.newBuilder()
        .setCalls(calls / seconds)
        .setReads(reads / seconds)
        .setWrites(writes / seconds)
        .setRefusals(refusals / seconds)
        .setReceivedBytes(receivedBytes / seconds)
        .setSentBytes(sentBytes / seconds)
        .setWaitSeconds(nanos / NANOS_PER_SECOND / seconds)
        .build();
  }
}
