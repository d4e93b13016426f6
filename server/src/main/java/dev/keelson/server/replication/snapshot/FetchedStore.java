package dev.keelson.server.replication.snapshot;

import dev.keelson.raft.Entry;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.replication.replica.StoreReplacement;
import dev.keelson.server.state.apply.LogReplay;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.EngineException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A peer's store that catches up with this member's own, which serves until then (ADR 33). The
 * repair's worker replays most entries, and the apply thread the last ones.
 */
public final class FetchedStore implements StoreReplacement, AutoCloseable {
  private final long journalBytes;
  private final Runnable switchStores;

  // Guarded by this.
  private final MvccStore store;
  private boolean isOpen = true;

  /** Empty while the replica or the apply thread has its turn. */
  private volatile Optional<Step> next = Optional.of(new Step.Replay(List.of()));

  /** What the repair's worker does next. */
  public sealed interface Step {
    /** Replays these entries, if there are any, and offers the store again. */
    record Replay(List<Entry> entries) implements Step {}

    /** Gives this store up. */
    record Failed(String reason) implements Step {}

    /** Nothing: it is the live store now. */
    record Installed() implements Step {}
  }

  FetchedStore(MvccStore store, long journalBytes, Runnable switchStores) {
    this.store = store;
    this.journalBytes = journalBytes;
    this.switchStores = switchStores;
  }

  public Optional<Step> next() {
    return next;
  }

  /** Carries out a {@link Step.Replay}. */
  public synchronized void replay(List<Entry> entries) {
    next = Optional.empty();
    LogReplay.catchUp(store, entries, journalBytes);
  }

  @Override
  public LogPosition position() {
    return store.applied();
  }

  @Override
  public void isBehind(List<Entry> entries) {
    next = Optional.of(new Step.Replay(entries));
  }

  @Override
  public void reject(String reason) {
    next = Optional.of(new Step.Failed(reason));
  }

  @Override
  public synchronized boolean install(List<Entry> entries, Consumer<MvccStore> annotate) {
    if (!isOpen) {
      return false;
    }
    try {
      LogReplay.catchUp(store, entries, journalBytes);
      annotate.accept(store);
      store.commitBatch(store.applied());
      store.flush();
    } catch (EngineException e) {
      reject(String.valueOf(e.getMessage()));
      return false;
    }
    close();
    switchStores.run();
    next = Optional.of(new Step.Installed());
    return true;
  }

  @Override
  public synchronized void close() {
    if (isOpen) {
      isOpen = false;
      store.close();
    }
  }
}
