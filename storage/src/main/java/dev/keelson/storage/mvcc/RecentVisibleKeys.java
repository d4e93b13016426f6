package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/**
 * The visible keys at a recent revision. Iterates over the newest keys, and reads the history only
 * for those that have changed since, so older versions and deleted keys cost nothing.
 */
final class RecentVisibleKeys implements VisibleKeys {
  /** Further back, so many keys may have changed that one pass over the history is cheaper. */
  static final int MAX_REVISIONS = 4_096;

  private final CachedValues values;
  private final VisibleKeys newest;
  private final NavigableSet<Bytes> deleted;
  private final HistoryLookup history;

  /** The key on which {@link #newest} stands, until it is taken. */
  private @Nullable Bytes waiting;

  private boolean newestEnded;
  private Bytes key = Bytes.EMPTY;
  private VersionHead head = VersionHead.NONE;

  /** Takes over the set of the range's keys that were deleted after the revision. */
  RecentVisibleKeys(CachedValues values, KeyRange range, NavigableSet<Bytes> deleted) {
    this.values = values;
    this.deleted = deleted;
    this.history = new HistoryLookup(values.engine());
    this.newest = new LatestVisibleKeys(values, range);
  }

  @Override
  public boolean next() {
    boolean mayHaveExisted;
    do {
      if (waiting == null && !newestEnded) {
        newestEnded = !newest.next();
        waiting = newestEnded ? null : newest.key();
      }
      if (waiting != null && (deleted.isEmpty() || waiting.compareTo(deleted.first()) <= 0)) {
        key = waiting;
        waiting = null;
        head = newest.head();
        if (head.main() <= values.revision()) {
          return true;
        }
        mayHaveExisted = deleted.remove(key) || head.createRevision() <= values.revision();
      } else if (deleted.isEmpty()) {
        return false;
      } else {
        key = deleted.removeFirst();
        mayHaveExisted = true;
      }
    } while (!mayHaveExisted || !findInHistory());
    return true;
  }

  private boolean findInHistory() {
    var found = history.at(key, values.revision());
    head = found.orElse(VersionHead.NONE);
    return found.isPresent();
  }

  @Override
  public Bytes key() {
    return key;
  }

  @Override
  public VersionHead head() {
    return head;
  }

  @Override
  public KeyValue load(Bytes earlier, VersionHead earlierHead) {
    return values.load(earlier, earlierHead);
  }

  @Override
  public void close() {
    newest.close();
    history.close();
  }
}
