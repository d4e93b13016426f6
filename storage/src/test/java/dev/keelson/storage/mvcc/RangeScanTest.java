package dev.keelson.storage.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.InvariantViolation;
import dev.keelson.raft.LogPosition;
import dev.keelson.testing.Seeds;
import java.util.Arrays;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("safety")
class RangeScanTest {
  private static final int KEYS = 40;
  private static final RangeQuery ALL = RangeQuery.all(new KeyRange.From(Bytes.EMPTY));

  private final long seed = Seeds.one(RangeScanTest.class);
  private final RangeScan.Limits limits = Scans.limits(Long.MAX_VALUE, new Random(seed));
  private long index;

  /** With no value in the cache, with some, and with all. */
  @ParameterizedTest
  @ValueSource(longs = {0, 4 << 10, 1 << 20})
  void itIsWhatARangeReadFinds(long cacheBytes) {
    var store = store(cacheBytes);
    var random = new SplittableRandom(seed);
    for (int step = 0; step < 400; step++) {
      change(store, random);
      var query =
          RangeQuery.all(new KeyRange.From(key(random.nextInt(KEYS))))
              .withLimit(random.nextInt(KEYS / 2))
              .withRevision(random.nextBoolean() ? 0 : random.nextLong(1, store.revision() + 1));
      try (var view = store.openView()) {
        var located = view.scan(query, limits);
        change(store, random); // the cache is ahead of the view now

        assertThat(Scans.read(located)).isEqualTo(view.range(query));
      }
    }
  }

  @Test
  void everyKindOfScanReportsTheKeysThatItPasses() {
    var store = store(0);
    var random = new SplittableRandom(seed);
    IntStream.range(0, 100).forEach(_ -> change(store, random));
    var scanned = new AtomicLong();
    try (var view = store.openView()) {
      view.observeScans(scanned::incrementAndGet);
      long keys = ((RangeOutcome.Found) view.range(ALL)).count();
      view.walk(ALL.range(), false, _ -> true);
      view.scan(ALL.withProjection(RangeQuery.Projection.COUNT_ONLY), limits).count();
      Scans.read(view.scan(ALL, plenty(ReadMemory.UNBOUNDED)));

      assertThat(scanned.get()).as("one pass each").isEqualTo(4 * keys);
    }
  }

  @Test
  void firstKeyOfASortIsSelectedOnce() {
    var store = store(0);
    var random = new SplittableRandom(seed);
    IntStream.range(0, 100).forEach(_ -> change(store, random));
    var oldest =
        new RangeQuery(
            ALL.range(),
            0,
            1,
            RangeQuery.SortOrder.ASCEND,
            RangeQuery.SortTarget.CREATE,
            RangeQuery.Projection.FULL,
            RangeQuery.RevisionFilters.NONE);
    var scanned = new AtomicLong();
    try (var view = store.openView()) {
      view.observeScans(scanned::incrementAndGet);
      var found = Scans.read(view.scan(oldest, plenty(ReadMemory.UNBOUNDED)));

      assertThat(scanned.get()).as("one count and one selection").isEqualTo(2 * found.count());
    }
  }

  @Test
  void valuesAreWholeWhileTheCacheIsOverwritten() {
    var store = store(8 << 10);
    var writer =
        CompletableFuture.runAsync(
            () -> {
              var random = new SplittableRandom(seed);
              for (int step = 0; step < 20_000; step++) {
                change(store, random);
              }
            });
    do {
      try (var view = store.openView()) {
        assertThat(Scans.read(view.scan(ALL, limits))).isEqualTo(view.range(ALL));
      }
    } while (!writer.isDone());
    writer.join();
  }

  @Test
  void holdsOneBatchOfValuesAndReturnsAllMemory() {
    var store = store(0);
    for (int i = 0; i < 100; i++) {
      put(store, key(i), new byte[10_000]);
    }
    var taken = new AtomicLong();
    var peak = new AtomicLong();
    ReadMemory memory = bytes -> peak.accumulateAndGet(taken.addAndGet(bytes), Math::max);

    try (var view = store.openView()) {
      assertThat(Scans.read(view.scan(ALL, plenty(memory))).kvs()).hasSize(100);
    }

    assertThat(peak).hasValueBetween(30_000, 45_000);
    assertThat(taken).hasValue(0);
  }

  @Test
  void theKeyAfterAPageIsCharged() {
    var store = store(0);
    put(store, Bytes.wrap(new byte[1]), new byte[1]);
    put(store, Bytes.wrap(new byte[100_000]), new byte[1]);
    var taken = new AtomicLong();

    try (var view = store.openView()) {
      Scans.read(view.scan(ALL.withLimit(1), plenty(taken::addAndGet)));
    }

    assertThat(taken).hasValue(100_000);
  }

  @Test
  void keysThatWereSortedByValueDoNotKeepTheirValues() {
    var store = store(0);
    put(store, key(0), new byte[10_000]);
    var query =
        new RangeQuery(
            ALL.range(),
            0,
            0,
            RangeQuery.SortOrder.ASCEND,
            RangeQuery.SortTarget.VALUE,
            RangeQuery.Projection.KEYS_ONLY,
            RangeQuery.RevisionFilters.NONE);

    try (var view = store.openView()) {
      var key = ((RangeOutcome.Found) view.range(query)).kvs().getFirst().key();

      assertThat(key.backingArray()).isEqualTo(key(0).toArray());
    }
  }

  @Test
  void aClosedViewIsNotRead() {
    var store = store(0);
    put(store, key(0), new byte[1]);
    EncodedRange located;
    try (var view = store.openView()) {
      located = view.scan(ALL, limits).next();
    }

    assertThatThrownBy(() -> located.writeTo(new byte[100], 0))
        .isInstanceOf(InvariantViolation.class);
  }

  private static RangeScan.Limits plenty(ReadMemory memory) {
    return new RangeScan.Limits(Long.MAX_VALUE, Long.MAX_VALUE, 30_000, Long.MAX_VALUE, memory);
  }

  private static MvccStore store(long cacheBytes) {
    return MvccStore.open(
        TestEngines.memory(new SimulatedDisk(1)), MvccConfig.defaults().withCacheBytes(cacheBytes));
  }

  private void change(MvccStore store, SplittableRandom random) {
    var key = key(random.nextInt(KEYS));
    if (random.nextInt(8) > 0) {
      byte[] value = new byte[random.nextInt(300)];
      Arrays.fill(value, (byte) random.nextInt());
      put(store, key, value);
    } else {
      var txn = store.begin();
      int _ = txn.deleteRange(new KeyRange.Single(key));
      commit(store, txn);
    }
  }

  private void put(MvccStore store, Bytes key, byte[] value) {
    var txn = store.begin();
    txn.put(key, Bytes.wrap(value), 0);
    commit(store, txn);
  }

  private void commit(MvccStore store, WriteTxn txn) {
    long _ = txn.commit();
    store.commitBatch(new LogPosition(1, ++index));
  }

  private static Bytes key(int number) {
    return Bytes.wrap(new byte[] {'k', (byte) number});
  }
}
