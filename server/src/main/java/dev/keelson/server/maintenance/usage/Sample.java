package dev.keelson.server.maintenance.usage;

import dev.keelson.raft.Bytes;
import java.util.Arrays;
import java.util.Comparator;
import java.util.OptionalLong;

/** The sizes of the largest prefixes at one time, in at most 32 kB. Immutable. */
final class Sample {
  private static final int PREFIXES = 1_000;

  /** A prefix that was too small to be kept may have had any size up to the floor. */
  private static final int CLEARLY_ABOVE_FLOOR = 10;

  private static final long FNV_BASIS = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  final StoreMark mark;
  private final long floorBytes;

  /** Ascending; the other arrays have the same order. */
  private final long[] hashes;

  private final long[] bytes;
  private final long[] historyBytes;
  private final long[] writtenBytes;

  /**
   * Takes the sizes of a summary.
   *
   * @param changed false if nothing was written since the previous sample
   */
  Sample(Summary summary, boolean changed) {
    var all =
        summary.nodes().values().stream()
            .map(node -> node.total)
            .sorted(Tally.LARGEST_FIRST)
            .toList();
    var kept =
        all.stream()
            .limit(PREFIXES)
            .sorted(Comparator.comparingLong(tally -> hash(tally.prefix)))
            .toList();
    this.mark = summary.mark();
    this.floorBytes = all.size() > PREFIXES ? all.get(PREFIXES).bytes() : summary.floorBytes();
    this.hashes = kept.stream().mapToLong(tally -> hash(tally.prefix)).toArray();
    this.bytes = kept.stream().mapToLong(Tally::bytes).toArray();
    this.historyBytes = kept.stream().mapToLong(tally -> tally.historyBytes).toArray();
    this.writtenBytes = kept.stream().mapToLong(t -> changed ? t.writtenBytes : 0).toArray();
  }

  private static long hash(Bytes prefix) {
    long hash = FNV_BASIS;
    for (int at = 0; at < prefix.length(); at++) {
      hash = (hash ^ (prefix.at(at) & 0xff)) * FNV_PRIME;
    }
    return hash;
  }

  private long figure(long[] figures, Bytes prefix, long otherwise) {
    int at = Arrays.binarySearch(hashes, hash(prefix));
    return at >= 0 ? figures[at] : otherwise;
  }

  /** By how much a prefix has grown since this sample; empty if its former size is not known. */
  OptionalLong growthOf(Tally now) {
    long then = figure(bytes, now.prefix, -1);
    if (then >= 0) {
      return OptionalLong.of(now.bytes() - then);
    }
    return wouldBeKept(now.prefix) && now.bytes() >= CLEARLY_ABOVE_FLOOR * floorBytes
        ? OptionalLong.of(now.bytes() - floorBytes)
        : OptionalLong.empty();
  }

  /** Scans track only short prefixes that end with a slash. */
  private static boolean wouldBeKept(Bytes prefix) {
    int length = prefix.length();
    return length > 0 && length <= Summary.MAX_PREFIX_BYTES && prefix.at(length - 1) == '/';
  }

  /** Whether {@link #growthOf} is exact. */
  boolean knows(Bytes prefix) {
    return figure(bytes, prefix, -1) >= 0 || (floorBytes == 0 && wouldBeKept(prefix));
  }

  long historyBytes(Bytes prefix) {
    return figure(historyBytes, prefix, 0);
  }

  /** Since the previous sample. */
  long writtenBytes(Bytes prefix) {
    return figure(writtenBytes, prefix, 0);
  }
}
