package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;

/**
 * How many keys were left after a page. Each answer counts all keys of its range, and who reads a
 * large range in pages would have the rest counted again for each of them. They cannot change, as
 * all pages are read at one revision. Thread-safe.
 */
final class PageCounts {
  private static final int MOST = 256;

  /** Longer keys are not worth the memory. */
  private static final int MOST_KEY_BYTES = 4 << 10;

  private record Rest(ScanBounds bounds, long revision) {
    boolean endsWith(ScanBounds other, long otherRevision) {
      return revision == otherRevision
          && bounds.to().equals(other.to())
          && bounds.from().compareTo(other.from()) <= 0;
    }
  }

  private final Map<Rest, Long> counts = new LinkedHashMap<>();

  /** Whether the query reads keys from the first of its range on, as many as its limit says. */
  static boolean isPage(RangeQuery query) {
    return query.limit() > 0
        && query.isPlain()
        && query.projection() != RangeQuery.Projection.COUNT_ONLY;
  }

  /**
   * The keys of a range at a revision, if it is what a page has left, or the end of that. An API
   * server asks its members by turns, so that each of them misses some pages.
   *
   * @param counter counts the keys of those pages
   */
  OptionalLong find(KeyRange range, long revision, ToLongFunction<KeyRange> counter) {
    var asked = ScanBounds.latest(range);
    var nearest = nearest(asked, revision);
    if (nearest.isEmpty()) {
      return OptionalLong.empty();
    }
    var missed = new KeyRange.HalfOpen(nearest.get().getKey(), asked.from());
    long gone = ScanBounds.isEmpty(missed) ? 0 : counter.applyAsLong(missed);
    return OptionalLong.of(nearest.get().getValue() - gone);
  }

  /** The first key and the count of the smallest known rest that has all these keys. */
  private synchronized Optional<Map.Entry<Bytes, Long>> nearest(ScanBounds asked, long revision) {
    return counts.entrySet().stream()
        .filter(known -> known.getKey().endsWith(asked, revision))
        .map(known -> Map.entry(known.getKey().bounds().from(), known.getValue()))
        .max(Map.Entry.comparingByKey());
  }

  /** A page of this range was read at this revision, and so many keys follow its last one. */
  void pageRead(KeyRange range, long revision, Bytes lastKey, long left) {
    var end = ScanBounds.latest(range).to();
    if (lastKey.length() + end.length() <= MOST_KEY_BYTES) {
      var rest = new ScanBounds(ScanBounds.after(lastKey), Bytes.wrap(end.toArray()));
      remember(new Rest(rest, revision), left);
    }
  }

  private synchronized void remember(Rest rest, long count) {
    if (counts.size() == MOST && !counts.containsKey(rest)) {
      counts.remove(counts.keySet().iterator().next());
    }
    counts.put(rest, count);
  }
}
