package dev.keelson.storage.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.storage.mvcc.engine.EngineBatch;
import dev.keelson.storage.mvcc.engine.Family;
import dev.keelson.storage.mvcc.engine.ForwardingEngine;
import dev.keelson.storage.mvcc.engine.KvEngine;
import dev.keelson.storage.mvcc.engine.MemoryEngines;
import dev.keelson.storage.snapshot.Checkpoint;
import dev.keelson.storage.snapshot.SnapshotException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Commands that are written in parts. The differential and crash tests check their results. */
@Tag("MEM-apply")
class SpillTest {
  private static final int KEYS = 1_000;
  private static final int SPILL_BYTES = 10_000;
  private static final long LEASE = 7;
  private static final KeyRange ALL = new KeyRange.From(Bytes.EMPTY);

  private final SimulatedDisk disk = new SimulatedDisk(1);
  private int largestWrite;
  private final KvEngine engine =
      new ForwardingEngine(TestEngines.memory(disk)) {
        @Override
        public void write(EngineBatch batch) {
          largestWrite = Math.max(largestWrite, batch.sizeBytes());
          super.write(batch);
        }
      };
  private final MvccStore store =
      MvccStore.open(engine, MvccConfig.defaults().withSpillBytes(SPILL_BYTES));

  @Test
  void noWriteGrowsWithTheCommand() {
    fill(store);
    var delete = store.begin();
    assertThat(delete.deleteRange(ALL)).isEqualTo(KEYS);
    commit(store, delete);
    fill(store);
    var revocation = store.begin();
    assertThat(revocation.deleteAttached(LEASE)).isEqualTo(KEYS);
    commit(store, revocation);

    assertThat(largestWrite).isLessThan(SPILL_BYTES);
    assertThat(store.revision()).isEqualTo(5);
  }

  @Test
  void aLargeRevisionIsImportedInParts() {
    var history = store.importHistory();
    for (int i = 0; i < KEYS; i++) {
      history.put(new KeyValue(key(i), 2, 2, 1, Bytes.EMPTY, LEASE), i);
    }
    for (int i = 1; i < KEYS; i++) {
      history.delete(3, i - 1, key(i));
    }
    history.finish(3, 0);

    assertThat(largestWrite).isLessThan(SPILL_BYTES);
    assertThat(store.attachedKeys(LEASE)).containsExactly(key(0));
    assertThat(Audits.differenceIn(store)).isEmpty();
  }

  @Test
  void aBatchOfSmallCommandsIsOneWrite() {
    for (int i = 0; i < KEYS; i++) {
      var txn = store.begin();
      txn.put(key(i), Bytes.EMPTY, 0);
      txn.commit();
    }

    assertThat(store.isUnfinished()).isFalse();
    assertThat(store.commitBatch(new LogPosition(1, 1))).hasSize(KEYS);
  }

  @Test
  @Tag("DV-hash")
  void membersThatSpillAtDifferentSizesHaveTheSameState() {
    var other = MvccStore.open(TestEngines.memory(new SimulatedDisk(2)), MvccConfig.defaults());
    for (var member : new MvccStore[] {store, other}) {
      fill(member);
      var txn = member.begin();
      txn.deleteRange(new KeyRange.From(key(10)));
      commit(member, txn);
    }

    assertThat(store.takeStateHash(store.applied()))
        .isEqualTo(other.takeStateHash(other.applied()));
    assertThat(store.hashAt(0)).isEqualTo(other.hashAt(0));
    assertThat(store.storedBytes()).isEqualTo(other.storedBytes());
  }

  /** Earlier releases read the formats 2 and 3, and would not roll back. */
  @Test
  void onlyAnUnfinishedStoreHasAFormatThatEarlierReleasesRefuse() {
    fill(store);
    var txn = store.begin();
    txn.deleteRange(ALL);
    assertThat(format()).isEqualTo(4);

    commit(store, txn);
    assertThat(format()).isEqualTo(3);
  }

  @Test
  void anUnfinishedStoreIsNotSentAsASnapshot() throws IOException {
    fill(store);
    store.begin().deleteRange(ALL);
    var directory = Path.of("/checkpoint");
    var members = Configuration.ofVoters(Set.of(1L));

    assertThatThrownBy(
            () -> Checkpoint.take(store, disk, directory, new MemoryEngines(disk), _ -> members))
        .isInstanceOf(SnapshotException.class);
    assertThat(disk.exists(directory)).isFalse();
  }

  private int format() {
    return engine.get(Family.META, MetaKeys.STATE.toArray()).orElseThrow()[0];
  }

  private static void fill(MvccStore member) {
    var txn = member.begin();
    for (int i = 0; i < KEYS; i++) {
      txn.put(key(i), Bytes.EMPTY, LEASE);
    }
    commit(member, txn);
  }

  private static void commit(MvccStore member, WriteTxn txn) {
    member.commitBatch(new LogPosition(1, txn.commit()));
  }

  private static Bytes key(int number) {
    return Bytes.wrap("k%04d".formatted(number).getBytes(StandardCharsets.UTF_8));
  }
}
