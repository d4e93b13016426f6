package dev.keelson.server.state.watch;

import dev.keelson.storage.mvcc.AppliedChange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;

/** Reads a range of history once for all watchers that lag in it. */
final class HistoryScan {
  /** Up to this many watchers are checked one by one rather than through an index. */
  private static final int FEW = 4;

  /** All watchers of a scan together hold this many times a watcher's share of one revision. */
  private static final int REVISION_SHARES = 8;

  private static final int REFERENCE_BYTES = 8;

  private final WatchLimits limits;

  /** Ordered by the revision at which they begin. */
  private final List<Lag> lags = new ArrayList<>();

  private final WatcherIndex index;

  /** How many of the watchers the scan has reached, and how many of those take no more. */
  private int reached;

  private int full;
  private long revision;
  private long scanned;
  private long bytes;

  /** The heap that the current revision takes, and the part of it for the current event. */
  private long revisionBytes;

  private long eventBytes;

  private HistoryScan(
      List<Lag> all, long compactRevision, WatchLimits limits, RandomGenerator random) {
    this.limits = limits;
    this.index = new WatcherIndex(random);
    for (var lag : all) {
      lag.scans++;
      lag.scannedCompactRevision = compactRevision;
      if (lag.reached < compactRevision) {
        lag.compactRevision = compactRevision;
      } else {
        lag.watcher.lag = lag;
        lags.add(lag);
      }
    }
    lags.sort(Comparator.comparingLong(lag -> lag.reached));
  }

  /**
   * Reads the next changes from the store, and adds to each watcher the events that match.
   *
   * @param failed is called, before a failure is thrown, for each watcher that needs those changes
   */
  static void ofStore(
      WatchHistory history,
      List<Lag> lags,
      WatchLimits limits,
      RandomGenerator random,
      BiConsumer<Watcher, RuntimeException> failed) {
    HistoryScan scan = null;
    try (var view = history.open()) {
      scan = new HistoryScan(lags, view.compactRevision(), limits, random);
      scan.read(view);
    } catch (RuntimeException e) {
      (scan == null ? lags : scan.begun()).forEach(lag -> failed.accept(lag.watcher, e));
      throw e;
    }
  }

  private void read(WatchHistory.View view) {
    if (lags.isEmpty()) {
      return;
    }
    try (var changes = view.changes(lags.getFirst().reached, view.revision())) {
      while (changes.advance()) {
        if (!moveTo(changes.main())) {
          return;
        }
        offer(new WatchEvent(changes.change(), view));
      }
    }
    endBefore(view.revision() + 1);
  }

  /** The watchers that the scan has reached, or those at its start if it has read nothing. */
  private List<Lag> begun() {
    return reached > 0
        ? lags.subList(0, reached)
        : lags.stream().filter(lag -> lag.reached == lags.getFirst().reached).toList();
  }

  /** The same for watchers whose next changes are in memory. Never reads the store. */
  static void ofMemory(
      RecentChanges recent,
      long compactRevision,
      List<Lag> lags,
      WatchLimits limits,
      RandomGenerator random) {
    var scan = new HistoryScan(lags, compactRevision, limits, random);
    if (scan.lags.isEmpty()) {
      return;
    }
    for (var changes : recent.from(scan.lags.getFirst().reached)) {
      for (var applied : changes) {
        if (!scan.moveTo(applied.change().revision().main())) {
          return;
        }
        boolean isCompacted = scan.revision == compactRevision; // W10
        scan.offer(
            new WatchEvent(
                isCompacted
                    ? new AppliedChange(applied.change(), new AppliedChange.Previous.Absent())
                    : applied));
      }
    }
    scan.endBefore(scan.revision + 1);
  }

  /** Prepares for the next change; false if the scan ends before its revision. */
  private boolean moveTo(long main) {
    if (main != revision && isEnough()) {
      endBefore(main);
      return false;
    }
    for (; reached < lags.size() && lags.get(reached).reached <= main; reached++) {
      if (lags.size() > FEW) {
        index.add(lags.get(reached).watcher);
      }
    }
    revisionBytes = main == revision ? revisionBytes + eventBytes : 0;
    eventBytes = 0;
    revision = main;
    scanned++;
    return true;
  }

  private void endBefore(long main) {
    lags.forEach(lag -> lag.scannedBefore(main));
  }

  private boolean isEnough() {
    return scanned >= limits.maxScanChanges()
        || bytes >= limits.maxScanBytes()
        || (full > 0 && full == reached);
  }

  private void offer(WatchEvent event) {
    var change = event.change();
    if (lags.size() > FEW) {
      index.forEach(change.key(), watcher -> offer(event, watcher));
    } else {
      for (var lag : lags) {
        if (lag.watcher.range().contains(change.key())) {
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
    boolean wasFull = lag.isFull();
    long kept =
        lag.offer(event, limits, revisionBytes / REVISION_SHARES > limits.maxRevisionBytes());
    full += lag.isFull() && !wasFull ? 1 : 0;
    if (kept > 0) {
      bytes += kept;
      revisionBytes += REFERENCE_BYTES;
      eventBytes = Math.max(eventBytes, Lag.EVENT_OVERHEAD_BYTES + kept); // watchers share it
    }
  }
}
