package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.engine.EngineReader;
import dev.keelson.storage.mvcc.engine.Family;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a lease, ascending. Reads them in pages and holds no engine iterator in between, so
 * it needs no closing. During the iteration the engine may receive the pending changes, and changes
 * of keys that were already returned.
 */
final class AttachedKeys implements Iterator<Bytes> {
  static final long PAGE_BYTES = 256 << 10;

  private final Supplier<EngineReader> reader;
  private final long lease;
  private final long pageBytes;
  private final NavigableMap<Bytes, Boolean> pending;
  private final ArrayDeque<Bytes> page = new ArrayDeque<>();
  private byte @Nullable [] nextPage;
  private @Nullable Bytes next;

  /**
   * @param reader called once for each page
   * @param pending changes that the engine does not have yet: true attaches, false detaches
   */
  AttachedKeys(
      Supplier<EngineReader> reader, long lease, Map<Bytes, Boolean> pending, long pageBytes) {
    this.reader = reader;
    this.lease = lease;
    this.pageBytes = pageBytes;
    this.pending = new TreeMap<>(pending);
    this.nextPage = LeaseCodec.attachmentsFrom(lease);
    this.next = find();
  }

  @Override
  public boolean hasNext() {
    return next != null;
  }

  @Override
  public Bytes next() {
    var key = next;
    if (key == null) {
      throw new NoSuchElementException();
    }
    next = find();
    return key;
  }

  private @Nullable Bytes find() {
    while (true) {
      if (page.isEmpty() && nextPage != null) {
        readPage(nextPage);
      }
      var stored = page.peek();
      var change = pending.firstEntry();
      if (change == null || (stored != null && stored.compareTo(change.getKey()) < 0)) {
        return page.poll();
      }
      pending.remove(change.getKey());
      if (change.getKey().equals(stored)) {
        page.remove();
      }
      if (change.getValue()) {
        return change.getKey();
      }
    }
  }

  private void readPage(byte[] from) {
    nextPage = null;
    long bytes = 0;
    try (var entries = reader.get().iterate(Family.LEASES, from, LeaseCodec.attachmentsTo(lease))) {
      while (entries.next()) {
        byte[] entry = entries.key();
        if (bytes > pageBytes) {
          nextPage = entry;
          return;
        }
        page.add(LeaseCodec.attachedKey(entry));
        bytes += ReadMemory.BYTES_PER_KEY + entry.length;
      }
    }
  }
}
