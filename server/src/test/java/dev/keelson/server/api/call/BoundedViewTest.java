package dev.keelson.server.api.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.state.apply.AnswerTooLargeException;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.RangeOutcome;
import dev.keelson.storage.mvcc.RangeQuery;
import dev.keelson.storage.mvcc.ReadMemory;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class BoundedViewTest {
  private static final long LEASE = 7;

  @Test
  @Tag("MEM-bound")
  void theKeysOfALeaseTakeRoomOnceTheyAreKept() {
    var engine = MemoryEngine.open(new SimulatedDisk(1), Path.of("/state"));
    var taken = new AtomicLong();
    try (var store = MvccStore.open(engine, MvccConfig.defaults())) {
      var txn = store.begin();
      txn.put(Bytes.wrap(new byte[1_000]), Bytes.EMPTY, LEASE);
      txn.commit();
      store.commitBatch(new LogPosition(1, 1));
      try (var view = store.openView()) {
        var bounded = new BoundedView(view, taken::addAndGet);

        assertThat(bounded.attachedKeys(LEASE)).hasSize(1);
        assertThat(taken).hasValue(0);
        assertThat(bounded.attachedKeys(LEASE, ReadMemory.UNBOUNDED)).hasSize(1);
        assertThat(taken).hasValue(1_000 + ReadMemory.BYTES_PER_KEY);
      }
    }
  }

  /** API servers ask for pages of 10,000 objects, and never for less. */
  @Test
  @Tag("MEM-bound")
  void aPageThatIsTooLargeIsCutAndARangeWithoutLimitRefused() {
    var engine = MemoryEngine.open(new SimulatedDisk(1), Path.of("/state"));
    var memoryBudget = new MemoryBudget(new CallBudget(1, 1, 2 << 20, 1));
    try (var store = MvccStore.open(engine, MvccConfig.defaults())) {
      var txn = store.begin();
      for (int key = 1; key <= 30; key++) {
        txn.put(Bytes.wrap(new byte[] {(byte) key}), Bytes.wrap(new byte[100_000]), 0);
      }
      txn.commit();
      store.commitBatch(new LogPosition(1, 1));
      var all = RangeQuery.all(new KeyRange.From(Bytes.wrap(new byte[] {1})));
      try (var view = store.openView()) {
        try (var memory = memoryBudget.readMemory()) {
          var outcome = new BoundedView(view, memory).range(all.withLimit(30));

          assertThat(outcome).isInstanceOf(RangeOutcome.Found.class);
          var page = (RangeOutcome.Found) outcome;
          assertThat(page.kvs()).hasSize(20);
          assertThat(page.more()).isTrue();
          assertThat(page.count()).isEqualTo(30);
        }
        try (var memory = memoryBudget.readMemory()) {
          var bounded = new BoundedView(view, memory);
          assertThatThrownBy(() -> bounded.range(all)).isInstanceOf(AnswerTooLargeException.class);
        }
      }
    }
  }
}
