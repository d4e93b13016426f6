package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.engine.EngineReader;
import dev.keelson.storage.mvcc.engine.Family;
import dev.keelson.storage.mvcc.engine.ValueRange;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The ranges of values that are worth rewriting (ADR 9). Their garbage is measured as the size of
 * their files minus that of the versions in HISTORY, so it does not include what the engine's own
 * merges have freed, and is known after a restart.
 *
 * @param remainingShare the garbage of all other ranges, as a share of the stored versions
 */
public record ReclaimPlan(List<ValueRange> ranges, double remainingShare) {
  /** Rewrites all values. */
  public static final ReclaimPlan EVERYTHING = new ReclaimPlan(List.of(ValueRange.ALL), 0);

  /** A record's key, RocksDB's sequence number, and the type of the change. */
  private static final int RECORD_BYTES =
      KeyCodec.REVISION_BYTES + Long.BYTES + ChangeCodec.TYPE_BYTES;

  /**
   * Chooses the ranges with the highest share of garbage, until the others have little enough.
   * Ranges that are nearly all garbage cost little, and are always chosen.
   *
   * @param all cover all keys, in order
   * @param liveBytes of each range
   */
  static ReclaimPlan of(List<ValueRange> all, long[] liveBytes, double maxShare) {
    long[] garbage =
        IntStream.range(0, all.size())
            .mapToLong(i -> Math.max(0, all.get(i).bytes() - liveBytes[i]))
            .toArray();
    double live = Math.max(1, LongStream.of(liveBytes).sum());
    long remaining = LongStream.of(garbage).sum();
    var chosen = new BitSet();
    Comparator<Integer> byCost =
        Comparator.comparingDouble(i -> (liveBytes[i] + 1.0) / (garbage[i] + 1));
    for (int i : IntStream.range(0, all.size()).boxed().sorted(byCost).toList()) {
      if (garbage[i] > 0 && (remaining > maxShare * live || liveBytes[i] < maxShare * garbage[i])) {
        chosen.set(i);
        remaining -= garbage[i];
      }
    }
    var ranges = new ArrayList<ValueRange>();
    for (int i = chosen.nextSetBit(0); i >= 0; i = chosen.nextSetBit(i + 1)) {
      boolean continues = i > 0 && chosen.get(i - 1);
      ranges.add(continues ? ranges.removeLast().joined(all.get(i)) : all.get(i));
    }
    return new ReclaimPlan(List.copyOf(ranges), remaining / live);
  }

  /** Sums the versions of each range without reading a value. Ends early unless it is wanted. */
  static long[] liveBytes(EngineReader reader, List<ValueRange> all, BooleanSupplier wanted) {
    var starts = all.stream().map(ValueRange::first).toList();
    var sums = new long[all.size()];
    try (var history = reader.scan(Family.HISTORY, new byte[0], new byte[0])) {
      while (wanted.getAsBoolean() && history.next()) {
        byte[] entry = history.key();
        byte[] head = history.value();
        byte[] change = KeyCodec.changeKey(KeyCodec.historyMain(entry), KeyCodec.historySub(entry));
        int found = Collections.binarySearch(starts, Bytes.wrap(change));
        sums[found >= 0 ? found : -found - 2] +=
            RECORD_BYTES
                + (head.length == 0
                    ? KeyValueCodec.size(ChangeCodec.tombstone(KeyCodec.keyOf(entry)))
                    : VersionHead.decode(head).wireBytes());
      }
    }
    return sums;
  }
}
