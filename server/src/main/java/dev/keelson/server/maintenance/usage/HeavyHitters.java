package dev.keelson.server.maintenance.usage;

import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * The heaviest rows of any number, in fixed memory. This is the Space-Saving algorithm, except that
 * a full table drops its lighter half at once. Sums are never too high. Not thread-safe.
 */
final class HeavyHitters<K> {
  static final int CAPACITY = 256;

  private final Map<K, Counters> rows = new HashMap<>();
  private long droppedWeight;

  Counters row(K key) {
    var row = rows.get(key);
    if (row == null) {
      if (rows.size() >= CAPACITY) {
        dropLighterHalf();
      }
      // A newcomer starts level with the dropped rows, or it could never displace an old one.
      row = new Counters(droppedWeight);
      rows.put(key, row);
    }
    return row;
  }

  private void dropLighterHalf() {
    long[] weights = rows.values().stream().mapToLong(Counters::weight).sorted().toArray();
    droppedWeight = weights[weights.length / 2];
    rows.values().removeIf(row -> row.weight() <= droppedWeight);
  }

  void forEach(BiConsumer<K, Counters> action) {
    rows.forEach(action);
  }
}
