package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import java.util.LinkedHashMap;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The keys of the small leases whose permissions were checked last. The engine's iterator would
 * step over every key that a lease has lost since the last merge of its files. Not thread-safe.
 */
final class LeaseKeyCache {
  private static final long MAX_BYTES = 2 << 20;
  private static final long MAX_LEASE_BYTES = MAX_BYTES / 2;
  private static final int OVERHEAD_BYTES = 96;

  /** The least recently used lease comes first. */
  private final LinkedHashMap<Long, Keys> leases = new LinkedHashMap<>(16, 0.75f, true);

  private long bytes;

  private static final class Keys {
    final NavigableSet<Bytes> all = new TreeSet<>();
    long bytes = OVERHEAD_BYTES;
  }

  static boolean fits(Attachments size) {
    return (size.keys() + 1) * OVERHEAD_BYTES + size.bytes() <= MAX_LEASE_BYTES;
  }

  /** The keys in ascending order, valid until the next change. Reads the stored ones on a miss. */
  Iterable<Bytes> get(long lease, Iterable<Bytes> stored) {
    var keys = leases.get(lease);
    if (keys == null) {
      keys = new Keys();
      leases.put(lease, keys);
      bytes += keys.bytes;
      for (var key : stored) {
        attach(lease, key);
        if (keys.bytes > MAX_LEASE_BYTES) {
          return stored;
        }
      }
      evict();
    }
    return keys.all;
  }

  void attach(long lease, Bytes key) {
    var keys = leases.get(lease);
    // The key may share the array of a large request.
    if (keys != null && keys.all.add(Bytes.wrap(key.toArray()))) {
      resize(keys, OVERHEAD_BYTES + key.length());
      if (keys.bytes > MAX_LEASE_BYTES) {
        remove(lease);
      }
      evict();
    }
  }

  void detach(long lease, Bytes key) {
    var keys = leases.get(lease);
    if (keys != null && keys.all.remove(key)) {
      resize(keys, -OVERHEAD_BYTES - key.length());
    }
  }

  void remove(long lease) {
    var keys = leases.remove(lease);
    bytes -= keys == null ? 0 : keys.bytes;
  }

  private void resize(Keys keys, int added) {
    keys.bytes += added;
    bytes += added;
  }

  private void evict() {
    while (bytes > MAX_BYTES) {
      remove(leases.firstEntry().getKey());
    }
  }
}
