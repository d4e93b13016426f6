package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import java.util.Arrays;
import java.util.Optional;

/**
 * The value cache, which holds the newest version of as many keys as fit (ADR 35). Thread-safe.
 *
 * <p>The apply thread updates the cache before it publishes a revision. A reader therefore finds
 * the version that is visible in its view, or a newer one, and then reads its snapshot instead. A
 * reader's version is added only if the key has not changed since the revision that it read. That
 * check and the addition are atomic, and a later update overwrites the entry.
 */
final class LatestCache {
  /** The revision at which the apply thread reads. */
  static final long NEWEST = Long.MAX_VALUE;

  /** The hash bits that select a stripe do not select a bucket of its index. */
  private static final int MAX_STRIPES = CacheIndex.WAYS;

  private static final long MIN_STRIPE_BYTES = 2L << 20;

  private final LatestStripe[] stripes;
  private final long maxBytes;

  /** A visible version. */
  record Entry(VersionHead head, KeyValue kv) {}

  /** An empty cache for a store that is at this revision. */
  LatestCache(long maxBytes, boolean offHeap, long revision) {
    this.maxBytes = maxBytes;
    int count = Integer.highestOneBit(Math.clamp(maxBytes / MIN_STRIPE_BYTES, 1, MAX_STRIPES));
    stripes = new LatestStripe[count];
    Arrays.setAll(stripes, unused -> new LatestStripe(maxBytes / count, offHeap, revision));
  }

  /** An estimate that includes headers, the index and garbage. */
  static long bytesFor(long keys, long wireBytes) {
    return (wireBytes + keys * 64) * 5 / 4;
  }

  /** The head of the newest version. Apply thread only. */
  Optional<VersionHead> head(Bytes key) {
    int hash = hash(key);
    return stripe(hash).head(key, hash);
  }

  /**
   * The version that is visible at a revision, if it is still the newest.
   *
   * @param isUse true to keep the key cached for longer; false for a scan
   */
  Optional<Entry> find(Bytes key, long revision, boolean isUse) {
    int hash = hash(key);
    return stripe(hash).find(key, hash, revision, isUse);
  }

  /** Writes this version as on the wire, for a scan. False if it is not cached. */
  boolean encode(Bytes key, VersionHead head, byte[] target, int at) {
    int hash = hash(key);
    return stripe(hash).encode(key, hash, head, target, at);
  }

  /**
   * Counts a miss, and adds the version that the engine had at a revision.
   *
   * @param isUse true to evict others if necessary; false for a scan
   */
  void offer(Entry entry, long revision, boolean isUse) {
    int hash = hash(entry.kv.key());
    stripe(hash).offer(entry, hash, revision, isUse);
  }

  /** Replaces a key's version. Apply thread only. */
  void put(Bytes key, VersionHead head, Bytes value) {
    int hash = hash(key);
    stripe(hash).put(key, hash, head, value);
  }

  /** Removes a key that this revision deletes. Apply thread only. */
  void remove(Bytes key, long revision) {
    int hash = hash(key);
    stripe(hash).remove(key, hash, revision);
  }

  CacheStats stats() {
    var sum = new CacheStats(maxBytes, 0, 0, 0);
    for (var stripe : stripes) {
      sum = stripe.addTo(sum);
    }
    return sum;
  }

  /** Frees the memory. All later reads miss. */
  void disable() {
    for (var stripe : stripes) {
      stripe.disable();
    }
  }

  private LatestStripe stripe(int hash) {
    return stripes[hash & (stripes.length - 1)];
  }

  /** Never 0. {@link Bytes#hashCode} has too many collisions for binary keys. */
  private static int hash(Bytes key) {
    byte[] array = key.backingArray();
    long sum = 1;
    for (int i = key.backingOffset(), end = i + key.length(); i < end; i++) {
      sum = sum * 257 + array[i];
    }
    return (int) ContentHash.scramble(sum) | Integer.MIN_VALUE;
  }
}
