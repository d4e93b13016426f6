package dev.keelson.server.bootstrap;

import dev.keelson.raft.Bytes;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.replication.snapshot.SnapshotDownload;
import dev.keelson.server.replication.transport.SnapshotFetch;
import dev.keelson.storage.snapshot.ChunkPosition;
import dev.keelson.storage.snapshot.ReceivedSnapshot;
import dev.keelson.storage.snapshot.SnapshotManifest;
import dev.keelson.storage.snapshot.StateDirectory;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Downloads a verified copy of a peer's store next to the member's own (ADR 33). Blocks. */
final class StoreFetcher {
  static final String NO_SOURCE =
      "no other member offers a store that is intact and recent enough (0.3.0 never does)";

  /** For the WAL, and for compactions of the new store. */
  private static final long SPARE_BYTES = 256L << 20;

  private final StartupContext context;
  private final DataDirectory directory;

  /** The size of the last offer, because each one costs the peer a read of its whole store. */
  private long offeredBytes;

  StoreFetcher(StartupContext context, DataDirectory directory) {
    this.context = context;
    this.directory = directory;
  }

  static Optional<String> lackOfSpace(long storeBytes, long freeBytes) {
    long needed = storeBytes + SPARE_BYTES;
    return freeBytes >= needed
        ? Optional.empty()
        : Optional.of(
            "a repair requires %d MiB of free disk space".formatted(Math.ceilDiv(needed, 1 << 20)));
  }

  /**
   * Tries the sources in turn.
   *
   * @throws IOException with what the repair waits for
   */
  ReceivedSnapshot fetch(
      ServerIdentity self,
      StateDirectory state,
      List<PeerHealth.Source> sources,
      BooleanSupplier isWanted)
      throws IOException {
    var failures = new LinkedHashSet<String>();
    for (var source : sources) {
      state.deleteIncoming();
      requireSpace();
      var download =
          new SnapshotDownload(state, context.engines()) {
            @Override
            public ChunkPosition begin(long from, Bytes manifest) throws IOException {
              offeredBytes = SnapshotManifest.decode(manifest).totalBytes();
              requireSpace();
              return super.begin(from, manifest);
            }
          };
      try {
        context
            .lookup()
            .fetch(new SnapshotFetch(self, download, isWanted), source.id(), source.url());
        return download.finish();
      } catch (IOException e) {
        failures.add("failed to fetch a store from %s: %s".formatted(source.url(), e.getMessage()));
      } finally {
        download.abort();
      }
    }
    state.deleteIncoming();
    throw new IOException(failures.isEmpty() ? NO_SOURCE : String.join("; ", failures));
  }

  private void requireSpace() throws IOException {
    var lack = lackOfSpace(offeredBytes, context.disk().usableBytes(directory.store()));
    if (lack.isPresent()) {
      throw new IOException(lack.get());
    }
  }
}
