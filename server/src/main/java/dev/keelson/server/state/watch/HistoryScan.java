package dev.keelson.server.state.watch;

import dev.keelson.storage.mvcc.AppliedChange;
import dev.keelson.storage.mvcc.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Reads a range of history once for all watchers that lag in it. */
final class HistoryScan {
  private static final AppliedChange.Previous UNREAD = new AppliedChange.Previous.Unread();

  /** Up to this many watchers are checked one by one rather than through an index. */
  private static final int FEW = 4;

  /** All watchers of a scan together hold this many times a watcher's share of one revision. */
  private static final int REVISION_SHARES = 8;

  private static final int REFERENCE_BYTES = 8;

  private final WatchLimits limits;
  private final List<Lag> lags;
  private final WatcherIndex index;
  private long revision;
  private long scanned;
  private long bytes;

  /** The heap that the current revision takes, and the part of it for the current event. */
  private long revisionBytes;

  private long eventBytes;

  private HistoryScan(WatchLimits limits, List<Lag> lags, RandomGenerator random) {
    this.limits = limits;
    this.lags = lags;
    this.index = new WatcherIndex(random);
  }

  /**
   * Scans on for these watchers and adds to each the events that match.
   *
   * @param to the last revision to scan; the store may be further
   * @param maxChanges after which the scan stops even within a revision
   */
  static void run(
      WatchHistory history,
      List<Lag> lags,
      long to,
      long maxChanges,
      WatchLimits limits,
      RandomGenerator random) {
    try (var view = history.open()) {
      var readable = new ArrayList<Lag>();
      for (var lag : lags) {
        lag.scans++;
        lag.scannedCompactRevision = view.compactRevision();
        if (lag.reached < view.compactRevision()) {
          lag.compactRevision = view.compactRevision();
        } else {
          readable.add(lag);
        }
      }
      if (!readable.isEmpty()) {
        new HistoryScan(limits, readable, random)
            .read(view, Math.min(to, view.revision()), maxChanges);
      }
    }
  }

  private void read(WatchHistory.View view, long to, long maxChanges) {
    long from = Long.MAX_VALUE;
    for (var lag : lags) {
      from = Math.min(from, lag.reached);
      lag.watcher.lag = lag;
      if (lags.size() > FEW) {
        index.add(lag.watcher);
      }
    }

    try (var changes = view.changes(from, to)) {
      while (changes.advance()) {
        long main = changes.main();
        if (scanned >= maxChanges || (main != revision && isEnough())) {
          for (var lag : lags) {
            lag.abandon(main);
            lag.scannedBefore(main);
          }
          return;
        }
        revisionBytes = main == revision ? revisionBytes + eventBytes : 0;
        eventBytes = 0;
        revision = main;
        scanned++;
        offer(changes.change(), view);
      }
    }
    lags.forEach(lag -> lag.scannedBefore(to + 1));
  }

  private boolean isEnough() {
    return scanned >= limits.maxScanChanges()
        || bytes >= limits.maxScanBytes()
        || (lags.size() == 1 && lags.getFirst().isFull());
  }

  private void offer(Change change, WatchEvent.PreviousValues previous) {
    var event = new WatchEvent(new AppliedChange(change, UNREAD), previous);
    if (lags.size() > FEW) {
      index.forEach(change.key(), watcher -> offer(event, watcher));
    } else {
      for (var lag : lags) {
        if (lag.watcher.range.contains(change.key())) {
          offer(event, lag.watcher);
        }
      }
    }
  }

  private void offer(WatchEvent event, Watcher watcher) {
    var lag = watcher.lag;
    if (lag == null) {
      return;
    }
    long kept =
        lag.offer(event, limits, revisionBytes / REVISION_SHARES > limits.maxRevisionBytes());
    if (kept > 0) {
      bytes += kept;
      revisionBytes += REFERENCE_BYTES;
      eventBytes = Math.max(eventBytes, Lag.EVENT_OVERHEAD_BYTES + kept); // watchers share it
    }
  }
}
