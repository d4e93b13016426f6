package dev.keelson.server.state.watch;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The watchers of one client's stream. The public methods may be called on any thread; the hub runs
 * the requests in order and answers through the outlet.
 */
public final class WatchStream {
  /** Marks waiting bytes that the hub has subtracted already, whether or not they are sent. */
  private static final long GONE = Long.MIN_VALUE;

  private final WatchHub hub;
  private final AtomicInteger waitingDeliveries = new AtomicInteger();
  private final AtomicLong waitingBytes = new AtomicLong();
  private final AtomicBoolean ended = new AtomicBoolean();
  private volatile boolean hasBlocked;
  private volatile boolean progressed;
  private final AtomicLong watcherBytes = new AtomicLong();

  // What follows is confined to the hub's thread.
  final WatchOutlet outlet;
  final Map<Long, Watcher> watchers = new HashMap<>();

  /** Watchers that wait until this stream has room. */
  final List<Watcher> blocked = new ArrayList<>();

  /** The smallest delivery for which one of the blocked watchers waits. */
  long neededBytes;

  int checksWithoutProgress;

  /** Deliveries of the hub's present turn, and the number of requests handled in it. */
  List<Delivery> turn = new ArrayList<>();

  /** The events of the present turn whose previous values are being read. */
  private List<WatchEvent> loading = List.of();

  /** Earlier turns, of which the first waits for such values. */
  private final Queue<Turn> delayed = new ArrayDeque<>(0);

  private record Turn(List<Delivery> deliveries, int handled, List<WatchEvent> loading) {
    boolean isReady() {
      while (!loading.isEmpty() && loading.getLast().isLoaded()) {
        loading.removeLast();
      }
      return loading.isEmpty();
    }
  }

  int handled;
  boolean touched;
  boolean registered;
  boolean closed;
  int behind;
  long highestStart;
  private long nextId;

  /**
   * Watchers with progress notifications; the next one is due at {@link #progressDueNanos} (W27).
   */
  int progressWatchers;

  final long progressPeriodNanos;
  long progressDueNanos;
  boolean progressScheduled;

  WatchStream(WatchHub hub, WatchOutlet outlet, long nowNanos, long progressPeriodNanos) {
    this.hub = hub;
    this.outlet = outlet;
    this.progressPeriodNanos = progressPeriodNanos;
    this.progressDueNanos = nowNanos + progressPeriodNanos;
  }

  public void create(WatchSpec spec) {
    hub.ask(this, state -> state.create(this, spec));
  }

  /** Answers a request for a watcher that the client may not have (W6). */
  public void refuse(String reason) {
    hub.ask(this, state -> state.refuse(this, reason));
  }

  /** Cancels a watcher; an unknown id is ignored (W17). */
  public void cancel(long watchId) {
    hub.ask(this, state -> state.cancel(this, watchId));
  }

  /** Requests the progress of the whole stream (W28). */
  public void requestProgress() {
    hub.ask(this, state -> state.progress(this));
  }

  /** Cancels the watchers that the outlet now refuses, without waiting for their next events. */
  public void checkPermissions() {
    hub.post(state -> watchers.values().forEach(state::checkPermission));
  }

  /** Counts a request that asks for nothing as handled. */
  public void pass() {
    hub.ask(this, unused -> {});
  }

  /** Ends all watchers. Deliveries under way may still arrive. */
  public void close() {
    close(() -> {});
  }

  /**
   * The same, and runs the action once the hub has dropped the watchers and the queued requests.
   */
  public void close(Runnable then) {
    if (!ended.getAndSet(true)) {
      hub.close(this, then);
    } else {
      hub.afterQueuedRequests(then);
    }
  }

  /** The memory of this stream's watchers, and of its deliveries that are not {@link #taken}. */
  public long heldBytes() {
    return watcherBytes.get() + waitingBytes();
  }

  /** The client is still reading, although no delivery is complete yet. */
  public void progressed() {
    progressed = true;
  }

  /** The outlet has sent this many deliveries and bytes. */
  public void taken(int deliveries, long bytes) {
    progressed();
    waitingDeliveries.addAndGet(-deliveries);
    if (waitingBytes.getAndUpdate(waiting -> waiting == GONE ? GONE : waiting - bytes) != GONE) {
      hub.taken(bytes, hasBlocked);
    }
  }

  void add(Delivery delivery) {
    long bytes = delivery.bytes();
    waitingDeliveries.incrementAndGet();
    waitingBytes.addAndGet(bytes);
    hub.waiting(bytes);
    turn.add(delivery);
  }

  void awaitLoad(WatchEvent event) {
    if (loading.isEmpty()) {
      loading = new ArrayList<>();
    }
    loading.add(event);
  }

  boolean awaits(WatchEvent event) {
    return delayed.stream().anyMatch(one -> one.loading.contains(event));
  }

  /** Ends the present turn; see {@link #deliverReady}. */
  boolean endTurn() {
    var ended = new Turn(turn, handled, loading);
    turn = new ArrayList<>();
    handled = 0;
    touched = false;
    loading = List.of();
    if (delayed.isEmpty() && ended.isReady()) {
      outlet.deliver(ended.deliveries, ended.handled);
      return true;
    }
    delayed.add(ended);
    return deliverReady();
  }

  /** Passes turns to the outlet, in order. False if one still waits for the disk. */
  boolean deliverReady() {
    if (closed) {
      delayed.clear();
    }
    while (!delayed.isEmpty() && delayed.element().isReady()) {
      var next = delayed.remove();
      outlet.deliver(next.deliveries, next.handled);
    }
    return delayed.isEmpty();
  }

  /**
   * Subtracts all waiting bytes, as the client is gone. Deliveries that are being sent right now
   * are subtracted once.
   */
  void releaseWaiting() {
    long left = waitingBytes.getAndSet(GONE);
    if (left != GONE) {
      hub.waiting(-left);
    }
  }

  void addWatcherBytes(long bytes) {
    watcherBytes.addAndGet(bytes);
  }

  long waitingBytes() {
    return Math.max(0, waitingBytes.get());
  }

  /** Returns how many checks in a row have found deliveries waiting and no progress. */
  int countCheckWithoutProgress() {
    if (progressed || waitingBytes() == 0 || !delayed.isEmpty()) {
      progressed = false;
      checksWithoutProgress = 0;
    } else if (checksWithoutProgress < Integer.MAX_VALUE) {
      checksWithoutProgress++;
    }
    return checksWithoutProgress;
  }

  /** Whether a delivery of this size fits beside those that wait. */
  boolean hasRoom(long bytes, WatchLimits limits) {
    if (isHalfEmpty(limits)) {
      return true; // whatever its size: a watcher that was resumed must not be refused again
    }
    return waitingDeliveries.get() < Math.max(limits.maxStreamDeliveries(), 2 * watchers.size())
        && waitingBytes.get() + bytes <= limits.maxStreamBytes();
  }

  /** Whether the stream is at most half full, so that its blocked watchers may resume. */
  boolean isHalfEmpty(WatchLimits limits) {
    return waitingDeliveries.get() <= limits.maxStreamDeliveries() / 2
        && waitingBytes.get() <= limits.maxStreamBytes() / 2;
  }

  void setBlocked(boolean value) {
    hasBlocked = value;
  }

  /** The next free id, from 0 on; none is given twice (W2). */
  long chooseId() {
    while (watchers.containsKey(nextId)) {
      nextId++;
    }
    return nextId++;
  }
}
