package dev.keelson.server.state.watch;

import dev.keelson.storage.mvcc.Revision;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The events found for one lagging watcher's next answer, by one scan or several. */
final class Lag {
  /** The heap that an event takes in addition to its encoding. */
  static final int EVENT_OVERHEAD_BYTES = 384;

  private static final long NOT_COMPACTED = -1;

  final Watcher watcher;
  final List<WatchEvent> events = new ArrayList<>();

  /** The watcher's next revision after these events, where the next scan begins. */
  long reached;

  /** The number of scans so far. */
  int scans;

  /**
   * The compacted revision if the watcher needs an earlier one (W24); otherwise {@link
   * #NOT_COMPACTED}.
   */
  long compactRevision = NOT_COMPACTED;

  /** The compacted revision in the view of the latest scan. */
  long scannedCompactRevision;

  private final long maxBytes;
  private int revisions;
  private long bytes;
  private long lastRevision;
  private boolean full;

  /** The index of the first event of the last revision, and the heap that its events take. */
  private int revisionStart;

  private long revisionBytes;

  /** Takes the place of the events if their first revision is too large for memory. */
  private @Nullable Large large;

  /** Where the matching changes of a large revision are. */
  private static final class Large {
    final Revision first;
    final long compactRevision;
    long lastSub;
    long count;

    Large(Revision first, long compactRevision) {
      this.first = first;
      this.compactRevision = compactRevision;
    }
  }

  /**
   * @param maxBytes from which no further revision is added
   */
  Lag(Watcher watcher, long maxBytes) {
    this.maxBytes = Math.max(1, maxBytes);
    this.watcher = watcher;
    this.reached = watcher.next;
  }

  long bytes() {
    return bytes;
  }

  boolean isFull() {
    return full;
  }

  boolean isCompacted() {
    return compactRevision != NOT_COMPACTED;
  }

  /** The number of events found. */
  long count() {
    return large == null ? events.size() : large.count;
  }

  /** The events found, of which there must be at least one. */
  Delivery delivery(WatchHistory history) {
    if (large == null) {
      return Delivery.Events.of(watcher, reached - 1, events);
    }
    var stored =
        new RevisionEvents(history, watcher, large.first, large.lastSub, large.compactRevision);
    return new Delivery.LargeRevision(watcher.id, large.first.main(), watcher.options, stored);
  }

  /**
   * Adds an event if it matches the watcher; returns the bytes that it keeps.
   *
   * @param noMemory whether the scan holds too much of this revision already
   */
  long offer(WatchEvent event, WatchLimits limits, boolean noMemory) {
    long revision = event.revision();
    if (!event.isWantedBy(watcher.options)) {
      return 0;
    }
    if (large != null && revision == large.first.main()) {
      large.lastSub = event.change().revision().sub();
      large.count++;
    }
    if (full || revision < reached) {
      return 0;
    }
    if (revision != lastRevision) {
      if (isEnough(limits)) {
        full = true; // W14: a batch ends between two revisions
        reached = revision;
        return 0;
      }
      revisions++;
      lastRevision = revision;
      revisionStart = events.size();
      revisionBytes = 0;
    }
    if (noMemory || revisionBytes > limits.maxRevisionBytes()) {
      overflow(event.change().revision());
      return 0;
    }
    int size = event.size(watcher.options.previous());
    bytes += size;
    revisionBytes += EVENT_OVERHEAD_BYTES + size;
    events.add(event);
    return size;
  }

  private boolean isEnough(WatchLimits limits) {
    return revisions >= limits.maxScanRevisions()
        || bytes >= Math.min(maxBytes, limits.maxAnswerBytes())
        || (long) events.size() * EVENT_OVERHEAD_BYTES > limits.maxRevisionBytes();
  }

  /** A large revision is a delivery of its own: earlier events are sent first. */
  private void overflow(Revision at) {
    full = true;
    reached = at.main();
    if (revisionStart == 0) {
      var first = events.isEmpty() ? at : events.getFirst().change().revision();
      large = new Large(first, scannedCompactRevision);
      large.lastSub = at.sub();
      large.count = events.size() + 1L;
      reached++;
    }
    drop(at.main());
  }

  private void drop(long revision) {
    while (!events.isEmpty() && events.getLast().revision() == revision) {
      bytes -= events.removeLast().size(watcher.options.previous());
    }
  }

  /**
   * Drops the latest revisions until the delivery is at most this large, but keeps the first. They
   * are read again later.
   */
  void trim(long deliveryBytes) {
    while (!events.isEmpty()
        && Delivery.OVERHEAD_BYTES + bytes > deliveryBytes
        && events.getLast().revision() != events.getFirst().revision()) {
      reached = events.getLast().revision();
      drop(reached);
      full = true;
      compactRevision = NOT_COMPACTED;
    }
  }

  /** The scan has reached this revision: everything before it was offered. */
  void scannedBefore(long revision) {
    if (!full && !isCompacted()) {
      reached = Math.max(reached, revision);
    }
  }
}
