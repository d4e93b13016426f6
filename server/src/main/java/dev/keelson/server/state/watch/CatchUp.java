package dev.keelson.server.state.watch;

import dev.keelson.server.state.watch.Watcher.State;
import java.util.ArrayList;
import java.util.List;

/**
 * Brings lagging watchers up to date, from {@link RecentChanges} or from the store. One scan of the
 * store runs at a time, and serves all watchers that it reaches. Every other scan begins with the
 * watcher that is furthest behind, so together they read the history about twice. The others begin
 * in turn with the one nearest to the present and with the one that has waited longest. What
 * several scans find for one watcher is sent as one answer, within bounds, as history may hold few
 * events for it among many for others. Confined to the hub's thread.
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
  private final RecentChanges recent;

  /** Watchers that were queued since the last turn. */
  private List<Watcher> arrived = new ArrayList<>();

  /** Watchers that wait for a scan of the store. */
  private List<Watcher> ready = new ArrayList<>();

  /** Bytes of events that were found for ready watchers and are not sent yet. */
  private long heldBytes;

  private boolean scanning;
  private int scans;

  /** Runs scans of history without blocking the hub's thread. */
  interface Start {
    /** Scans on another thread, then calls {@link #finished} on the hub's thread. */
    void scan(List<Lag> lags);

    /** Scans the changes in memory, on this thread. */
    void scanNow(List<Lag> lags, RecentChanges recent);
  }

  CatchUp(
      HubState hub, WatchHistory history, RecentChanges recent, WatchLimits limits, Start start) {
    this.recent = recent;
    this.hub = hub;
    this.history = history;
    this.limits = limits;
    this.start = start;
  }

  /** Queues a lagging watcher whose stream has room, as far as the hub knows. */
  void add(Watcher watcher) {
    if (watcher.state == State.LAGGING) {
      arrived.add(watcher);
      recent.keep();
    }
  }

  /** Serves watchers from memory and begins the next scan; returns whether it did either. */
  boolean scanNext() {
    boolean worked = !arrived.isEmpty();
    if (worked) {
      serveFromMemory();
    }
    if (!scanning) {
      ready.removeIf(this::isGone);
    }
    if (scanning || ready.isEmpty()) {
      return worked;
    }
    scanning = true;
    start.scan(takeFrom(nextStart()));
    return true;
  }

  private void serveFromMemory() {
    var watchers = arrived;
    arrived = new ArrayList<>();
    watchers.removeIf(this::isGone);
    var lags = new ArrayList<Lag>();
    for (var watcher : watchers) {
      if (hub.isInMemory(watcher)) {
        lags.add(resume(watcher));
      } else {
        ready.add(watcher);
      }
    }
    if (!lags.isEmpty()) {
      start.scanNow(lags, recent);
      settle(lags);
    }
  }

  private long nextStart() {
    var positions = ready.stream().mapToLong(Watcher::position);
    scans = (scans + 1) % 4;
    long position =
        switch (scans) {
          case 1 -> positions.max().orElseThrow();
          case 3 -> {
            ready.add(ready.removeFirst()); // behind those that its scan takes but does not reach
            yield ready.getLast().position();
          }
          default -> positions.min().orElseThrow();
        };
    // A scan near the present also takes the watchers just behind.
    long reach = limits.maxScanRevisions();
    return position > history.revision() - reach ? position - reach : position;
  }

  private boolean isGone(Watcher watcher) {
    if (watcher.state == State.LAGGING) {
      return false;
    }
    heldBytes -= watcher.lag == null ? 0 : watcher.lag.bytes();
    return true;
  }

  /** Takes the watchers whose next revision one scan is likely to reach. */
  private List<Lag> takeFrom(long from) {
    long to = from + limits.maxScanRevisions() + limits.maxScanChanges();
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
    settle(lags);
  }

  /** Sends the responses that are complete, and queues the watchers that are still behind. */
  private void settle(List<Lag> lags) {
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
        postpone(lag);
      } else if (send(lag)) {
        postpone(new Lag(watcher, hub.batchBytes(watcher)));
      }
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
    arrived.add(watcher);
    recent.keep();
  }
}
