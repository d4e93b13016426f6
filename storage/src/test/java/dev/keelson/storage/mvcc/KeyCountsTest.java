package dev.keelson.storage.mvcc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.storage.mvcc.engine.WatchedEngine;
import dev.keelson.testing.Seeds;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("safety")
class KeyCountsTest {
  private static final int KEYS = 1_000;
  private static final int PAGE = 10;
  private static final int SPAN = 8;
  private static final KeyRange ALL = new KeyRange.From(Bytes.EMPTY);

  private final WatchedEngine engine =
      new WatchedEngine(TestEngines.memory(new SimulatedDisk(1)), new Random(1), -1);
  private final MvccStore store =
      MvccStore.open(engine, new MvccConfig(1_000, 0, 0, 64 << 10, 4 << 10, SPAN, false));
  private long index;

  KeyCountsTest() {
    for (int i = 0; i < KEYS; i++) {
      put("key-%03d".formatted(i));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void pagesCostLinearTimeWhileOthersCreateKeys(boolean atOneRevision) {
    long revision = atOneRevision ? store.revision() : 0;
    var rest = ALL;
    long before = engine.steps();

    for (int left = KEYS; left > 0; left -= PAGE) {
      var page = read(RangeQuery.all(rest).withLimit(PAGE).withRevision(revision));
      assertThat(page.count()).isEqualTo(left);
      rest = new KeyRange.From(ScanBounds.after(page.kvs().getLast().key()));
      put("key-%03d-new".formatted(KEYS - left));
    }

    assertThat(engine.steps() - before).isLessThan(5 * KEYS);
  }

  @Test
  void countAtAnotherRevisionVisitsAlmostNoKey() {
    long first = store.revision();
    assertThat(count(ALL, 0)).isEqualTo(KEYS);
    put("key-500-new");
    delete(new KeyRange.HalfOpen(bytes("key-100"), bytes("key-130")));
    long before = engine.steps();

    assertThat(count(ALL, 0)).isEqualTo(KEYS - 29);
    assertThat(count(ALL, first + 1)).isEqualTo(KEYS + 1);
    assertThat(count(ALL, first - 20)).isEqualTo(KEYS - 20);

    assertThat(engine.steps() - before).isLessThan(2 * SPAN);
  }

  @Test
  void spansOfDeletedKeysAreJoined() {
    var log = new CreationLog(0, 1 << 20);
    var counts = new KeyCounts(log, SPAN);
    for (int head = 0; head < KEYS - 5 * SPAN; head += 4) {
      delete(new KeyRange.HalfOpen(Bytes.EMPTY, bytes("key-%03d".formatted(head + 4))));
      for (int key = head; key < head + 4; key++) {
        log.add(store.revision(), bytes("key-%03d".formatted(key)), -1);
      }
      try (var view = store.openView()) {
        long count =
            counts.count(
                ALL,
                view.revision(),
                KEYS,
                range ->
                    new LatestVisibleKeys(
                        new CachedValues(view.reader(), new LatestCache(0, false, 1), 0), range));
        assertThat(count).isEqualTo(KEYS - head - 4);
      }
    }

    assertThat(counts.spanCount()).isLessThan(10);
  }

  @Test
  void pagesOfManyNewKeysWithinOneSpanCostLinearTime() {
    assertThat(count(ALL, 0)).isEqualTo(KEYS);
    for (int i = 0; i < KEYS; i++) {
      put("key-500-%03d".formatted(i));
    }
    long before = engine.steps();

    for (int first = 0; first < KEYS; first += PAGE) {
      var rest = new KeyRange.HalfOpen(bytes("key-500-%03d".formatted(first)), bytes("key-500."));
      assertThat(read(RangeQuery.all(rest).withLimit(PAGE)).count()).isEqualTo(KEYS - first);
    }

    assertThat(engine.steps() - before).isLessThan(5 * KEYS);
  }

  /** The log overflows, spans grow and empty, and some keys are longer than the log stores. */
  @Test
  void countsEqualTheListedKeys() {
    long seed = Seeds.one(KeyCountsTest.class);
    var random = new Random(seed);
    var old = store.openView();
    for (int step = 0; step < 1_500; step++) {
      switch (random.nextInt(100)) {
        case 0 -> delete(range(random, 200));
        case 1, 2, 3, 4, 5 -> delete(range(random, 3));
        case 6 -> {
          old.close();
          old = store.openView();
        }
        case 7 -> store.scheduleCompaction(store.revision() - random.nextInt(100));
        default -> put(key(random, random.nextInt(random.nextBoolean() ? KEYS : 3)));
      }
      try (var newest = store.openView()) {
        var view = random.nextInt(4) == 0 ? old : newest;
        long back = random.nextInt(random.nextBoolean() ? 5 : 400);
        long revision = Math.max(view.compactRevision(), view.revision() - back);
        var query = RangeQuery.all(range(random, KEYS)).withRevision(revision);
        assertThat(((RangeOutcome.Found) view.range(query.withLimit(1))).count())
            .as("seed %d, step %d", seed, step)
            .isEqualTo(((RangeOutcome.Found) view.range(query)).kvs().size());
      }
    }
    old.close();
  }

  private static KeyRange range(Random random, int width) {
    int first = random.nextInt(KEYS) - (width == KEYS ? KEYS / 2 : 0);
    var from = first < 0 ? Bytes.EMPTY : bytes(key(random, first));
    int last = Math.max(first, 0) + random.nextInt(width);
    return ScanBounds.between(from, last < KEYS ? bytes(key(random, last)) : Bytes.EMPTY);
  }

  private static String key(Random random, int number) {
    int padding = random.nextInt(5) == 0 ? CreationLog.KEY_BYTES - 10 + random.nextInt(5) : 0;
    return "key-%03d%s%d".formatted(number, "x".repeat(padding), random.nextInt(100));
  }

  private long count(KeyRange range, long revision) {
    var query = RangeQuery.all(range).withProjection(RangeQuery.Projection.COUNT_ONLY);
    return read(query.withRevision(revision)).count();
  }

  private RangeOutcome.Found read(RangeQuery query) {
    try (var view = store.openView()) {
      return (RangeOutcome.Found) view.range(query);
    }
  }

  private void put(String key) {
    write(txn -> txn.put(bytes(key), Bytes.EMPTY, 0));
  }

  private void delete(KeyRange range) {
    write(txn -> txn.deleteRange(range));
  }

  private void write(Consumer<WriteTxn> change) {
    var txn = store.begin();
    change.accept(txn);
    long _ = txn.commit();
    store.commitBatch(new LogPosition(1, ++index));
  }

  private static Bytes bytes(String text) {
    return Bytes.wrap(text.getBytes(UTF_8));
  }
}
