package dev.keelson.storage.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.InvariantViolation;
import dev.keelson.raft.LogPosition;
import dev.keelson.testing.Seeds;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("safety")
class LocatedRangeTest {
  private static final int KEYS = 40;
  private static final RangeQuery ALL = RangeQuery.all(new KeyRange.From(Bytes.EMPTY));

  private final long seed = Seeds.one(LocatedRangeTest.class);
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
        var located = view.locate(query, ReadMemory.UNBOUNDED).orElseThrow();
        change(store, random); // the cache is ahead of the view now

        assertSame(located, (RangeOutcome.Found) view.range(query));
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
      var count = ALL.withProjection(RangeQuery.Projection.COUNT_ONLY);
      long keys = ((RangeOutcome.Found) view.range(count)).count();
      assertThat(scanned.getAndSet(0)).isEqualTo(keys);

      view.locate(ALL, ReadMemory.UNBOUNDED);
      view.page(ALL, Long.MAX_VALUE);
      view.walk(ALL.range(), false, _ -> true);
      view.scan(ALL, new RangeScan.Limits(Long.MAX_VALUE, Long.MAX_VALUE, ReadMemory.UNBOUNDED));
      assertThat(scanned.get()).isEqualTo(4 * keys);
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
        assertSame(
            view.locate(ALL, ReadMemory.UNBOUNDED).orElseThrow(),
            (RangeOutcome.Found) view.range(ALL));
      }
    } while (!writer.isDone());
    writer.join();
  }

  @Test
  void valuesCountAsMemoryAndShortenAPage() {
    var store = store(0);
    for (int i = 0; i < 10; i++) {
      put(store, key(i), new byte[10_000]);
    }
    var taken = new AtomicLong();
    var memory =
        new ReadMemory() {
          @Override
          public void take(long bytes) {
            taken.addAndGet(bytes);
          }

          @Override
          public boolean couldTake(long bytes) {
            return taken.get() + bytes <= 35_000;
          }
        };

    try (var view = store.openView()) {
      var page = view.locate(ALL.withLimit(8), memory).orElseThrow();

      assertThat(page.size()).isEqualTo(3);
      assertThat(page.more()).isTrue();
      assertThat(page.count()).isEqualTo(10);
      assertThat(taken).hasValueBetween(30_000, 35_000);
    }
  }

  @Test
  void otherQueriesAreLeftToARangeRead() {
    var store = store(0);
    for (int i = 0; i < 3; i++) {
      put(store, key(i), new byte[1]);
    }
    var _ = store.scheduleCompaction(3);
    store.commitBatch(new LogPosition(1, ++index));

    try (var view = store.openView()) {
      assertThat(
              List.of(
                  ALL.withRevision(2),
                  ALL.withRevision(5),
                  ALL.withProjection(RangeQuery.Projection.KEYS_ONLY),
                  RangeQuery.all(new KeyRange.Single(key(0)))))
          .allMatch(query -> view.locate(query, ReadMemory.UNBOUNDED).isEmpty());
    }
  }

  @Test
  void aClosedViewIsNotRead() {
    var store = store(0);
    put(store, key(0), new byte[1]);
    EncodedRange located;
    try (var view = store.openView()) {
      located = view.locate(ALL, ReadMemory.UNBOUNDED).orElseThrow();
    }

    assertThatThrownBy(() -> located.encode(0, new byte[100], 0))
        .isInstanceOf(InvariantViolation.class);
  }

  private static void assertSame(EncodedRange located, RangeOutcome.Found found) {
    assertThat(IntStream.range(0, located.size()).mapToObj(i -> decoded(located, i)).toList())
        .isEqualTo(found.kvs());
    assertThat(located.more()).isEqualTo(found.more());
    assertThat(located.count()).isEqualTo(found.count());
  }

  private static KeyValue decoded(EncodedRange range, int number) {
    byte[] target = new byte[3 + range.wireBytes(number)];
    range.encode(number, target, 3);
    return KeyValueCodec.decode(target, 3, target.length);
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
