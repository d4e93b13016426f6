package dev.keelson.storage.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.storage.mvcc.engine.EngineIterator;
import dev.keelson.storage.mvcc.engine.Family;
import dev.keelson.storage.mvcc.engine.ForwardingEngine;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import dev.keelson.storage.mvcc.engine.WatchedEngine;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Counts the engine's work for reads whose cost must not depend on the store's history. */
class ReadCostTest {
  private static final KeyRange ALL = new KeyRange.From(Bytes.EMPTY);

  private final SimulatedDisk disk = new SimulatedDisk(1);
  private WatchedEngine engine;
  private MvccStore store;
  private int leaseScans;

  @BeforeEach
  void open() {
    var counting =
        new ForwardingEngine(MemoryEngine.open(disk, Path.of("/state"))) {
          @Override
          public EngineIterator iterate(Family family, byte[] from, byte[] to) {
            leaseScans += family == Family.LEASES ? 1 : 0;
            return super.iterate(family, from, to);
          }
        };
    engine = new WatchedEngine(counting, new Random(1), -1);
    store = MvccStore.open(engine, MvccConfig.defaults().withOffHeapCache(64 << 20));
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void listOfARecentRevisionSkipsTheKeysThatWereDeletedEarlier() {
    put(0, 2_000, 1);
    write(txn -> txn.deleteRange(ALL));
    put(0, 3, 1);
    long past = store.revision();
    write(txn -> txn.deleteRange(new KeyRange.Single(key(1))));
    put(2, 5, 1);
    long before = engine.steps();

    assertThat(list(past)).extracting(KeyValue::key).containsExactly(key(0), key(1), key(2));
    assertThat(engine.steps() - before).isLessThan(10);
  }

  @Test
  void listOfARecentRevisionHasDeletedKeysOfAnyLength() {
    var key = Bytes.wrap(new byte[CreationLog.KEY_BYTES + 1]);
    write(txn -> txn.put(key, key, 0));
    write(txn -> txn.deleteRange(ALL));

    assertThat(list(store.revision() - 1)).extracting(KeyValue::key).containsExactly(key);
  }

  @Test
  void firstListAfterARestartFillsTheCacheDespiteWrites() {
    put(0, 1_000, 100);
    store.flush();
    close();
    open();
    long past = store.revision();
    put(0, 5, 200);
    assertThat(list(past)).hasSize(1_000);
    long before = engine.valuesRead();

    assertThat(list(0)).filteredOn(kv -> kv.value().length() == 200).hasSize(5);
    assertThat(engine.valuesRead() - before).isLessThan(10);
    assertThat(store.cacheStats().hits()).isGreaterThan(990);
  }

  @Test
  void keysOfASmallLeaseAreReadOnce() {
    for (int i = 0; i < 50; i++) {
      var key = key(i);
      write(txn -> txn.put(key, key, 7));
      assertThat(store.attachedKeys(7)).containsExactly(key);
      write(txn -> txn.deleteRange(ALL));
    }

    assertThat(leaseScans).isOne();
  }

  @Test
  void leaseThatOutgrowsTheCacheKeepsAllKeys() {
    assertThat(store.attachedKeys(7)).isEmpty();
    write(txn -> IntStream.range(0, 12_000).forEach(i -> txn.put(key(i), Bytes.EMPTY, 7)));

    assertThat(store.attachedKeys(7)).hasSize(12_000);
  }

  @Test
  void deleteCopiesOnlyAFewCachedValuesToTheHeap() {
    put(0, 400, 50_000);

    var changes = write(txn -> txn.deleteRange(ALL));

    assertThat(changes)
        .filteredOn(change -> change.previous() instanceof AppliedChange.Previous.Known)
        .hasSizeBetween(100, 200);
  }

  @Test
  void deleteSpillsEarlyOnlyWithoutWatchers() {
    put(0, 3_000, 1);
    assertThat(write(txn -> txn.deleteRange(ALL))).hasSize(3_000);
    put(0, 3_000, 1);
    store.setWatched(false);

    assertThat(write(txn -> txn.deleteRange(ALL))).isEmpty();
    assertThat(list(0)).isEmpty();
    assertThat(list(store.revision() - 1)).hasSize(3_000);
  }

  @Test
  void viewStaysReadableAfterItsCacheIsFreed() {
    put(0, 10, 100);
    var expected = list(0);
    try (var view = store.openView()) {
      store.disableCache();

      assertThat(((RangeOutcome.Found) view.range(RangeQuery.all(ALL))).kvs()).isEqualTo(expected);
      assertThat(store.cacheStats().bytes()).isLessThan(10_000);
    }
  }

  @Test
  void keyThatChangesTwiceInARevisionHasThePreviousSizeFromBeforeIt() {
    put(0, 1, 200_000);

    var changes =
        write(
            txn -> {
              txn.put(key(0), Bytes.EMPTY, 0);
              txn.deleteRange(ALL);
            });

    assertThat(((AppliedChange.Previous.Unread) changes.getLast().previous()).bytes())
        .isGreaterThan(200_000);
  }

  private List<KeyValue> list(long revision) {
    try (var view = store.openView()) {
      var limits = new RangeScan.Limits(1 << 30, 1 << 30, 1 << 16, 0, ReadMemory.UNBOUNDED);
      return Scans.read(view.scan(RangeQuery.all(ALL).withRevision(revision), limits)).kvs();
    }
  }

  private void put(int from, int to, int bytes) {
    write(
        txn ->
            IntStream.range(from, to)
                .forEach(i -> txn.put(key(i), Bytes.wrap(new byte[bytes]), 0)));
  }

  private List<AppliedChange> write(Consumer<WriteTxn> changes) {
    var txn = store.begin();
    changes.accept(txn);
    txn.commit();
    return store.commitBatch(new LogPosition(1, store.applied().index() + 1));
  }

  private static Bytes key(int number) {
    return Bytes.wrap(("k" + number).getBytes(StandardCharsets.UTF_8));
  }
}
