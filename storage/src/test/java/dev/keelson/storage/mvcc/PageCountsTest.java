package dev.keelson.storage.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.storage.mvcc.engine.WatchedEngine;
import dev.keelson.testing.Seeds;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("safety")
class PageCountsTest {
  private static final int KEYS = 1_000;
  private static final int PAGE = 10;

  private final WatchedEngine engine =
      new WatchedEngine(TestEngines.memory(new SimulatedDisk(1)), new Random(1), -1);
  private final MvccStore store = MvccStore.open(engine, MvccConfig.defaults());
  private long index;

  PageCountsTest() {
    for (int i = 0; i < KEYS; i++) {
      put("key-%03d".formatted(i));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theRestIsNotCountedAgainForEachPage(boolean whileOthersWrite) {
    long revision = store.revision();
    KeyRange rest = new KeyRange.HalfOpen(bytes("key-"), bytes("key."));
    long before = engine.steps();
    for (int left = KEYS; left > 0; left -= PAGE) {
      var page = page(rest, revision);
      assertThat(page.kvs()).hasSize(PAGE);
      assertThat(page.count()).isEqualTo(left);
      assertThat(page.more()).isEqualTo(left > PAGE);
      rest = new KeyRange.HalfOpen(ScanBounds.after(page.kvs().getLast().key()), bytes("key."));
      if (whileOthersWrite) {
        put("key-" + left + "-new");
      }
    }
    assertThat(engine.steps() - before).isLessThan(4 * KEYS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void pagesThatOtherMembersAnsweredAreCountedInPlaceOfTheRest(boolean located) {
    long revision = store.revision();
    put("key-500-new");
    long before = engine.steps();
    for (int first = 0; first < KEYS; first += 3 * PAGE) {
      var rest = new KeyRange.HalfOpen(bytes("key-%03d".formatted(first)), bytes("key."));
      long count = located ? locatedCount(rest, revision) : page(rest, revision).count();
      assertThat(count).isEqualTo(KEYS - first);
    }
    assertThat(engine.steps() - before).isLessThan(4 * KEYS);
  }

  /** Few revisions and ends, so that most pages meet a count that is nearly theirs. */
  @Test
  void pagesInAnyOrderHaveTheCountsOfTheirRanges() {
    long seed = Seeds.one(PageCountsTest.class);
    var random = new Random(seed);
    long first = store.revision();
    IntStream.range(0, 3).forEach(i -> put("key-" + (i + 1) + "50-new"));
    for (int i = 0; i < 300; i++) {
      var from = bytes("key-%03d".formatted(random.nextInt(KEYS)));
      var range =
          random.nextBoolean()
              ? new KeyRange.From(from)
              : new KeyRange.HalfOpen(from, bytes("key-" + random.nextInt(7, 10)));
      long revision = first + random.nextInt(4);
      try (var view = store.openView()) {
        var whole = (RangeOutcome.Found) view.range(RangeQuery.all(range).withRevision(revision));
        assertThat(page(range, revision).count())
            .as("seed %d: %s at %d", seed, range, revision)
            .isEqualTo(whole.kvs().size());
      }
    }
  }

  @Test
  void otherRevisionsHaveTheirOwnCounts() {
    var all = new KeyRange.From(Bytes.EMPTY);
    long old = store.revision();
    var rest = new KeyRange.From(ScanBounds.after(page(all, old).kvs().getLast().key()));
    put("key-999-new");

    assertThat(page(rest, old).count()).isEqualTo(KEYS - PAGE);
    assertThat(page(rest, store.revision()).count()).isEqualTo(KEYS - PAGE + 1);
    assertThat(page(rest, 0).count()).isEqualTo(KEYS - PAGE + 1);
  }

  private RangeOutcome.Found page(KeyRange range, long revision) {
    try (var view = store.openView()) {
      var query = RangeQuery.all(range).withLimit(PAGE).withRevision(revision);
      return (RangeOutcome.Found) view.range(query);
    }
  }

  private long locatedCount(KeyRange range, long revision) {
    try (var view = store.openView()) {
      var query = RangeQuery.all(range).withLimit(PAGE).withRevision(revision);
      return view.locate(query, ReadMemory.UNBOUNDED).orElseThrow().count();
    }
  }

  private void put(String key) {
    var txn = store.begin();
    txn.put(bytes(key), Bytes.EMPTY, 0);
    long _ = txn.commit();
    store.commitBatch(new LogPosition(1, ++index));
  }

  private static Bytes bytes(String text) {
    return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
  }
}
