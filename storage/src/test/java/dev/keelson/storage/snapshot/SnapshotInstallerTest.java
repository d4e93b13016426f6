package dev.keelson.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.testing.FaultPlan;
import dev.keelson.machine.testing.FaultPlan.Verdict;
import dev.keelson.machine.testing.SimulatedCrash;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.machine.testing.Survival;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.RangeOutcome;
import dev.keelson.storage.mvcc.RangeQuery;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.mvcc.engine.MemoryEngines;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A follower gets a snapshot, over a disk that stops at each of its operations. */
@Tag("snap-crash")
class SnapshotInstallerTest {
  private static final Path ROOT = Path.of("/member/state");
  private static final Configuration MEMBERS = Configuration.ofVoters(Set.of(1L, 2L, 3L));
  private static final int CHUNK_BYTES = 100;
  private static final long OLD_INDEX = 1;
  private static final long NEW_INDEX = 30;

  private final SnapshotSource source;

  SnapshotInstallerTest() throws IOException {
    var disk = new SimulatedDisk(7);
    var state = StateDirectory.open(disk, ROOT);
    var engines = new MemoryEngines(disk);
    var leader =
        MvccStore.open(engines.open(state.live()), MvccConfig.defaults().withCacheBytes(1 << 20));
    put(leader, "leader", NEW_INDEX);
    this.source = Checkpoint.take(leader, disk, state.newCheckpoint(), engines, _ -> MEMBERS);
  }

  private static void put(MvccStore store, String key, long index) {
    var txn = store.begin();
    txn.put(bytes(key), bytes("x".repeat(300)), 0);
    txn.commit();
    store.commitBatch(new LogPosition(1, index));
    store.flush();
  }

  private static Bytes bytes(String text) {
    return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void theManifestSaysWhatTheSnapshotStandsFor() {
    var manifest = source.manifest();
    assertThat(manifest.descriptor().position()).isEqualTo(new LogPosition(1, NEW_INDEX));
    assertThat(manifest.descriptor().configuration()).isEqualTo(MEMBERS);
    assertThat(manifest.revision()).isEqualTo(2);
  }

  /** Its hard links would keep files on the disk that the live store has long rewritten. */
  @Test
  void nothingIsLeftOfACheckpointThatCannotBeRead() throws IOException {
    var disk = new SimulatedDisk(1);
    var state = StateDirectory.open(disk, ROOT);
    var engines = new MemoryEngines(disk);
    try (var store =
        MvccStore.open(engines.open(state.live()), MvccConfig.defaults().withCacheBytes(1 << 20))) {
      put(store, "key", 1);
      var directory = state.newCheckpoint();

      assertThatThrownBy(() -> Checkpoint.take(store, disk, directory, engines, _ -> unreadable()))
          .isInstanceOf(EngineException.class);

      assertThat(disk.exists(directory)).isFalse();
    }
  }

  /** Its receiver would otherwise get the end of another file, or zeros. */
  @Test
  void aFileOfACheckpointThatIsCutShortEndsTheTransfer() throws IOException {
    var disk = new SimulatedDisk(1);
    var state = StateDirectory.open(disk, ROOT);
    var engines = new MemoryEngines(disk);
    try (var store =
        MvccStore.open(engines.open(state.live()), MvccConfig.defaults().withCacheBytes(1 << 20))) {
      put(store, "key", 1);
      var directory = state.newCheckpoint();
      var checkpoint = Checkpoint.take(store, disk, directory, engines, _ -> MEMBERS);
      var first = checkpoint.manifest().first();
      var name = checkpoint.manifest().files().get(first.fileIndex()).name();
      try (var file = disk.open(directory.resolve(name), Disk.Mode.WRITE)) {
        file.truncate(1);
      }

      assertThatThrownBy(() -> checkpoint.chunk(first, CHUNK_BYTES))
          .isInstanceOf(SnapshotException.class)
          .hasMessageContaining("truncated");

      checkpoint.close();
      assertThat(disk.exists(directory)).isFalse();
    }
  }

  private static Configuration unreadable() {
    throw new EngineException("a block cannot be read");
  }

  @ParameterizedTest(name = "{0} survives, {1}")
  @CsvSource({
    "NOTHING, CRASH_BEFORE",
    "NOTHING, CRASH_AFTER",
    "EVERYTHING, CRASH_BEFORE",
    "EVERYTHING, CRASH_AFTER",
    "TORN, CRASH_BEFORE",
    "TORN, CRASH_AFTER"
  })
  void aCrashAnywhereLeavesOneStoreOrTheOtherAndTheTransferEnds(Survival survival, Verdict verdict)
      throws IOException {
    int crashes = 0;
    for (int step = 0; ; step++) {
      var disk = new SimulatedDisk(step);
      oldStore(disk);
      disk.inject(FaultPlan.at(disk.operations() + step, verdict));
      boolean crashed = crashes(() -> receiveAndInstall(disk));
      if (!crashed) {
        break;
      }
      crashes++;
      disk.powerLoss(survival);
      checkOldOrNew(disk);
      // A second crash, while the first is being cleared up.
      disk.inject(FaultPlan.at(disk.operations() + step % 5, verdict));
      if (crashes(() -> receiveAndInstall(disk))) {
        disk.powerLoss(survival);
        checkOldOrNew(disk);
        receiveAndInstall(disk);
      }
      assertThat(appliedIndex(disk)).isEqualTo(NEW_INDEX);
    }
    assertThat(crashes).isGreaterThan(20);
  }

  private interface Work {
    void run() throws IOException;
  }

  private static boolean crashes(Work work) throws IOException {
    try {
      work.run();
      return false;
    } catch (SimulatedCrash e) {
      return true;
    }
  }

  private static void oldStore(SimulatedDisk disk) throws IOException {
    var state = StateDirectory.open(disk, ROOT);
    var store =
        MvccStore.open(
            new MemoryEngines(disk).open(state.live()),
            MvccConfig.defaults().withCacheBytes(1 << 20));
    put(store, "old", OLD_INDEX);
    store.close();
  }

  private void receiveAndInstall(SimulatedDisk disk) throws IOException {
    var state = StateDirectory.open(disk, ROOT);
    var receiver = state.receive(source.manifest().encode());
    while (!receiver.isComplete()) {
      var chunk = source.chunk(receiver.next(), CHUNK_BYTES);
      assertThat(receiver.accept(chunk)).isInstanceOf(Receipt.Accepted.class);
    }
    var installer = new SnapshotInstaller(disk, state);
    installer.install(receiver.finish());
    installer.cleanUp();
  }

  @Test
  void namesWhoseSyncHasFailedAreNotTrustedByTheNextTransfer() throws IOException {
    var disk = new SimulatedDisk(1);
    oldStore(disk);
    disk.inject(failsOnceAndThenLies(ROOT.resolve("incoming")));

    assertThatThrownBy(() -> receiveAndInstall(disk)).isInstanceOf(IOException.class);
    receiveAndInstall(disk);
    disk.powerLoss(Survival.NOTHING);

    assertThat(appliedIndex(disk)).isEqualTo(NEW_INDEX);
  }

  /** What a kernel may do: whatever could not be written counts as written from then on. */
  private static FaultPlan failsOnceAndThenLies(Path directory) {
    var syncs = new AtomicInteger();
    return (_, operation, path) -> {
      if (!path.equals(directory)) {
        return Verdict.PROCEED;
      }
      return switch (operation) {
        case SYNC_DIRECTORY ->
            switch (syncs.getAndIncrement()) {
              case 0 -> Verdict.FAIL;
              case 1 -> Verdict.LOSE;
              default -> Verdict.PROCEED;
            };
        // Another directory of that name, and nothing is wrong with it.
        case CREATE_DIRECTORY -> {
          syncs.compareAndSet(1, 2);
          yield Verdict.PROCEED;
        }
        default -> Verdict.PROCEED;
      };
    };
  }

  private static void checkOldOrNew(SimulatedDisk disk) throws IOException {
    var state = StateDirectory.open(disk, ROOT);
    try (var store =
            MvccStore.open(
                new MemoryEngines(disk).open(state.live()),
                MvccConfig.defaults().withCacheBytes(1 << 20));
        var view = store.openView()) {
      boolean installed = store.applied().index() == NEW_INDEX;
      assertThat(store.applied().index()).isIn(OLD_INDEX, NEW_INDEX);
      var only = new KeyRange.From(Bytes.EMPTY);
      var found = (RangeOutcome.Found) view.range(RangeQuery.all(only));
      assertThat(found.kvs())
          .singleElement()
          .satisfies(kv -> assertThat(kv.key()).isEqualTo(bytes(installed ? "leader" : "old")));
    }
  }

  private static long appliedIndex(SimulatedDisk disk) throws IOException {
    var state = StateDirectory.open(disk, ROOT);
    var engine = new MemoryEngines(disk).open(state.live());
    try (var store = MvccStore.open(engine, MvccConfig.defaults().withCacheBytes(1 << 20))) {
      return store.applied().index();
    }
  }

  @Test
  void aTransferGoesOnWithTheFirstFileThatIsNotWhole() throws IOException {
    var disk = new SimulatedDisk(1);
    oldStore(disk);
    var state = StateDirectory.open(disk, ROOT);
    var receiver = state.receive(source.manifest().encode());
    receiver.accept(source.chunk(receiver.next(), CHUNK_BYTES));
    var half = receiver.next();
    receiver.close();

    assertThat(half).isEqualTo(new ChunkPosition(0, CHUNK_BYTES));
    assertThat(state.receive(source.manifest().encode()).next())
        .isEqualTo(source.manifest().first());
  }

  @Test
  void chunksOutOfOrderEmptyOrTooLongAreRefusedAndChangeNothing() throws IOException {
    var disk = new SimulatedDisk(1);
    oldStore(disk);
    var receiver = StateDirectory.open(disk, ROOT).receive(source.manifest().encode());
    var first = source.chunk(receiver.next(), CHUNK_BYTES);
    var second =
        source.chunk(receiver.manifest().after(first.position(), CHUNK_BYTES), CHUNK_BYTES);
    var empty = new Chunk(first.position(), Bytes.EMPTY);
    int size = (int) source.manifest().files().getFirst().size();
    var tooLong = new Chunk(new ChunkPosition(0, 0), Bytes.wrap(new byte[size + 1]));

    for (var refused : new Chunk[] {second, empty, tooLong}) {
      assertThat(receiver.accept(refused)).isInstanceOf(Receipt.Refused.class);
      assertThat(receiver.next()).isEqualTo(source.manifest().first());
    }
    assertThat(receiver.accept(first)).isInstanceOf(Receipt.Accepted.class);
  }

  @Test
  void aFileThatIsNotWhatWasAnnouncedIsDiscarded() throws IOException {
    var disk = new SimulatedDisk(1);
    oldStore(disk);
    var state = StateDirectory.open(disk, ROOT);
    var receiver = state.receive(source.manifest().encode());
    int size = (int) source.manifest().files().getFirst().size();
    receiver.accept(new Chunk(new ChunkPosition(0, 0), Bytes.wrap(new byte[size])));
    while (!receiver.isComplete()) {
      receiver.accept(source.chunk(receiver.next(), CHUNK_BYTES));
    }

    assertThatThrownBy(receiver::finish).isInstanceOf(SnapshotException.class);
    assertThat(appliedIndex(disk)).isEqualTo(OLD_INDEX);
    assertThat(state.receive(source.manifest().encode()).next())
        .isEqualTo(source.manifest().first());
  }

  /** A fault of the sender's fails the transfer, not this member. */
  @Test
  void aSnapshotThatEndsTooEarlyCanGoOnLater() throws IOException {
    var disk = new SimulatedDisk(1);
    oldStore(disk);
    var receiver = StateDirectory.open(disk, ROOT).receive(source.manifest().encode());
    var first = source.chunk(receiver.next(), CHUNK_BYTES);
    receiver.accept(first);

    assertThatThrownBy(receiver::finish).isInstanceOf(SnapshotException.class);
    assertThat(receiver.next()).isEqualTo(source.manifest().after(first.position(), CHUNK_BYTES));
  }

  @Test
  void aStoreWithoutItsPointerOrAPointerWithoutItsStoreIsRefused() throws IOException {
    var disk = new SimulatedDisk(1);
    oldStore(disk);
    byte[] pointer = disk.contents(ROOT.resolve("CURRENT"));

    disk.delete(ROOT.resolve("CURRENT"));
    assertThatThrownBy(() -> StateDirectory.open(disk, ROOT)).hasMessageContaining("CURRENT");

    disk.plant(ROOT.resolve("CURRENT"), pointer);
    disk.flipBit(ROOT.resolve("CURRENT"), 50);
    assertThatThrownBy(() -> StateDirectory.open(disk, ROOT)).hasMessageContaining("corrupt");

    disk.plant(ROOT.resolve("CURRENT"), pointer);
    disk.deleteTree(ROOT.resolve("store-1"));
    assertThatThrownBy(() -> StateDirectory.open(disk, ROOT)).hasMessageContaining("missing");
  }

  @Test
  void aDamagedImageIsRefused() throws IOException {
    var disk = new SimulatedDisk(1);
    oldStore(disk);
    var live = StateDirectory.open(disk, ROOT).live();
    disk.flipBit(live.resolve("000001.data"), 500);

    assertThatThrownBy(() -> new MemoryEngines(disk).open(live))
        .isInstanceOf(EngineException.class);
  }
}
