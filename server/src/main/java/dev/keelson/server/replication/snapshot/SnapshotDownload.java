package dev.keelson.server.replication.snapshot;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.SnapshotDescriptor;
import dev.keelson.server.replication.transport.SnapshotSink;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.mvcc.engine.EngineFactory;
import dev.keelson.storage.snapshot.Chunk;
import dev.keelson.storage.snapshot.ChunkPosition;
import dev.keelson.storage.snapshot.Receipt;
import dev.keelson.storage.snapshot.ReceivedSnapshot;
import dev.keelson.storage.snapshot.SnapshotReceiver;
import dev.keelson.storage.snapshot.StateDirectory;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a snapshot next to the live store, and verifies it. Not thread-safe. */
public class SnapshotDownload implements SnapshotSink {
  private static final Logger log = LoggerFactory.getLogger(SnapshotDownload.class);

  private final StateDirectory state;
  private final EngineFactory engines;
  private @Nullable SnapshotReceiver receiver;

  public SnapshotDownload(StateDirectory state, EngineFactory engines) {
    this.state = state;
    this.engines = engines;
  }

  @Override
  public ChunkPosition begin(long from, Bytes manifest) throws IOException {
    abort();
    receiver = state.receive(manifest);
    return receiver.next();
  }

  @Override
  public void accept(Chunk chunk) throws IOException {
    if (current().accept(chunk) instanceof Receipt.Refused refused) {
      throw new IOException("a chunk was refused: " + refused.reason());
    }
  }

  @Override
  public SnapshotDescriptor complete() throws IOException {
    return finish().manifest().descriptor();
  }

  /** As {@link #complete}, and returns the files. */
  public ReceivedSnapshot finish() throws IOException {
    var complete = current().finish();
    abort();
    try {
      // An earlier release sends corrupt blocks under valid checksums of the transfer.
      engines.verify(complete.files());
    } catch (EngineException e) {
      state.deleteIncoming();
      throw new IOException("the received snapshot failed verification: " + e.getMessage(), e);
    }
    return complete;
  }

  /** Keeps the files, so that the same snapshot can continue. */
  @Override
  public void abort() {
    var open = receiver;
    receiver = null;
    try {
      if (open != null) {
        open.close();
      }
    } catch (IOException e) {
      log.warn("failed to close an abandoned snapshot reason={}", e.getMessage());
    }
  }

  private SnapshotReceiver current() throws IOException {
    if (receiver == null) {
      throw new IOException("no snapshot was begun");
    }
    return receiver;
  }
}
