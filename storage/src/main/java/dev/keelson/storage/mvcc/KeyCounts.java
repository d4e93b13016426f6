package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Counts the keys of a range without visiting all of them (ADR 30). A count remembers how many keys
 * it found in each span of a few hundred. A later count at any revision corrects those numbers by
 * the {@link CreationLog}, and visits only the keys that no span covers. Thread-safe.
 */
final class KeyCounts {
  /** Spans grow with the store, so that it has no more than about this many. */
  private static final int SPANS_PER_STORE = 1_024;

  /** Counts of many different ranges leave small spans. Above this number, all are dropped. */
  private static final int MAX_SPANS = 4 * SPANS_PER_STORE;

  /** A span that has grown by this factor is counted again, which splits it. */
  private static final int MAX_GROWTH = 4;

  private final CreationLog log;
  private final int minSpanKeys;

  /** In key order, without overlaps. Replaced under the lock of this object. */
  private volatile List<Span> spans = List.of();

  /** The keys {@code [from, to)} at a revision. An empty {@code to} is no bound. */
  private record Span(Bytes from, Bytes to, long keys, long revision) {
    boolean endsAfter(Bytes key) {
      return to.isEmpty() || to.compareTo(key) > 0;
    }

    boolean startsBefore(Bytes end) {
      return end.isEmpty() || from.compareTo(end) < 0;
    }

    boolean endsWithin(Bytes end) {
      return end.isEmpty() || !endsAfter(end);
    }

    boolean isConvertible(long target, long logSince) {
      return revision == target || Math.min(revision, target) >= logSince;
    }

    boolean isWithin(ScanBounds bounds) {
      return from.compareTo(bounds.from()) >= 0 && endsWithin(bounds.to());
    }
  }

  KeyCounts(CreationLog log, int minSpanKeys) {
    this.log = log;
    this.minSpanKeys = minSpanKeys;
  }

  /**
   * The number of keys in a range that is not empty.
   *
   * @param revision of a published batch
   * @param storeKeys about how many keys the store has
   * @param keys iterates at that revision
   */
  long count(KeyRange range, long revision, long storeKeys, Function<KeyRange, VisibleKeys> keys) {
    var bounds = ScanBounds.latest(range);
    var count = new Count(revision, Math.max(minSpanKeys, storeKeys / SPANS_PER_STORE), keys);
    var known = new ArrayList<>(overlapping(spans, bounds));
    // The keys of a span that a bound cuts are visited, so its own count does not matter.
    int first = known.isEmpty() || known.getFirst().isWithin(bounds) ? 0 : 1;
    int end =
        known.size() > first && !known.getLast().isWithin(bounds) ? known.size() - 1 : known.size();
    var inner = known.subList(first, end);
    boolean hasInner = !inner.isEmpty();
    var corrected = corrected(List.copyOf(inner), revision);
    inner.clear();
    inner.addAll(corrected);
    count.add(bounds, known);
    if (!count.found.isEmpty() && (hasInner || count.total >= count.spanKeys)) {
      remember(joined(count.found, count.spanKeys));
    }
    return count.total;
  }

  CreationLog creations() {
    return log;
  }

  int spanCount() {
    return spans.size();
  }

  /** Joins neighbours that deletions have made small. All are at one revision. */
  private static List<Span> joined(List<Span> found, long spanKeys) {
    var result = new ArrayList<Span>(found.size());
    for (var span : found) {
      var last = result.isEmpty() ? null : result.getLast();
      if (last != null && last.to.equals(span.from) && last.keys + span.keys <= spanKeys) {
        result.removeLast();
        result.add(new Span(last.from, span.to, last.keys + span.keys, span.revision));
      } else {
        result.add(span);
      }
    }
    return result;
  }

  private static List<Span> overlapping(List<Span> all, ScanBounds bounds) {
    int first = firstEndingAfter(all, bounds.from());
    int end = bounds.to().isEmpty() ? all.size() : firstEndingAfter(all, bounds.to());
    boolean isCut = end < all.size() && all.get(end).startsBefore(bounds.to());
    return all.subList(first, isCut ? end + 1 : end);
  }

  private static int firstEndingAfter(List<Span> all, Bytes key) {
    int low = 0;
    for (int high = all.size(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (all.get(middle).endsAfter(key)) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /** The spans at this revision, without those for which the log does not reach back far enough. */
  private List<Span> corrected(List<Span> all, long revision) {
    long since = log.since();
    var known = all.stream().filter(span -> span.isConvertible(revision, since)).toList();
    long oldest = revision;
    long newest = revision;
    for (var span : known) {
      oldest = Math.min(oldest, span.revision);
      newest = Math.max(newest, span.revision);
    }
    if (oldest == newest) {
      return known;
    }
    var deltas = new long[known.size()];
    var changes = log.after(oldest);
    changes.forEach(
        oldest,
        newest,
        (at, key, delta) -> {
          int i = firstEndingAfter(known, key);
          if (i < deltas.length && known.get(i).from.compareTo(key) <= 0) {
            deltas[i] += (at <= revision ? delta : 0) - (at <= known.get(i).revision ? delta : 0);
          }
        });
    var result = new ArrayList<Span>(deltas.length);
    for (int i = 0; i < deltas.length; i++) {
      var span = known.get(i);
      if (span.isConvertible(revision, changes.since())) {
        result.add(new Span(span.from, span.to, span.keys + deltas[i], revision));
      }
    }
    return result;
  }

  /** Adds spans, in key order, in place of those that they overlap. */
  private synchronized void remember(List<Span> found) {
    var old = spans;
    var merged = new ArrayList<Span>(old.size() + found.size());
    int next = 0;
    for (var span : found) {
      for (; next < old.size() && old.get(next).startsBefore(span.to); next++) {
        if (!old.get(next).endsAfter(span.from)) {
          merged.add(old.get(next));
        }
      }
      merged.add(span);
    }
    merged.addAll(old.subList(next, old.size()));
    spans = merged.size() <= MAX_SPANS ? merged : List.of();
  }

  /** One count, from the first key of its range to the last. */
  private static final class Count {
    final long revision;
    final long spanKeys;
    final Function<KeyRange, VisibleKeys> keys;
    final List<Span> found = new ArrayList<>();
    long total;

    Count(long revision, long spanKeys, Function<KeyRange, VisibleKeys> keys) {
      this.revision = revision;
      this.spanKeys = spanKeys;
      this.keys = keys;
    }

    void add(ScanBounds bounds, List<Span> known) {
      var position = bounds.from();
      for (var span : known) {
        boolean isWhole = span.isWithin(bounds);
        if (isWhole && span.keys > MAX_GROWTH * spanKeys) {
          continue;
        }
        if (position.compareTo(span.from) < 0) {
          divide(position, span.from);
          position = span.from;
        }
        boolean endsWithin = span.endsWithin(bounds.to());
        if (isWhole) {
          total += span.keys;
          found.add(span);
        } else {
          visitPart(position, endsWithin ? span.to : bounds.to());
        }
        if (!endsWithin || span.to.equals(bounds.to())) {
          return;
        }
        position = span.to;
      }
      divide(position, bounds.to());
    }

    /** Visits a part of a span, and replaces the span only if it has grown too much. */
    private void visitPart(Bytes from, Bytes to) {
      int before = found.size();
      divide(from, to);
      if (found.size() - before <= MAX_GROWTH) {
        found.subList(before, found.size()).clear();
      }
    }

    /** Visits keys that no span covers, and makes spans of them. */
    private void divide(Bytes from, Bytes to) {
      var start = from;
      long count = 0;
      try (var visible = keys.apply(ScanBounds.between(from, to))) {
        for (; visible.next(); count++) {
          var key = count < spanKeys ? Bytes.EMPTY : visible.key();
          if (!key.isEmpty() && key.length() < CreationLog.KEY_BYTES) {
            addSpan(start, key, count);
            start = key;
            count = 0;
          }
        }
      }
      addSpan(start, to, count);
    }

    private void addSpan(Bytes from, Bytes to, long count) {
      total += count;
      if (Math.max(from.length(), to.length()) < CreationLog.KEY_BYTES) {
        // A bound of a request would keep the whole request in memory.
        found.add(new Span(Bytes.wrap(from.toArray()), Bytes.wrap(to.toArray()), count, revision));
      }
    }
  }
}
