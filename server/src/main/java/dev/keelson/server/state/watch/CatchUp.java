package dev.keelson.server.state.watch;

import dev.keelson.server.state.watch.Watcher.State;
import java.util.ArrayList;
import java.util.List;

/**
 * Brings lagging watchers up to date from history. One scan at a time serves all watchers at nearby
 * revisions. Scans begin in turn with the watcher that has waited longest and with the one nearest
 * to the present, so that neither kind blocks the other. What several scans find for one watcher is
 * sent as one answer, within bounds, as history may hold few events for it among many for others.
 * Confined to the hub's thread.
 */
final class CatchUp {
  /**
   * An answer is sent after this many scans even if it could take more events: a client whose
   * connection breaks now and then must make progress, too.
   */
  private static final int MAX_SCANS_PER_ANSWER = 50;

  private final HubState hub;
  private final WatchHistory history;
  private final WatchLimits limits;
  private final Start start;
  private List<Watcher> ready = new ArrayList<>();

  /** Bytes of events that were found for ready watchers and are not sent yet. */
  private long heldBytes;

  private boolean scanning;
  private boolean nearestFirst = true;

  /** Runs scans of history without blocking the hub's thread. */
  interface Start {
    /** Scans on another thread, then calls {@link #finished} on the hub's thread. */
    void scan(List<Lag> lags);

    /** Scans on this thread, up to a revision. Stops before a revision with many changes. */
    void scanNow(List<Lag> lags, long to);
  }

  CatchUp(HubState hub, WatchHistory history, WatchLimits limits, Start start) {
    this.hub = hub;
    this.history = history;
    this.limits = limits;
    this.start = start;
  }

  /** Queues a lagging watcher whose stream has room, as far as the hub knows. */
  void add(Watcher watcher) {
    if (watcher.state == State.LAGGING) {
      ready.add(watcher);
    }
  }

  /** Begins the next scan unless one is under way; returns whether it did. */
  boolean scanNext() {
    if (scanning || ready.isEmpty()) {
      return false;
    }
    ready.removeIf(this::isGone);
    if (ready.isEmpty()) {
      return false;
    }
    var first = ready.getFirst();
    if (nearestFirst) {
      for (var watcher : ready) {
        first = watcher.position() > first.position() ? watcher : first;
      }
    }
    nearestFirst = !nearestFirst;
    scanning = true;
    start.scan(takeNear(first));
    return true;
  }

  private boolean isGone(Watcher watcher) {
    if (watcher.state == State.LAGGING) {
      return false;
    }
    heldBytes -= watcher.lag == null ? 0 : watcher.lag.bytes();
    return true;
  }

  /** Takes the watchers whose next revision one scan is likely to reach. */
  private List<Lag> takeNear(Watcher first) {
    // A scan near the present also takes watchers behind the first one, any other scan those ahead
    // of it.
    long reach = limits.maxScanRevisions();
    long position = first.position();
    boolean nearPresent = position > history.revision() - reach;
    long from = nearPresent ? position - reach : position;
    long to = position + reach;
    var lags = new ArrayList<Lag>();
    var others = new ArrayList<Watcher>();
    for (var watcher : ready) {
      if (watcher.position() >= from && watcher.position() <= to) {
        lags.add(resume(watcher));
      } else {
        others.add(watcher);
      }
    }
    ready = others;
    return lags;
  }

  private Lag resume(Watcher watcher) {
    watcher.state = State.SCANNING;
    var lag = watcher.lag;
    if (lag == null) {
      return new Lag(watcher, hub.batchBytes(watcher));
    }
    heldBytes -= lag.bytes();
    return lag;
  }

  void finished(List<Lag> lags) {
    scanning = false;
    var level = settle(lags);
    if (!level.isEmpty()) {
      // Few changes were applied during the scan: reading them here closes the gap.
      start.scanNow(level, hub.processed());
      settle(level).forEach(this::postpone);
    }
  }

  /** Sends answers that are complete; returns the watchers that are nearly up to date. */
  private List<Lag> settle(List<Lag> lags) {
    var level = new ArrayList<Lag>();
    for (var lag : lags) {
      var watcher = lag.watcher;
      watcher.lag = null;
      if (watcher.state != State.SCANNING) {
        continue; // cancelled meanwhile
      }
      lag.trim(hub.batchBytes(watcher));
      if (lag.isCompacted()) {
        if (send(lag)) {
          hub.compacted(watcher, lag.compactRevision);
        }
      } else if (lag.reached > hub.processed()) {
        if (send(lag)) {
          hub.goLive(watcher);
        }
      } else if (mayGrow(lag)) {
        addTo(level, lag);
      } else if (send(lag)) {
        var next = new Lag(watcher, hub.batchBytes(watcher));
        if (lag.bytes() > limits.maxScanBytes()) {
          postpone(next); // a scan now would hold its events in addition to these
        } else {
          addTo(level, next);
        }
      }
    }
    return level;
  }

  private void addTo(List<Lag> level, Lag lag) {
    if (hub.processed() - lag.reached < limits.closingRevisions()) {
      level.add(lag);
    } else {
      postpone(lag);
    }
  }

  private boolean mayGrow(Lag lag) {
    return !lag.events.isEmpty()
        && !lag.isFull()
        && lag.scans < MAX_SCANS_PER_ANSWER
        && heldBytes + lag.bytes() <= limits.maxScanBytes();
  }

  /**
   * Sends what was found for a watcher. The header names the last revision that was scanned, and
   * none whose events are still to come: many clients resume after the header of the last answer
   * they got.
   *
   * @return false if the stream has no room: history is read again once it has
   */
  private boolean send(Lag lag) {
    var watcher = lag.watcher;
    if (lag.count() > 0 && !hub.offer(watcher, lag.delivery(history), lag.count())) {
      lag.trim(0); // the first revision is all that must fit next time
      hub.block(watcher, Delivery.OVERHEAD_BYTES + lag.bytes());
      return false;
    }
    watcher.next = lag.reached;
    return true;
  }

  private void postpone(Lag lag) {
    var watcher = lag.watcher;
    watcher.state = State.LAGGING;
    if (!lag.events.isEmpty()) {
      watcher.lag = lag;
      heldBytes += lag.bytes();
    }
    ready.add(watcher);
  }
}
