package dev.keelson.server.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.HardState;
import dev.keelson.raft.InMemoryLog;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.ScriptedMember;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Member 7 has applied entry 5 of term 2, when its WAL had synced entry 3. */
@Tag("DU-apply")
class WalLeadTest {
  private static final HardState TERM_2 = new HardState(2, 0, 0);

  private final MvccStore store =
      MvccStore.open(
          MemoryEngine.open(new SimulatedDisk(1), Path.of("/state")), MvccConfig.defaults());

  @BeforeEach
  void applyAhead() {
    WalLead.record(store, 7, 5, 3);
    store.commitBatch(new LogPosition(2, 5));
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void explainsEntriesThatWereNotSyncedOrNotReplacedYet() {
    assertThat(WalLead.explainsGap(store, 7, wal(1, 1, 1), TERM_2)).isTrue();
    assertThat(WalLead.explainsGap(store, 7, wal(1, 1, 1, 1, 1, 1), TERM_2)).isTrue();
  }

  @Test
  void keepsAWalThatHoldsTheEntry() {
    assertThat(WalLead.explainsGap(store, 7, wal(1, 1, 1, 2, 2, 2), TERM_2)).isFalse();
  }

  @Test
  void doesNotExplainTheLossOfSyncedEntriesOrOfATerm() {
    assertThat(WalLead.explainsGap(store, 7, wal(1, 1), TERM_2)).isFalse();
    assertThat(WalLead.explainsGap(store, 7, wal(1, 1, 1), new HardState(1, 0, 0))).isFalse();
  }

  @Test
  void recordOfAnotherMemberDoesNotCount() {
    assertThat(WalLead.explainsGap(store, 8, wal(1, 1, 1), TERM_2)).isFalse();
  }

  @Test
  void laterBatchThatWasSyncedOutdatesTheRecord() {
    WalLead.record(store, 7, 6, 6);
    store.commitBatch(new LogPosition(2, 6));

    assertThat(WalLead.explainsGap(store, 7, wal(1, 1, 1), TERM_2)).isFalse();
  }

  @Test
  void cleanStopRemovesTheRecord() {
    WalLead.clear(store);

    assertThat(WalLead.explainsGap(store, 7, wal(1, 1, 1), TERM_2)).isFalse();
  }

  private static InMemoryLog wal(long... terms) {
    var log = new InMemoryLog();
    log.append(ScriptedMember.entries(terms));
    return log;
  }
}
