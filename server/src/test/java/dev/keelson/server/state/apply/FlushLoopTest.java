package dev.keelson.server.state.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.machine.testing.ManualClock;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.mvcc.engine.Family;
import dev.keelson.storage.mvcc.engine.ForwardingEngine;
import dev.keelson.storage.mvcc.engine.KvEngine;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Flushes the store while it is in use. The test's thread runs the rounds. */
@Tag("JV-native")
class FlushLoopTest {
  private final List<Long> flushed = new ArrayList<>();
  private final ManualWorker worker = new ManualWorker();

  @Test
  void aStoreThatIsReplacedWhileItIsFlushedIsAskedBeforeItIsClosed() {
    var replaced = new ReplacedWhenAsked(engine());
    var live = live(store(replaced, 10));
    replaced.whenAsked = () -> live.replace(store(engine(), 20), () -> replaced.letGo = true);
    var limits = new FlushLoop.Limits(1, 1, 1);
    try (live;
        var flushLoop =
            new FlushLoop(live, limits, flushed::add, FlushLoopTest::rethrow, () -> 0, worker)) {
      flushLoop.start();
      flushLoop.applied(1, 1);

      assertThat(worker.run()).isPositive();

      assertThat(flushed).containsExactly(10L);
      assertThat(replaced.letGo).isTrue();
    }
  }

  /**
   * A busy store reaches etcd's default of 10,000 entries many times a second, and each flush
   * creates a file.
   */
  @Test
  void aStoreThatTakesMuchIsNotFlushedAtEachSnapshotCount() {
    var limits = new FlushLoop.Limits(64 << 20, 10_000, 30_000_000_000L);
    var clock = new ManualClock();
    try (var live = live(store(engine(), 10));
        var flushLoop =
            new FlushLoop(live, limits, flushed::add, FlushLoopTest::rethrow, clock, worker)) {
      flushLoop.start();
      for (int second = 1; second < 10; second++) {
        clock.advance(1_000_000_000L);
        flushLoop.applied(20_000, 2_000_000);
        worker.run();
      }
      assertThat(flushed).isEmpty();

      clock.advance(1_000_000_000L);
      worker.run();
      assertThat(flushed).as("once in 10,000 milliseconds").containsExactly(10L);

      clock.advance(19_000_000_000L);
      flushLoop.applied(9_999, 1);
      worker.run();
      assertThat(flushed).as("below the count").hasSize(1);
      flushLoop.applied(1, 1);
      worker.run();
      assertThat(flushed).as("by the count alone where little is written").hasSize(2);
    }
  }

  @Test
  void workerSleepsASecondUnlessAFlushIsDueEarlier() {
    var limits = new FlushLoop.Limits(64 << 20, 300, 30_000_000_000L);
    try (var live = live(store(engine(), 10));
        var flushLoop =
            new FlushLoop(live, limits, flushed::add, FlushLoopTest::rethrow, () -> 0, worker)) {
      flushLoop.start();
      assertThat(worker.run()).isEqualTo(1_000_000_000L);
      flushLoop.applied(299, 1);
      assertThat(worker.run()).isEqualTo(1_000_000_000L);

      flushLoop.applied(1, 1);

      assertThat(worker.run()).isEqualTo(300_000_000L);
    }
  }

  /** Even without further writes. */
  @Test
  void aStoreThatFailedByItselfEndsTheWorker() {
    var failure = new EngineException("a compaction failed");
    var failing =
        new ForwardingEngine(engine()) {
          private boolean failed;

          @Override
          public void requireSound() {
            if (failed) {
              throw failure;
            }
          }
        };
    try (var live = live(store(failing, 10));
        var flushLoop =
            new FlushLoop(
                live,
                new FlushLoop.Limits(1, 1, 1),
                flushed::add,
                FlushLoopTest::rethrow,
                () -> 0,
                worker)) {
      flushLoop.start();
      assertThat(worker.run()).isPositive();

      failing.failed = true;

      assertThatThrownBy(worker::run).hasCause(failure);
    }
  }

  private static KvEngine engine() {
    return MemoryEngine.open(new SimulatedDisk(1), Path.of("/state"));
  }

  private static MvccStore store(KvEngine engine, long index) {
    var store = MvccStore.open(engine, MvccConfig.defaults());
    register(store);
    store.commitBatch(new LogPosition(1, index));
    return store;
  }

  private static MemberRegister register(MvccStore store) {
    var member = new Member(1, "m1", List.of("http://m1"), List.of(), false);
    return MemberRegister.create(store, new MemberTable(7, List.of(member)));
  }

  private static LiveStore live(MvccStore store) {
    return new LiveStore(store, register(store), _ -> new ManualWorker(), FlushLoopTest::rethrow);
  }

  private static void rethrow(Throwable cause) {
    throw new AssertionError(cause);
  }

  /** A snapshot takes its place between the flush and the question how far that went. */
  private static final class ReplacedWhenAsked extends ForwardingEngine {
    private Runnable whenAsked = () -> {};
    private boolean letGo;

    ReplacedWhenAsked(KvEngine sound) {
      super(sound);
    }

    @Override
    public Optional<byte[]> getDurable(Family family, byte[] key) {
      var replacement = whenAsked;
      whenAsked = () -> {};
      replacement.run();
      return super.getDurable(family, key);
    }
  }
}
