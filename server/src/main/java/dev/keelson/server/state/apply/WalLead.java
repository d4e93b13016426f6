package dev.keelson.server.state.apply;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.HardState;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.LogReader;
import dev.keelson.storage.mvcc.MvccStore;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Records in the store that it was ahead of the member's synced WAL (ADR 29). A start can then
 * distinguish a crash before the sync from a WAL that has lost synced entries.
 */
public final class WalLead {
  private static final String NOTE = "ahead-of-wal";
  private static final int NOTE_BYTES = 3 * Long.BYTES;

  /** The member had synced its WAL only up to {@code synced} when it applied {@code applied}. */
  public record Note(long member, long applied, long synced) {}

  private WalLead() {}

  /** Adds the record to the open batch, which ends at {@code applied}. Apply thread only. */
  public static void record(MvccStore store, long member, long applied, long synced) {
    if (synced < applied) {
      var note = ByteBuffer.allocate(NOTE_BYTES).putLong(member).putLong(applied).putLong(synced);
      store.putNote(NOTE, Bytes.wrap(note.array()));
    }
  }

  /** Removes the record once the WAL has synced everything. Apply thread only, between batches. */
  public static void clear(MvccStore store) {
    if (store.getNote(NOTE).isPresent()) {
      store.deleteNote(NOTE);
      store.commitBatch(store.applied());
    }
  }

  /**
   * Whether the WAL lacks the store's last entry only because it was not synced yet. The store then
   * replaces the WAL's entries, as a snapshot does.
   */
  public static boolean explainsGap(MvccStore store, long member, LogReader wal, HardState state) {
    // Without a gap, a start does not depend on reading the record.
    return hasGap(store.applied(), wal)
        && explainsGap(store.applied(), read(store), member, wal, state);
  }

  /** The same decision for a store that has applied this position and holds this record. */
  public static boolean explainsGap(
      LogPosition applied, Optional<Note> note, long member, LogReader wal, HardState state) {
    // A snapshot brings the record of another member, and later batches outdate a record.
    return hasGap(applied, wal)
        && applied.term() <= state.term()
        && note.filter(it -> it.member == member && it.applied == applied.index())
            .filter(it -> it.synced <= wal.lastIndex())
            .isPresent();
  }

  private static boolean hasGap(LogPosition applied, LogReader wal) {
    return applied.index() >= wal.firstIndex()
        && (applied.index() > wal.lastIndex() || wal.termAt(applied.index()) != applied.term());
  }

  private static Optional<Note> read(MvccStore store) {
    return store
        .getNote(NOTE)
        .map(bytes -> ByteBuffer.wrap(bytes.toArray()))
        .filter(note -> note.remaining() == NOTE_BYTES)
        .map(note -> new Note(note.getLong(), note.getLong(), note.getLong()));
  }
}
