package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.storage.mvcc.engine.EngineReader;
import dev.keelson.storage.mvcc.engine.Family;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * All that a view holds, for a copy of the store in another form. Each visit reads it again and
 * finds the same. Used by one thread, until the view is closed.
 */
public final class StoreContent {
  private static final byte[] EVERYTHING = new byte[0];
  private static final int BATCH_BYTES = 1 << 20;
  private static final int BATCH_SIZES = 1 << 12;

  private final EngineReader reader;
  private final StoreState state;
  private final StateJournal journal;

  StoreContent(EngineReader reader, StoreState state, StateJournal journal) {
    this.reader = reader;
    this.state = state;
    this.journal = journal;
  }

  /** The store's journal, which continues beyond this view. */
  public StateJournal journal() {
    return journal;
  }

  /** Reads parts of the content in small steps. */
  public StoreBrowser browser() {
    return new StoreBrowser(reader, state);
  }

  /** Takes changes as they are stored. */
  @FunctionalInterface
  public interface ChangeVisitor<E extends Exception> {
    /**
     * Takes the next change.
     *
     * @param keyValue mvccpb.KeyValue on the wire; of a deleted key its name alone. The array is
     *     the visitor's
     */
    void change(Revision revision, boolean delete, byte[] keyValue) throws E;
  }

  /** Takes the sizes of changes. */
  @FunctionalInterface
  public interface SizeVisitor<E extends Exception> {
    /**
     * Takes the size of the next change.
     *
     * @param keyValueBytes length of what {@link ChangeVisitor} gets
     */
    void change(boolean delete, int keyValueBytes) throws E;
  }

  /** The newest revision. */
  public long revision() {
    return state.revision();
  }

  /** The last applied entry. */
  public LogPosition applied() {
    return state.applied();
  }

  /** As {@link MvccStore#contentHash}. */
  public long contentHash() {
    return state.totals().contentHash();
  }

  /** The compacted revision; -1 if nothing was ever compacted (M1). */
  public long compactRevision() {
    return state.compactRevision();
  }

  /**
   * The changes from this revision on are complete. It is below {@link #compactRevision} until the
   * removal of the compacted versions has begun.
   */
  public long completeFromRevision() {
    return CompactionProgress.load(reader).target();
  }

  /** Visits all changes that no compaction has removed yet, oldest first. */
  public <E extends Exception> void forEachChange(ChangeVisitor<E> visitor) throws E {
    forEachChange(0, visitor);
  }

  /** The same from a revision on; complete only from {@link #completeFromRevision} on (C5). */
  public <E extends Exception> void forEachChange(long first, ChangeVisitor<E> visitor) throws E {
    for (var batch = read(KeyCodec.changeKey(first, 0)); !batch.isEmpty(); batch = after(batch)) {
      batch.visit(visitor);
    }
  }

  /** As {@link #forEachChange}, in batches of about a mebibyte that another thread may visit. */
  public void forEachChangeBatch(Consumer<ChangeBatch> consumer) {
    for (var batch = read(EVERYTHING); !batch.isEmpty(); batch = after(batch)) {
      consumer.accept(batch);
    }
  }

  /** Consecutive changes in memory. */
  public static final class ChangeBatch {
    private final List<Entry> entries = new ArrayList<>();

    private ChangeBatch() {}

    private boolean isEmpty() {
      return entries.isEmpty();
    }

    public <E extends Exception> void visit(ChangeVisitor<E> visitor) throws E {
      for (var entry : entries) {
        visitor.change(
            new Revision(KeyCodec.changeMain(entry.key), KeyCodec.changeSub(entry.key)),
            ChangeCodec.isDelete(entry.value),
            ChangeCodec.wire(entry.value));
      }
    }
  }

  private ChangeBatch after(ChangeBatch batch) {
    return read(ScanBounds.after(Bytes.wrap(batch.entries.getLast().key)).toArray());
  }

  /** Visits the sizes of the same changes in the same order, without loading them. */
  public <E extends Exception> void forEachChangeSize(SizeVisitor<E> visitor) throws E {
    var batch = new SizeBatch();
    while (batch.read(reader, end())) {
      for (int i = 0; i < batch.count; i++) {
        visitor.change(batch.deletes[i], batch.bytes[i]);
      }
    }
  }

  /**
   * Reads the next changes, if there are any. A visitor may take hours over them: an open iterator
   * would keep memtables and files of the engine for so long.
   */
  private ChangeBatch read(byte[] from) {
    var batch = new ChangeBatch();
    int bytes = 0;
    try (var entries = reader.scan(Family.CHANGES, from, end())) {
      while (bytes < BATCH_BYTES && entries.next()) {
        var entry = new Entry(entries.key(), entries.value());
        batch.entries.add(entry);
        bytes += ReadMemory.BYTES_PER_KEY + entry.value.length;
      }
    }
    return batch;
  }

  /** A read-only store may hold spilled changes after the newest revision. */
  private byte[] end() {
    return KeyCodec.changeKey(revision() + 1, 0);
  }

  /** The sizes of all versions, in key order. */
  public VersionSizes sizes() {
    return new VersionSizes(reader, state.writtenBytes());
  }

  /** Visits all leases, by id as an unsigned number. */
  public void forEachLease(Consumer<StoredLease> visitor) {
    PendingLeases.forEachStored(reader, visitor);
  }

  /** The first leases from an id on, by id as an unsigned number. */
  public List<StoredLease> leasesFrom(long id, int limit) {
    var leases = new ArrayList<StoredLease>();
    try (var entries =
        reader.scan(Family.LEASES, LeaseCodec.recordKey(id), LeaseCodec.RECORDS_TO)) {
      while (leases.size() < limit && entries.next()) {
        leases.add(LeaseCodec.decode(entries.key(), entries.value()));
      }
    }
    return leases;
  }

  /** What was last stored under this name with {@link MvccStore#putMeta}. */
  public Optional<Bytes> meta(Bytes key) {
    return reader.get(Family.META, MetaKeys.opaque(key)).map(Bytes::wrap);
  }

  /** The notes of this view. */
  public StoredNotes notes() {
    return new StoredNotes(reader);
  }

  /** Visits the records of {@link #meta} whose names are in {@code [from, to)}, in order. */
  public void forEachMeta(Bytes from, Bytes to, BiConsumer<Bytes, Bytes> visitor) {
    try (var entries = reader.scan(Family.META, MetaKeys.opaque(from), MetaKeys.opaque(to))) {
      while (entries.next()) {
        visitor.accept(MetaKeys.keyOf(entries.key()), Bytes.wrap(entries.value()));
      }
    }
  }

  /** Sizes that were read while an iterator was open. */
  private static final class SizeBatch {
    final boolean[] deletes = new boolean[BATCH_SIZES];
    final int[] bytes = new int[BATCH_SIZES];
    int count;
    private final byte[] type = new byte[ChangeCodec.TYPE_BYTES];
    private byte[] from = EVERYTHING;
    private boolean ended;

    /** Reads the next ones; false if there are none. */
    boolean read(EngineReader reader, byte[] to) {
      count = 0;
      if (ended) {
        return false;
      }
      try (var entries = reader.scan(Family.CHANGES, from, to)) {
        while (entries.next()) {
          if (count == BATCH_SIZES) {
            from = entries.key();
            return true;
          }
          bytes[count] = entries.value(type) - ChangeCodec.TYPE_BYTES;
          deletes[count] = ChangeCodec.isDelete(type);
          count++;
        }
      }
      ended = true;
      return count > 0;
    }
  }

  /** A change as it was read. */
  private static final class Entry {
    final byte[] key;
    final byte[] value;

    Entry(byte[] key, byte[] value) {
      this.key = key;
      this.value = value;
    }
  }
}
