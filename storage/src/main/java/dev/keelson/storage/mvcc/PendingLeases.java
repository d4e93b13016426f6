package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.engine.EngineBatch;
import dev.keelson.storage.mvcc.engine.EngineIterator;
import dev.keelson.storage.mvcc.engine.EngineReader;
import dev.keelson.storage.mvcc.engine.Family;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Leases and attachments: those in the engine, merged with the changes of the batch. Costs nothing
 * for a batch that touches no lease.
 */
final class PendingLeases {
  private final EngineReader engine;
  private final Map<Long, RecordChange> records = new TreeMap<>();
  private final Map<Long, Map<Bytes, Boolean>> attachments = new TreeMap<>();
  // Sizes of leases that were asked for since the store was opened; kept across batches.
  private final Map<Long, Attachments> sizes = new HashMap<>();
  private final LeaseKeyCache cache = new LeaseKeyCache();

  /** The change of a lease's record. */
  private sealed interface RecordChange {
    record Written(StoredLease lease) implements RecordChange {}

    record Deleted() implements RecordChange {}
  }

  PendingLeases(EngineReader engine) {
    this.engine = engine;
  }

  Optional<StoredLease> find(long id) {
    var change = records.get(id);
    return switch (change) {
      case null -> stored(engine, id);
      case RecordChange.Written(var lease) -> Optional.of(lease);
      case RecordChange.Deleted() -> Optional.empty();
    };
  }

  static Optional<StoredLease> stored(EngineReader reader, long id) {
    byte[] key = LeaseCodec.recordKey(id);
    return reader.get(Family.LEASES, key).map(value -> LeaseCodec.decode(key, value));
  }

  void put(StoredLease lease) {
    records.put(lease.id(), new RecordChange.Written(lease));
  }

  void delete(long id) {
    records.put(id, new RecordChange.Deleted());
    sizes.remove(id);
    cache.remove(id);
  }

  /** Moves a key between leases; 0 is no lease. The last put of a key decides (U6). */
  void move(Bytes key, long from, long to) {
    if (from == to) {
      return;
    }
    if (from != 0) {
      attachmentsOf(from).put(key, false);
      cache.detach(from, key);
      sizes.computeIfPresent(from, (unused, size) -> size.minus(key));
    }
    if (to != 0) {
      attachmentsOf(to).put(key, true);
      cache.attach(to, key);
      sizes.computeIfPresent(to, (unused, size) -> size.plus(key));
    }
  }

  /** Writes the removal of a key from its lease, if it has one, directly to the batch. */
  void detach(Bytes key, long lease, EngineBatch batch) {
    if (lease != 0) {
      write(batch, lease, key, false);
      cache.detach(lease, key);
      sizes.computeIfPresent(lease, (unused, size) -> size.minus(key));
    }
  }

  private Map<Bytes, Boolean> attachmentsOf(long lease) {
    return attachments.computeIfAbsent(lease, unused -> new HashMap<>());
  }

  /** See {@link LeaseKeyCache#get}. */
  Iterable<Bytes> cachedKeys(long lease, Iterable<Bytes> stored) {
    return LeaseKeyCache.fits(sizes.getOrDefault(lease, Attachments.NONE))
        ? cache.get(lease, stored)
        : stored;
  }

  /** The size of a lease. Reads the keys at the first call, and counts from then on. */
  Attachments sizeOf(long lease) {
    return sizes.computeIfAbsent(lease, this::measure);
  }

  private Attachments measure(long lease) {
    var changed = pendingAttachments(lease);
    var size = Attachments.NONE;
    try (var stored = storedEntries(engine, lease)) {
      while (stored.next()) {
        var key = LeaseCodec.attachedKey(stored.key());
        size = changed.containsKey(key) ? size : size.plus(key);
      }
    }
    for (var change : changed.entrySet()) {
      size = change.getValue() ? size.plus(change.getKey()) : size;
    }
    return size;
  }

  /** The attachments that the engine does not have yet: true attaches, false detaches. */
  Map<Bytes, Boolean> pendingAttachments(long lease) {
    return attachments.getOrDefault(lease, Map.of());
  }

  /** The keys of a lease in the engine, ascending. */
  static List<Bytes> storedKeys(EngineReader reader, long lease, ReadMemory memory) {
    var keys = new ArrayList<Bytes>();
    try (var entries = storedEntries(reader, lease)) {
      while (entries.next()) {
        var key = LeaseCodec.attachedKey(entries.key());
        memory.take((long) ReadMemory.BYTES_PER_KEY + key.length());
        keys.add(key);
      }
    }
    return keys;
  }

  private static EngineIterator storedEntries(EngineReader reader, long lease) {
    return reader.iterate(
        Family.LEASES, LeaseCodec.attachmentsFrom(lease), LeaseCodec.attachmentsTo(lease));
  }

  static void forEachStored(EngineReader reader, Consumer<StoredLease> action) {
    try (var entries =
        reader.iterate(Family.LEASES, LeaseCodec.RECORDS_FROM, LeaseCodec.RECORDS_TO)) {
      while (entries.next()) {
        action.accept(LeaseCodec.decode(entries.key(), entries.value()));
      }
    }
  }

  void writeRecordsTo(EngineBatch batch) {
    records.forEach(
        (id, change) -> {
          switch (change) {
            case RecordChange.Written(var lease) ->
                batch.put(Family.LEASES, LeaseCodec.recordKey(id), LeaseCodec.encode(lease));
            case RecordChange.Deleted() -> batch.delete(Family.LEASES, LeaseCodec.recordKey(id));
          }
        });
  }

  /** Moves the attachments to the batch. The records of the leases stay pending. */
  void drainAttachmentsTo(EngineBatch batch) {
    attachments.forEach((lease, keys) -> keys.forEach((key, on) -> write(batch, lease, key, on)));
    attachments.clear();
  }

  private static void write(EngineBatch batch, long lease, Bytes key, boolean attached) {
    byte[] entry = LeaseCodec.attachmentKey(lease, key);
    if (attached) {
      batch.put(Family.LEASES, entry, new byte[0]);
    } else {
      batch.delete(Family.LEASES, entry);
    }
  }

  void clear() {
    records.clear();
  }
}
