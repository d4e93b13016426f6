package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A cache of the newest versions of recently used keys: most puts and single gets need no read of
 * the engine.
 *
 * <p>An entry is always its key's newest version as of the last update that began. The apply thread
 * updates the cache before it publishes a state. A reader therefore finds the version visible in
 * its view, or a newer one, and then reads its snapshot instead. A reader may add what it has read
 * only if no update has begun since its view was published. That check and the addition are atomic
 * for the key, and a later update overwrites the entry.
 *
 * <p>The memory is allocated in advance: new versions overwrite the least recently used ones.
 */
final class LatestCache {
  private static final int MAX_STRIPES = 64;
  private static final long STRIPE_BYTES = 1L << 20;
  private static final int SMALLEST_RING_BYTES = 1 << 10;
  // A larger value is not cached, as it would displace all others.
  private static final int LARGEST_SHARE = 8;
  private static final int GOLDEN_RATIO = 0x9E3779B9;

  private final LatestStripe[] stripes;
  private final long maxEntryBytes;
  private final AtomicLong updates = new AtomicLong();

  /** A visible version. */
  record Entry(VersionHead head, KeyValue kv) {}

  /**
   * Creates an empty cache.
   *
   * @param maxBytes rounded down to a power of two; below 1 KiB nothing is cached
   */
  LatestCache(long maxBytes) {
    int count = Long.numberOfTrailingZeros(Long.highestOneBit(maxBytes / STRIPE_BYTES | 1));
    stripes = new LatestStripe[Math.min(1 << count, MAX_STRIPES)];
    long share = Math.min(Long.highestOneBit(maxBytes / stripes.length | 1), 1L << 30);
    int ringBytes = share < SMALLEST_RING_BYTES ? 1 : (int) share;
    Arrays.setAll(stripes, unused -> new LatestStripe(ringBytes));
    maxEntryBytes = ringBytes / LARGEST_SHARE;
  }

  /** The number of updates begun so far. */
  long updates() {
    return updates.get();
  }

  /** The head of the newest version; exact on the apply thread. */
  Optional<VersionHead> head(Bytes key) {
    int hash = hash(key);
    return stripe(hash).head(key, hash);
  }

  /** The newest version; exact on the apply thread, see the class's description for readers. */
  Optional<Entry> find(Bytes key) {
    int hash = hash(key);
    return stripe(hash).find(key, hash);
  }

  /** As {@link #find}, for a reader at this revision; keeps what it finds cached for longer. */
  Optional<Entry> find(Bytes key, long revision) {
    int hash = hash(key);
    var stripe = stripe(hash);
    var entry = stripe.find(key, hash);
    if (entry.isEmpty() || entry.get().head.main() > revision) {
      return Optional.empty();
    }
    if (stripe.isOld(key, hash)) {
      stripe.renew(entry.get(), hash);
    }
    return entry;
  }

  /**
   * Writes this very version as on the wire, into an array that has the room. False if it is not
   * cached; that room may hold anything then.
   */
  boolean encode(Bytes key, VersionHead head, byte[] target, int at) {
    int hash = hash(key);
    return stripe(hash).encode(key, hash, head, target, at);
  }

  /**
   * Adds what a reader's snapshot has shown.
   *
   * @param updatesSeen {@link #updates} when the snapshot was published
   */
  void offer(Entry entry, long updatesSeen) {
    if (!isTooLarge(entry.head, entry.kv)) {
      var key = entry.kv.key();
      int hash = hash(key);
      stripe(hash).offer(key, hash, entry, () -> updates.get() == updatesSeen);
    }
  }

  /** Begins an update: readers cannot add what they read before. Apply thread only. */
  void beginUpdate() {
    updates.incrementAndGet();
  }

  /** Replaces a key's version. Apply thread only. */
  void put(Bytes key, VersionHead head, Bytes value) {
    int hash = hash(key);
    if (LatestStripe.bytes(head, key, value) > maxEntryBytes) {
      stripe(hash).remove(key, hash);
    } else {
      stripe(hash).put(key, hash, head, value);
    }
  }

  /** Removes a deleted key. Apply thread only. */
  void remove(Bytes key) {
    int hash = hash(key);
    stripe(hash).remove(key, hash);
  }

  private boolean isTooLarge(VersionHead head, KeyValue kv) {
    return LatestStripe.bytes(head, kv.key(), kv.value()) > maxEntryBytes;
  }

  private LatestStripe stripe(int hash) {
    return stripes[(hash >>> 10) & (stripes.length - 1)];
  }

  private static int hash(Bytes key) {
    int hash = key.hashCode() * GOLDEN_RATIO;
    return hash ^ (hash >>> 15);
  }
}
