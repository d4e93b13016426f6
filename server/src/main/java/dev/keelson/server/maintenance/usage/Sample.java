package dev.keelson.server.maintenance.usage;

import dev.keelson.raft.Bytes;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.TreeMap;

/** The sizes of the largest prefixes at one time, in at most 32 kB. Immutable. */
final class Sample {
  private static final int PREFIXES = 1_000;

  /** A prefix that was too small to be kept may have had any size up to the floor. */
  private static final int CLEARLY_ABOVE_FLOOR = 10;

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
    var byHash = new TreeMap<Long, Tally>();
    all.stream().limit(PREFIXES).forEach(tally -> byHash.put(hash(tally.prefix), tally));
    var kept = byHash.values();
    this.mark = summary.mark();
    this.floorBytes = all.size() > PREFIXES ? all.get(PREFIXES).bytes() : summary.floorBytes();
    this.hashes = byHash.keySet().stream().mapToLong(Long::longValue).toArray();
    this.bytes = kept.stream().mapToLong(Tally::bytes).toArray();
    this.historyBytes = kept.stream().mapToLong(tally -> tally.historyBytes).toArray();
    this.writtenBytes = kept.stream().mapToLong(t -> changed ? t.writtenBytes : 0).toArray();
  }

  /** Cryptographic, so that no user can construct a prefix that has the figures of another. */
  private static long hash(Bytes prefix) {
    try {
      return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(prefix.toArray()))
          .getLong();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("the Java runtime lacks SHA-256", e);
    }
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
