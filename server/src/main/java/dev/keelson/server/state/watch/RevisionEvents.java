package dev.keelson.server.state.watch;

import com.google.protobuf.ByteString;
import dev.keelson.storage.mvcc.Change;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The events of one revision for one watcher, read from the store in pages. Each page opens its own
 * view, so a client that stops reading holds nothing. Thread-safe.
 */
public final class RevisionEvents {
  /** Limits the time for one page if few of the changes match. */
  private static final int MAX_PAGE_CHANGES = 20_000;

  private final WatchHistory history;
  private final KeyRange range;
  private final WatchSpec.Options options;
  private final Revision first;
  private final long lastSub;
  private final boolean withPrevious;

  /** A compaction has removed changes or previous values that were not read yet. */
  public static final class CompactedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final long compactRevision;

    CompactedException(long revision, long compactRevision) {
      super(
          "failed to read the events of revision %d: the store was compacted at revision %d"
              .formatted(revision, compactRevision));
      this.compactRevision = compactRevision;
    }

    public long compactRevision() {
      return compactRevision;
    }
  }

  /**
   * @param first the first change that matches
   * @param lastSub the last change that matches
   * @param compactRevision when the changes were found; decides whether previous values exist (W10)
   */
  RevisionEvents(
      WatchHistory history, Watcher watcher, Revision first, long lastSub, long compactRevision) {
    this.history = history;
    this.range = watcher.range();
    this.options = watcher.options;
    this.first = first;
    this.lastSub = lastSub;
    this.withPrevious = options.previous() && compactRevision < first.main();
  }

  /**
   * Starts at the first event. All cursors return the same events, of which there is at least one.
   */
  public Cursor cursor() {
    return new Cursor();
  }

  /** A position in the events. Not thread-safe. */
  public final class Cursor {
    private long nextSub = first.sub();

    private Cursor() {}

    /** Whether events are left. */
    public boolean hasNext() {
      return nextSub <= lastSub;
    }

    /**
     * Reads the next events, encoded as fields of a WatchResponse. Blocks on the store. A page may
     * be empty although events are left.
     *
     * @param maxBytes the page ends with the event that reaches this size
     * @throws CompactedException if the rest of the events is no longer stored
     */
    public List<ByteString> next(long maxBytes) {
      return nextEvents(maxBytes).stream().map(event -> event.wire(withPrevious)).toList();
    }

    List<WatchEvent> nextEvents(long maxBytes) {
      long main = first.main();
      try (var view = history.open()) {
        if (view.compactRevision() > (withPrevious ? main - 1 : main)) {
          throw new CompactedException(main, view.compactRevision());
        }
        try (var changes = view.changes(new Revision(main, nextSub), main)) {
          var events = new ArrayList<WatchEvent>();
          long bytes = 0;
          for (int read = 0; hasNext() && read < MAX_PAGE_CHANGES && bytes < maxBytes; read++) {
            var change = changes.next().orElseThrow();
            nextSub = change.revision().sub() + 1;
            var event = matching(change, view);
            if (event.isPresent()) {
              bytes += event.get().wire(withPrevious).size();
              events.add(event.get());
            }
          }
          return events;
        }
      }
    }

    private Optional<WatchEvent> matching(Change change, WatchHistory.View view) {

      return Optional.of(new WatchEvent(change, view))
          .filter(event -> range.contains(change.key()) && event.isWantedBy(options));
    }
  }
}
