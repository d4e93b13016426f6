package dev.keelson.server.state.watch;

import java.util.ArrayList;
import java.util.List;

/** The events found for one lagging watcher's next answer, by one scan or several. */
final class Lag {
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

  private final long maxBytes;
  private int revisions;
  private long bytes;
  private long lastRevision;
  private boolean full;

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

  /** Adds an event if it matches the watcher; returns its bytes. */
  long offer(WatchEvent event, WatchLimits limits) {
    long revision = event.revision();
    if (full || revision < reached || !event.isWantedBy(watcher.options)) {
      return 0;
    }
    if (revision != lastRevision) {
      if (revisions >= limits.maxScanRevisions()
          || bytes >= Math.min(maxBytes, limits.maxAnswerBytes())) {
        full = true; // W14: a batch ends between two revisions
        reached = revision;
        return 0;
      }
      revisions++;
      lastRevision = revision;
    }
    int size = event.wire(watcher.options.previous()).length;
    bytes += size;
    events.add(event);
    return size;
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
      while (events.getLast().revision() == reached) {
        bytes -= events.removeLast().wire(watcher.options.previous()).length;
      }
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
