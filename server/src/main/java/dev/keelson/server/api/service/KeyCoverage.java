package dev.keelson.server.api.service;

import java.util.Arrays;
import java.util.Comparator;
import java.util.TreeMap;

/** The keys that some deletes reach, kept as disjoint intervals. */
final class KeyCoverage {
  /** Of arrays, because protobuf's comparator makes several calls for each byte. */
  private static final Comparator<byte[]> ORDER = Arrays::compareUnsigned;

  private static final byte[] ZERO = new byte[1];

  /** End, exclusive, by start. */
  private final TreeMap<byte[], byte[]> intervals = new TreeMap<>(ORDER);

  /** A delete's range as the API names it; one without an upper bound never counts (T19). */
  void add(byte[] key, byte[] rangeEnd) {
    if (rangeEnd.length == 0) {
      cover(key, Arrays.copyOf(key, key.length + 1));
    } else if (!Arrays.equals(rangeEnd, ZERO)) {
      cover(key, rangeEnd);
    }
  }

  boolean contains(byte[] key) {
    var interval = intervals.floorEntry(key);
    return interval != null && ORDER.compare(key, interval.getValue()) < 0;
  }

  boolean containsAny(SortedKeys keys) {
    if (intervals.size() < keys.size()) {
      return intervals.entrySet().stream()
          .anyMatch(interval -> keys.hasKeyIn(interval.getKey(), interval.getValue()));
    }
    for (var key : keys.ascending()) {
      if (contains(key)) {
        return true;
      }
    }
    return false;
  }

  /** Both as one; neither may be used any more. */
  KeyCoverage join(KeyCoverage other) {
    if (other.intervals.size() > intervals.size()) {
      return other.join(this);
    }
    other.intervals.forEach(this::cover);
    return this;
  }

  private void cover(byte[] from, byte[] to) {
    if (ORDER.compare(from, to) >= 0) {
      return; // R4: an empty range
    }
    var start = from;
    var end = to;
    var before = intervals.floorEntry(from);
    if (before != null && ORDER.compare(before.getValue(), from) >= 0) {
      start = before.getKey();
      end = later(end, before.getValue());
    }
    var inside = intervals.subMap(start, true, end, true);
    for (var swallowed : inside.values()) {
      end = later(end, swallowed);
    }
    inside.clear();
    intervals.put(start, end);
  }

  private static byte[] later(byte[] one, byte[] other) {
    return ORDER.compare(one, other) >= 0 ? one : other;
  }
}
