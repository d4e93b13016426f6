package dev.keelson.server.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import java.nio.file.Path;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;

/** Compacted versions are removed exactly as far as the backups have agreed. */
class CompactionApprovalTest {
  private final MvccStore store =
      MvccStore.open(
          MemoryEngine.open(new SimulatedDisk(1), Path.of("/state")), MvccConfig.defaults());
  private final ManualWorker worker = new ManualWorker();

  private void writeAndCompact() {
    var txn = store.begin();
    txn.put(Bytes.wrap(new byte[] {1}), Bytes.wrap(new byte[] {2}), 0);
    txn.commit();
    store.commitBatch(new LogPosition(1, store.applied().index() + 1));
    var _ = store.scheduleCompaction(store.revision());
    store.commitBatch(new LogPosition(1, store.applied().index() + 1));
  }

  private CompactionRounds start(LongPredicate approves) {
    return new CompactionRounds(
        store.compactor(),
        approves,
        cause -> {
          throw new AssertionError(cause);
        },
        worker);
  }

  @Test
  void aCompactionThatArrivesDuringTheApprovalIsNotRemoved() {
    writeAndCompact();
    try (var _ =
        start(
            _ -> {
              writeAndCompact();
              return true;
            })) {
      var _ = worker.run();

      assertThat(store.compactor().finishedRevision()).isEqualTo(2);
    }
  }

  @Test
  void newerCompactionsDoNotPostponeAnApprovedOne() {
    writeAndCompact();
    try (var _ = start(revision -> revision < store.revision())) {
      var _ = worker.run();
      assertThat(store.compactor().finishedRevision()).isNegative();

      writeAndCompact();
      var _ = worker.run();

      assertThat(store.compactor().finishedRevision()).isEqualTo(2);
    }
  }
}
