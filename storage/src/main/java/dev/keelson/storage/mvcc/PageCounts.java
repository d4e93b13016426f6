package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * How many keys were left after a page. Each answer counts all keys of its range, and who reads a
 * large range in pages would have the rest counted again for each of them. They cannot change, as
 * all pages are read at one revision. Thread-safe.
 */
final class PageCounts {
  private static final int MOST = 256;

  /** Longer keys are not worth the memory. */
  private static final int MOST_KEY_BYTES = 4 << 10;

  private record Rest(KeyRange range, long revision) {}

  private final Map<Rest, Long> counts = new LinkedHashMap<>();

  /** Whether the query reads keys from the first of its range on, as many as its limit says. */
  static boolean isPage(RangeQuery query) {
    return query.limit() > 0
        && query.isPlain()
        && query.projection() != RangeQuery.Projection.COUNT_ONLY;
  }

  /** The keys of a range at a revision, if it is what a page has left. */
  synchronized OptionalLong find(KeyRange range, long revision) {
    Long count = counts.get(new Rest(range, revision));
    return count == null ? OptionalLong.empty() : OptionalLong.of(count);
  }

  /** A page of this range was read at this revision, and so many keys follow its last one. */
  void pageRead(KeyRange range, long revision, Bytes lastKey, long left) {
    var next = ScanBounds.after(lastKey);
    var rest =
        switch (range) {
          case KeyRange.HalfOpen(var _, var to) -> new KeyRange.HalfOpen(next, to);
          case KeyRange.From _ -> new KeyRange.From(next);
          case KeyRange.Single _ -> throw new IllegalArgumentException("a page of one key");
        };
    if (next.length() <= MOST_KEY_BYTES) {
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
