package dev.keelson.server.state.watch;

import dev.keelson.machine.testing.ManualClock;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.storage.mvcc.AppliedChange;
import dev.keelson.storage.mvcc.Change;
import dev.keelson.storage.mvcc.ChangeLog;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.KeyValue;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.Revision;
import dev.keelson.storage.mvcc.WriteTxn;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.mvcc.engine.EngineIterator;
import dev.keelson.storage.mvcc.engine.EngineSnapshot;
import dev.keelson.storage.mvcc.engine.KvEngine;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;

/** A store in memory with a hub, run step by step on one test thread. */
final class WatchWorld implements WatchHistory {
  static final long PROGRESS_NANOS = 1_000_000_000;

  final MvccStore store =
      MvccStore.open(
          (KvEngine)
              failing(KvEngine.class, MemoryEngine.open(new SimulatedDisk(1), Path.of("/state"))),
          new MvccConfig(1_000, 2, 1 << 20, 1 << 14));
  private final ManualClock clock = new ManualClock();
  final WatchHub hub;
  private final Queue<Runnable> scans = new ArrayDeque<>();

  /** All changes ever made, for models. */
  final List<AppliedChange> all = new ArrayList<>();

  private final List<List<AppliedChange>> unannounced = new ArrayList<>();
  private long index;

  /** Reads of previous values, which may finish in any order. */
  final List<Runnable> reads = new ArrayList<>();

  /** The number of scans of the store so far. */
  int storeScans;

  /** Reads of the store fail for the changes of this revision. */
  long corruptRevision;

  /** If positive, an iterator of the engine fails after so many more steps. */
  int stepsUntilFailure;

  WatchWorld(WatchLimits limits, long seed) {
    hub = new WatchHub(this, limits, scans::add, reads::add, () -> {}, clock, seed, PROGRESS_NANOS);
  }

  static WatchLimits roomy() {
    return WatchLimits.of(256 << 20);
  }

  /** Writes one revision. */
  long write(Consumer<WriteTxn> changes) {
    commit(changes);
    announce();
    return store.revision();
  }

  long put(String key, String value) {
    return write(txn -> txn.put(bytes(key), bytes(value), 0));
  }

  long delete(String key) {
    return write(txn -> txn.deleteRange(new KeyRange.Single(bytes(key))));
  }

  /** Makes the changes visible to readers, without notifying the hub. */
  void commit(Consumer<WriteTxn> changes) {
    var txn = store.begin();
    changes.accept(txn);
    txn.commit();
    var applied = store.commitBatch(new LogPosition(1, ++index));
    all.addAll(applied);
    unannounced.add(applied);
  }

  void announce() {
    unannounced.forEach(hub::committed);
    unannounced.clear();
  }

  /** Like a snapshot: the revisions exist, but their changes were not sent one by one. */
  void replace() {
    unannounced.clear();
    hub.replaced(store.revision());
  }

  void compact(long revision) {
    store.scheduleCompaction(revision);
    store.commitBatch(new LogPosition(1, ++index));
  }

  /** Runs one scan of history, if one waits. */
  boolean scan() {
    var scan = scans.poll();
    if (scan != null) {
      scan.run();
    }
    return scan != null;
  }

  /** Runs everything until there is no work left. */
  void settle() {
    boolean worked = true;
    for (int turns = 0; worked; turns++) {
      if (turns == 100_000) {
        throw new AssertionError("the hub is busy without end");
      }
      worked = hub.turn();
      worked |= scan();
      for (; !reads.isEmpty(); worked = true) {
        reads.removeLast().run();
      }
    }
  }

  void passMillis(long millis) {
    clock.advance(millis * 1_000_000);
  }

  /** Lets as much time pass as the hub needs to recognize a stalled client. */
  void outwaitStalledClients() {
    for (int check = 0; check <= DeliveryMemory.STALLED_CHECKS + 1; check++) {
      clock.advance(DeliveryMemory.CHECK_NANOS);
      settle();
    }
  }

  TestOutlet openStream() {
    return new TestOutlet(hub);
  }

  static Bytes bytes(String text) {
    return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  static KeyRange key(String key) {
    return new KeyRange.Single(bytes(key));
  }

  static KeyRange range(String from, String to) {
    return new KeyRange.HalfOpen(bytes(from), bytes(to));
  }

  @Override
  public long revision() {
    return store.revision();
  }

  @Override
  public View open() {
    var view = store.openView();
    return new View() {
      @Override
      public long revision() {
        return view.revision();
      }

      @Override
      public long compactRevision() {
        return view.compactRevision();
      }

      @Override
      public ChangeLog changes(Revision from, long to) {
        storeScans++;
        if (from.main() <= corruptRevision) {
          read(corruptRevision);
        }
        return view.changes(from, to);
      }

      @Override
      public Optional<KeyValue> before(Change change) {
        read(change.revision().main());
        return view.before(change);
      }

      @Override
      public void close() {
        view.close();
      }
    };
  }

  /** Also wraps the snapshots and iterators that the target returns. */
  private Object failing(Class<?> type, Object target) {
    return Proxy.newProxyInstance(
        type.getClassLoader(),
        new Class<?>[] {type},
        (_, method, arguments) -> {
          if (method.getName().equals("next")
              && stepsUntilFailure > 0
              && --stepsUntilFailure == 0) {
            throw EngineException.damaged("block checksum mismatch");
          }
          var result = method.invoke(target, arguments);
          var returned = method.getReturnType();
          return returned == EngineSnapshot.class || returned == EngineIterator.class
              ? failing(returned, result)
              : result;
        });
  }

  private void read(long revision) {
    if (revision == corruptRevision) {
      throw EngineException.damaged("block checksum mismatch");
    }
  }

  /** Whether the hub has no watchers and no waiting deliveries. */
  boolean isIdle() {
    var stats = hub.stats();
    return stats.watchers() == 0
        && stats.watchersBehind() == 0
        && stats.slowStreams() == 0
        && stats.waitingBytes() == 0;
  }
}
