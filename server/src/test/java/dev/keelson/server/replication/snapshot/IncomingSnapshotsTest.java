package dev.keelson.server.replication.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.SnapshotDescriptor;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.datadir.InstallMarker;
import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.server.state.apply.MemberRegister;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.MemoryEngines;
import dev.keelson.storage.snapshot.Checkpoint;
import dev.keelson.storage.snapshot.Chunk;
import dev.keelson.storage.snapshot.ChunkPosition;
import dev.keelson.storage.snapshot.SnapshotManifest;
import dev.keelson.storage.snapshot.SnapshotSource;
import dev.keelson.storage.snapshot.StateDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Who may take the place of a snapshot that has arrived, and when. */
@Tag("snap-crash")
class IncomingSnapshotsTest {
  private static final long LEADER = 1;
  private static final int CHUNK_BYTES = 1 << 16;
  private static final Configuration VOTERS = Configuration.ofVoters(Set.of(1L, 2L));

  private final Store leader = new Store("/leader");
  private final Store follower = new Store("/follower");
  private final IncomingSnapshots incoming =
      new IncomingSnapshots(
          follower.live,
          MvccConfig.defaults(),
          follower.disk,
          follower.state,
          follower.engines,
          new InstallMarker(follower.disk, Path.of("/follower")));

  IncomingSnapshotsTest() throws IOException {}

  @AfterEach
  void close() {
    leader.live.close();
    follower.live.close();
  }

  @Test
  void whatWaitsForItsInstallationIsNotReplaced() throws IOException {
    var first = arrives(leader.snapshotAt(10));
    var second = leader.snapshotAt(20);

    assertThatThrownBy(() -> incoming.begin(LEADER, second.manifest().encode()))
        .hasMessageContaining("about to be installed");
    incoming.install(first);

    assertThat(follower.appliedIndex()).isEqualTo(10);
  }

  @Test
  void whatIsDeclinedMakesRoomForTheNext() throws IOException {
    arrives(leader.snapshotAt(10));
    incoming.decline();

    incoming.install(arrives(leader.snapshotAt(20)));

    assertThat(follower.appliedIndex()).isEqualTo(20);
  }

  @Test
  void afterAnInstallationTheNextMayCome() throws IOException {
    incoming.install(arrives(leader.snapshotAt(10)));
    incoming.install(arrives(leader.snapshotAt(20)));

    assertThat(follower.appliedIndex()).isEqualTo(20);
  }

  /** It takes as much room as the store, and none may come after it. */
  @Test
  @Tag("MEM-bound")
  void whatWasDeclinedIsDeletedWhenTheStoreIsAsFar() throws IOException {
    arrives(leader.snapshotAt(10));
    incoming.flushedTo(10);
    assertThat(follower.filesOnTheirWayIn()).as("the core may have it installed").isPositive();

    incoming.decline();
    incoming.flushedTo(10);

    assertThat(follower.filesOnTheirWayIn()).isZero();
  }

  @Test
  @Tag("MEM-bound")
  void aPartOfASnapshotIsKeptToBeGoneOnWithUntilTheStoreIsAsFar() throws IOException {
    var source = leader.snapshotAt(10);
    incoming.begin(LEADER, source.manifest().encode());
    incoming.accept(source.chunk(source.manifest().first(), 1));

    incoming.flushedTo(9);
    assertThat(follower.filesOnTheirWayIn()).isPositive();
    incoming.flushedTo(10);
    assertThat(follower.filesOnTheirWayIn()).isZero();

    incoming.install(arrives(leader.snapshotAt(20)));
    assertThat(follower.appliedIndex()).isEqualTo(20);
  }

  /** As 0.2.0 sends it: the checksums of the transfer are computed from the corrupt bytes. */
  @Test
  void corruptSnapshotIsRejectedBeforeItReplacesTheStore() throws IOException {
    var source = leader.snapshotAt(10);
    var manifest = source.manifest();
    var files = new ArrayList<SnapshotManifest.Entry>();
    var chunks = new ArrayList<Chunk>();
    for (var file : manifest.files()) {
      var position = new ChunkPosition(files.size(), 0);
      byte[] bytes = source.chunk(position, CHUNK_BYTES).bytes().toArray();
      if (files.isEmpty()) {
        bytes[bytes.length / 2] ^= 1;
      }
      var checksum = new CRC32C();
      checksum.update(bytes);
      files.add(new SnapshotManifest.Entry(file.name(), file.size(), (int) checksum.getValue()));
      chunks.add(new Chunk(position, Bytes.wrap(bytes)));
    }
    incoming.begin(
        LEADER, new SnapshotManifest(manifest.descriptor(), manifest.revision(), files).encode());
    for (var chunk : chunks) {
      incoming.accept(chunk);
    }

    assertThatThrownBy(incoming::complete).hasMessageContaining("failed verification");
    assertThat(follower.filesOnTheirWayIn()).isZero();
  }

  private SnapshotDescriptor arrives(SnapshotSource source) throws IOException {
    var next = incoming.begin(LEADER, source.manifest().encode());
    while (!source.manifest().isEnd(next)) {
      var chunk = source.chunk(next, CHUNK_BYTES);
      incoming.accept(chunk);
      next = source.manifest().after(next, chunk.bytes().length());
    }
    return incoming.complete();
  }

  /** A member's store on a disk of its own. */
  private static final class Store {
    private final SimulatedDisk disk = new SimulatedDisk(1);
    private final MemoryEngines engines = new MemoryEngines(disk);
    private final Path directory;
    private final StateDirectory state;
    private final LiveStore live;

    Store(String name) throws IOException {
      directory = Path.of(name);
      state = StateDirectory.open(disk, directory);
      var store = MvccStore.open(engines.open(state.live()), MvccConfig.defaults());
      var member = new Member(LEADER, "m1", List.of("http://m1"), List.of(), false);
      live =
          new LiveStore(
              store,
              MemberRegister.create(store, new MemberTable(7, List.of(member))),
              _ -> new ManualWorker(),
              cause -> {
                throw new AssertionError(cause);
              });
    }

    SnapshotSource snapshotAt(long index) throws IOException {
      var txn = live.current().begin();
      txn.put(Bytes.wrap(new byte[] {1}), Bytes.wrap(new byte[100]), 0);
      txn.commit();
      live.current().commitBatch(new LogPosition(1, index));
      return Checkpoint.take(live.current(), disk, state.newCheckpoint(), engines, _ -> VOTERS);
    }

    long filesOnTheirWayIn() throws IOException {
      return disk.list(directory).stream().filter(name -> name.startsWith("incoming")).count();
    }

    long appliedIndex() {
      return live.current().applied().index();
    }
  }
}
