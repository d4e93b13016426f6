package dev.keelson.server.state.watch;

import dev.keelson.storage.mvcc.AppliedChange;
import dev.keelson.storage.mvcc.Change;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The latest revisions that the hub has processed, for all watchers that are a little behind. They
 * are kept only while such watchers make progress, because objects that live for seconds are
 * expensive for the garbage collector (ADR 10). Confined to the hub's thread.
 */
final class RecentChanges {
  /** Approximate memory of a change in addition to its keys and values. */
  private static final int CHANGE_OVERHEAD_BYTES = 128;

  private final long maxBytes;
  private final NavigableMap<Long, List<AppliedChange>> revisions = new TreeMap<>();
  private long bytes;

  /** How much more is kept without another call of {@link #keep}. */
  private long wantedBytes;

  /** The latest revision that is missing. */
  private long missing;

  RecentChanges(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  static long bytes(List<AppliedChange> changes) {
    long sum = 0;
    for (var applied : changes) {
      sum += CHANGE_OVERHEAD_BYTES + applied.change().key().length();
      if (applied.change() instanceof Change.Put put) {
        sum += put.kv().value().length();
      }
      if (applied.previous() instanceof AppliedChange.Previous.Known(var kv)) {
        sum += kv.key().length() + kv.value().length();
      }
    }
    return sum;
  }

  /** A watcher is likely to need the next revisions. */
  void keep() {
    wantedBytes = maxBytes;
  }

  /** Adds the revision after the last one that was added or skipped. */
  void add(long revision, List<AppliedChange> changes) {
    long added = wantedBytes > 0 ? footprint(changes) : Long.MAX_VALUE;
    if (added > wantedBytes) {
      wantedBytes = 0;
      skipTo(revision);
      return;
    }
    revisions.put(revision, List.copyOf(changes));
    wantedBytes -= added;
    bytes += added;
    while (bytes > maxBytes) {
      var oldest = revisions.pollFirstEntry();
      bytes -= footprint(oldest.getValue());
      missing = oldest.getKey();
    }
  }

  private static long footprint(List<AppliedChange> changes) {
    return bytes(changes) + (changes.size() + 1L) * CHANGE_OVERHEAD_BYTES;
  }

  /** Drops everything up to this revision, which is the latest. */
  void skipTo(long revision) {
    revisions.clear();
    bytes = 0;
    missing = revision;
  }

  /** Whether it has all processed revisions from this one on. */
  boolean covers(long revision) {
    return revision > missing;
  }

  Collection<List<AppliedChange>> from(long revision) {
    return revisions.tailMap(revision, true).values();
  }
}
