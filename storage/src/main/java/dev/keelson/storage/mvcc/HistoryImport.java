package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.Invariant;
import dev.keelson.storage.mvcc.engine.BulkLoad;
import java.util.BitSet;
import java.util.Optional;

/**
 * Fills a new store with the history of another one. Each change keeps its revision, and each
 * version its number. Nothing else uses the store until {@link #finish}, and without that call it
 * must be discarded. Confined to one thread.
 */
public final class HistoryImport implements AutoCloseable {
  /**
   * Changes that wait in memory, few so that collections find little alive. A larger revision
   * spills.
   */
  private static final long MAX_PENDING_BYTES = 512 << 10;

  /** Four mebibytes, which are of use up to some ten million keys. */
  private static final int SEEN_BITS_LOG = 25;

  private static final int GOLDEN_RATIO = 0x9E3779B9;

  /** A bit for the hash of each key so far: most new keys need not be looked for in the engine. */
  private final BitSet seen = new BitSet(1 << SEEN_BITS_LOG);

  private final MvccStore store;
  private final PendingBatch batch;
  private final BulkLoad load;

  /** The main revision of the newest change. */
  private long newest;

  HistoryImport(MvccStore store, PendingBatch batch, BulkLoad load) {
    if (store.storedBytes() > 0) {
      seen.set(0, seen.size()); // any key may be there
    }
    this.store = store;
    this.batch = batch;
    this.load = load;
    this.newest = batch.revision();
  }

  /**
   * Adds a version, at its mod revision. Changes must come in the order of their revisions.
   *
   * @param sub the order within the main revision
   */
  public void put(KeyValue kv, int sub) {
    begin(kv.modRevision());
    // Not by the version's number: a store that was damaged once may lack the deletion before a
    // first one.
    int bit = (kv.key().hashCode() * GOLDEN_RATIO) >>> (Integer.SIZE - SEEN_BITS_LOG);
    batch.put(kv, seen.get(bit) ? batch.head(kv.key()) : Optional.empty(), sub);
    seen.set(bit);
  }

  /** Adds a deletion; the key may be unknown. */
  public void delete(long main, int sub, Bytes key) {
    begin(main);
    batch
        .head(key)
        .ifPresentOrElse(head -> batch.delete(key, head, sub), () -> batch.putTombstone(key, sub));
  }

  private void begin(long main) {
    if (main == newest) {
      if (batch.isSpillDue()) {
        store.spill(load::write);
      }
      return;
    }
    Invariant.check(main > newest, "revision %d is imported after %d", main, newest);
    batch.advanceTo(newest);
    if (batch.bytes() > MAX_PENDING_BYTES) {
      store.commitBatch(store.applied(), load::write);
    }
    batch.advanceTo(main - 1);
    newest = main;
  }

  /**
   * Ends the history. What it lacks below the compacted revision is not missed; what it still has
   * there is removed as after any compaction.
   *
   * @param revision of the store, which may be above that of the newest change
   * @param compactRevision 0 if nothing was ever compacted
   */
  public void finish(long revision, long compactRevision) {
    Invariant.check(
        revision >= newest && compactRevision <= revision,
        "a store at revision %d has changes up to %d and is compacted at %d",
        revision,
        newest,
        compactRevision);
    batch.advanceTo(revision);
    store.commitBatch(store.applied(), load::write);
    load.finish();
    if (compactRevision > 0) {
      batch.compactTo(compactRevision);
      store.compactor().beginImported(compactRevision);
    }
    store.commitBatch(store.applied());
  }

  @Override
  public void close() {
    load.close();
  }
}
