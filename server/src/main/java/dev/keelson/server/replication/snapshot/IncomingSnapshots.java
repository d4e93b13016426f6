package dev.keelson.server.replication.snapshot;

import dev.keelson.machine.disk.Disk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.Invariant;
import dev.keelson.raft.SnapshotDescriptor;
import dev.keelson.server.datadir.InstallMarker;
import dev.keelson.server.replication.replica.ApplyStage;
import dev.keelson.server.replication.transport.SnapshotSink;
import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.EngineFactory;
import dev.keelson.storage.snapshot.Chunk;
import dev.keelson.storage.snapshot.ChunkPosition;
import dev.keelson.storage.snapshot.ReceivedSnapshot;
import dev.keelson.storage.snapshot.SnapshotInstaller;
import dev.keelson.storage.snapshot.StateDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes snapshots in and puts them in the store's place. Chunks come on the transport's disk
 * thread, the installation runs on the apply thread; one lock keeps a snapshot that is about to be
 * installed from being overwritten by the next. What has arrived stays until the core has it
 * installed or declines it, however long that takes; a part of a snapshot stays, to be gone on
 * with, until the store is as far without it.
 */
public final class IncomingSnapshots implements SnapshotSink, ApplyStage.SnapshotInstallation {
  private static final Logger log = LoggerFactory.getLogger(IncomingSnapshots.class);

  private final LiveStore store;
  private final MvccConfig storeConfig;
  private final StateDirectory state;
  private final EngineFactory engines;
  private final InstallMarker marker;
  private final SnapshotInstaller installer;
  // Guarded by this; held while a chunk is written, and for the switch of directories.
  private final SnapshotDownload download;
  private boolean installing;

  /** A repair uses the directory for incoming snapshots. */
  private boolean reserved;

  /** A whole store is being read, for its sums, with the lock in hand. */
  private volatile boolean reading;

  /** Waits for the core's word. Set under the lock; the replica thread clears it without. */
  private volatile @Nullable ReceivedSnapshot received;

  /**
   * Takes snapshots into this store.
   *
   * @param state where its files are
   */
  public IncomingSnapshots(
      LiveStore store,
      MvccConfig storeConfig,
      Disk disk,
      StateDirectory state,
      EngineFactory engines,
      InstallMarker marker) {
    this.store = store;
    this.storeConfig = storeConfig;
    this.state = state;
    this.engines = engines;
    this.marker = marker;
    this.download = new SnapshotDownload(state, engines);
    this.installer = new SnapshotInstaller(disk, state);
  }

  @Override
  public synchronized ChunkPosition begin(long from, Bytes manifest) throws IOException {
    if (isBusy()) {
      throw new IOException("another snapshot has arrived and is about to be installed");
    }
    reading = true;
    try {
      return download.begin(from, manifest);
    } finally {
      reading = false;
    }
  }

  private boolean isBusy() {
    return installing || reserved || received != null;
  }

  @Override
  public synchronized void accept(Chunk chunk) throws IOException {
    download.accept(chunk);
  }

  @Override
  public synchronized SnapshotDescriptor complete() throws IOException {
    reading = true;
    try {
      var complete = download.finish();
      received = complete;
      return complete.manifest().descriptor();
    } finally {
      reading = false;
    }
  }

  @Override
  public synchronized void abort() {
    download.abort();
  }

  /** Refuses the leader's snapshots until {@link #release}; false if one is being installed. */
  public synchronized boolean reserve() {
    if (isBusy()) {
      return false;
    }
    download.abort();
    reserved = true;
    return true;
  }

  /** Ends a repair, and deletes what it has not installed. */
  public synchronized void release() {
    reserved = false;
    deleteUpTo(Long.MAX_VALUE);
  }

  /** Opens the snapshot that a repair has fetched, so that it can catch up. */
  public FetchedStore open(ReceivedSnapshot fetched, long journalBytes) throws IOException {
    state.detachIncoming();
    var opened = MvccStore.open(engines.open(fetched.files()), storeConfig.withCacheBytes(0));
    return new FetchedStore(opened, journalBytes, () -> switchTo(fetched));
  }

  /** Apply thread. The WAL stays as it is. */
  private synchronized void switchTo(ReceivedSnapshot fetched) {
    installing = true;
    try {
      state.switchTo(fetched);
    } catch (IOException e) {
      throw new UncheckedIOException("failed to replace the store", e);
    }
    store.replace(MvccStore.open(engines.open(state.live()), storeConfig), this::cleanUp);
  }

  /** Replica thread, which must not wait for the lock: the disk is written to while it is held. */
  @Override
  public void decline() {
    received = null;
  }

  /**
   * The store would survive a crash as of this index: a snapshot that brings no more, was declined
   * or given up, and takes as much room as the store itself. If one is just being read this waits
   * for the next flush, not for that: a member that stops must not.
   */
  public void flushedTo(long index) {
    if (!reading) {
      deleteUpTo(index);
    }
  }

  private synchronized void deleteUpTo(long index) {
    if (isBusy()) {
      return;
    }
    try {
      if (state.deleteIncomingUpTo(index)) {
        log.info("deleted an obsolete snapshot index={}", index);
        download.abort();
      }
    } catch (IOException e) {
      log.warn("failed to delete an obsolete snapshot reason={}", e.getMessage());
    }
  }

  /** Apply thread. The log is reset after this, and the marker is cleared after that. */
  @Override
  public synchronized void install(SnapshotDescriptor snapshot) {
    var arrived =
        Objects.requireNonNull(
            received, "Raft requested the installation of a snapshot that was not received");
    Invariant.check(
        arrived.manifest().descriptor().equals(snapshot),
        "Raft requested the installation of %s, but %s was received",
        snapshot,
        arrived.manifest().descriptor());
    received = null;
    installing = true;
    try {
      marker.set(snapshot.position());
      var directory = installer.install(arrived);
      var installed = MvccStore.open(engines.open(directory), storeConfig);
      Invariant.check(
          installed.applied().equals(snapshot.position()),
          "the installed store is at %s instead of %s",
          installed.applied(),
          snapshot.position());
      store.replace(installed, this::cleanUp);
      log.info(
          "installed snapshot index={} term={} revision={}",
          snapshot.position().index(),
          snapshot.position().term(),
          installed.revision());
    } catch (IOException e) {
      throw new UncheckedIOException("failed to install the snapshot", e);
    }
  }

  /** The old store is closed: its files, and the rest of the transfer, may go. */
  private synchronized void cleanUp() {
    try {
      installer.cleanUp();
    } catch (IOException e) {
      log.warn("failed to delete an old store reason={}", e.getMessage());
    }
    installing = false;
  }
}
