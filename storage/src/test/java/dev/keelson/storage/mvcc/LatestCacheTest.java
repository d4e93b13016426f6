package dev.keelson.storage.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.raft.Bytes;
import dev.keelson.testing.Seeds;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("safety")
class LatestCacheTest {
  private static final int VALUE_BYTES = 100;

  private final LatestCache cache = new LatestCache(100_000, true, 1);

  @AfterEach
  void free() {
    cache.disable();
  }

  private static Bytes bytes(String text) {
    return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  private static LatestCache.Entry entry(String key, long main) {
    return entry(key, main, VALUE_BYTES);
  }

  private static LatestCache.Entry entry(String key, long main, int valueBytes) {
    var head = new VersionHead(main, 0, main, 1, 0, 0, 0);
    return new LatestCache.Entry(head, head.with(bytes(key), Bytes.wrap(new byte[valueBytes])));
  }

  private void update(LatestCache.Entry... entries) {

    for (var entry : entries) {
      cache.put(entry.kv().key(), entry.head(), entry.kv().value());
    }
  }

  @Test
  void aReaderIsNotShownAVersionThatItsViewDoesNotHave() {
    update(entry("a", 5));

    assertThat(cache.find(bytes("a"), 5, true)).contains(entry("a", 5));
    assertThat(cache.find(bytes("a"), 4, true)).isEmpty();
  }

  @Test
  void readerAddsAVersionOnlyIfItsKeyHasNotChangedSince() {
    cache.remove(bytes("a"), 3);

    cache.offer(entry("a", 2), 2, true);
    cache.offer(entry("b", 2), 2, true);

    assertThat(cache.find(bytes("a"), LatestCache.NEWEST, false)).isEmpty();
    assertThat(cache.find(bytes("b"), LatestCache.NEWEST, false)).contains(entry("b", 2));
  }

  @Test
  void versionFromBeforeTheStartMayBeOutdated() {
    var restarted = new LatestCache(100_000, false, 9);

    restarted.offer(entry("a", 2), 8, true);

    assertThat(restarted.find(bytes("a"), LatestCache.NEWEST, false)).isEmpty();
  }

  @Test
  void scanFillsFreeMemoryButEvictsNothing() {
    fill(2, 100);

    for (int i = 0; i < 10_000; i++) {
      cache.offer(entry("listed-" + i, 1), 200, false);
    }

    assertThat(cache.find(bytes("listed-300"), LatestCache.NEWEST, false)).isPresent();
    for (int i = 2; i < 102; i++) {
      assertThat(cache.find(bytes("key-" + i), LatestCache.NEWEST, false)).isPresent();
    }
    assertThat(cache.stats().bytes()).isBetween(80_000L, 100_000L);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void memoryFollowsTheLiveData(long seed) {
    var random = new Random(seed);
    var large = new LatestCache(1L << 30, true, 1);
    int keys = 20_000;
    long liveBytes = keys * 3_000L;
    long revision = 1;
    for (int i = 0; i < 8 * keys; i++) {
      var next =
          entry("k" + (i < keys ? i : random.nextInt(keys)), ++revision, random.nextInt(6_000));
      large.put(next.kv().key(), next.head(), next.kv().value());
    }
    assertThat(large.stats().bytes()).isBetween(liveBytes, liveBytes * 3 / 2);

    for (int i = keys / 20; i < keys; i++) {
      large.remove(bytes("k" + i), ++revision);
    }

    assertThat(large.stats().bytes()).isLessThan(liveBytes / 2);
    assertThat(IntStream.range(0, keys).filter(i -> large.head(bytes("k" + i)).isPresent()).count())
        .isBetween(980L, 1_000L);
    large.disable();
    assertThat(large.stats().bytes()).isLessThan(10_000);
  }

  @Test
  void indexOfAFullCacheGrowsForSmallerValues() {
    for (int i = 2; i < 100; i++) {
      update(entry("large-" + i, i, 5_000));
    }

    fill(100, 2_000);

    assertThat(IntStream.range(100, 2_100).filter(i -> cache.head(bytes("key-" + i)).isPresent()))
        .hasSizeGreaterThan(400);
  }

  @Test
  void aReaderNeverReplacesWhatTheApplyThreadPut() {
    update(entry("a", 7));

    cache.offer(entry("a", 3), LatestCache.NEWEST, true);

    assertThat(cache.find(bytes("a"), LatestCache.NEWEST, false)).contains(entry("a", 7));
  }

  @Test
  void aRemovedKeyIsGone() {
    update(entry("a", 2));
    fill(3, 200);
    assertThat(cache.find(bytes("a"), LatestCache.NEWEST, false)).isPresent();

    cache.remove(bytes("a"), 300);

    assertThat(cache.find(bytes("a"), LatestCache.NEWEST, false)).isEmpty();
  }

  @Test
  void whatIsUsedStaysAndTheRestIsForgottenWithinTheBound() {
    update(entry("used", 2), entry("unused", 3));
    int found = 0;
    for (int round = 0; round < 20; round++) {
      fill(10 + round * 100, 100);
      found += cache.find(bytes("used"), Long.MAX_VALUE, true).isPresent() ? 1 : 0;
    }

    assertThat(found).isEqualTo(20);
    assertThat(cache.find(bytes("unused"), LatestCache.NEWEST, false)).isEmpty();
    int present = 0;
    for (int i = 10; i < 2_010; i++) {
      present += cache.find(bytes("key-" + i), LatestCache.NEWEST, false).isPresent() ? 1 : 0;
    }
    assertThat(present).isBetween(200, 100_000 / VALUE_BYTES);
  }

  private void fill(int from, int count) {
    for (int i = from; i < from + count; i++) {
      update(entry("key-" + i, i));
    }
  }

  @Test
  void aValueThatWouldDriveOutManyOthersIsNotKept() {
    update(entry("big", 2));
    update(entry("big", 3, 10_000));

    assertThat(cache.find(bytes("big"), LatestCache.NEWEST, false)).isEmpty();
    cache.offer(entry("big", 3, 10_000), LatestCache.NEWEST, true);
    assertThat(cache.find(bytes("big"), LatestCache.NEWEST, false)).isEmpty();
  }

  @Test
  void nothingIsKeptWithoutMemory() {
    var none = new LatestCache(0, false, 1);

    none.put(bytes("a"), entry("a", 2).head(), bytes("value"));

    assertThat(none.find(bytes("a"), LatestCache.NEWEST, false)).isEmpty();
  }

  static LongStream seeds() {
    return Seeds.of(LatestCacheTest.class, 3);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void whatIsFoundIsTheNewestVersion(long seed) {
    var random = new Random(seed);
    var newest = new HashMap<Bytes, LatestCache.Entry>();
    int found = 0;
    for (int main = 1; main < 50_000; main++) {
      var change =
          entry("k" + random.nextInt(400), main, random.nextInt(main % 50 == 0 ? 7_000 : 600));
      var key = change.kv().key();
      switch (random.nextInt(8)) {
        case 0 -> {
          cache.remove(key, main);
          newest.remove(key);
        }
        case 1, 2, 3 -> {
          update(change);
          newest.put(key, change);
        }
        default -> {
          var hit = cache.find(key, Long.MAX_VALUE, true);
          assertThat(cache.stats().bytes()).isLessThanOrEqualTo(100_000);
          var head = cache.head(key);
          if (hit.isPresent()) {
            found++;
            assertThat(hit.get()).isEqualTo(newest.get(key));
            assertThat(head).contains(hit.get().head());
          }
        }
      }
    }
    assertThat(found).isGreaterThan(5_000);
  }

  /** Every byte of a value is the low byte of its revision, which would reveal a torn copy. */
  @Test
  void readersSeeWholeVersionsWhileTheApplyThreadOverwritesThem() {
    var writing = new AtomicBoolean(true);
    var found = new AtomicInteger();
    var readers =
        Arrays.asList(
            CompletableFuture.runAsync(() -> readWhile(writing, found, 1)),
            CompletableFuture.runAsync(() -> readWhile(writing, found, 2)));
    var random = new Random(3);
    for (int main = 1; main < 300_000 || (found.get() < 1_000 && allRun(readers)); main++) {
      var key = bytes("k" + random.nextInt(600));
      byte[] value = new byte[random.nextInt(200)];
      Arrays.fill(value, (byte) main);

      cache.put(key, new VersionHead(main, 0, main, 1, 0, 0, 0), Bytes.wrap(value));
    }
    writing.set(false);
    readers.forEach(CompletableFuture::join);

    assertThat(found.get()).isGreaterThanOrEqualTo(1_000);
  }

  private static boolean allRun(List<CompletableFuture<Void>> readers) {
    return readers.stream().noneMatch(CompletableFuture::isDone);
  }

  private void readWhile(AtomicBoolean writing, AtomicInteger found, long seed) {
    var random = new Random(seed);
    while (writing.get()) {
      var key = bytes("k" + random.nextInt(600));
      var entry = cache.find(key, Long.MAX_VALUE, true);
      if (entry.isPresent()) {
        var kv = entry.get().kv();
        assertThat(kv.key()).isEqualTo(key);
        byte[] expected = new byte[kv.value().length()];
        Arrays.fill(expected, (byte) kv.modRevision());
        assertThat(kv.value().toArray()).isEqualTo(expected);
        found.incrementAndGet();
      }
    }
  }
}
