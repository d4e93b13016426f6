package dev.keelson.server.state.watch;

import dev.keelson.server.state.watch.Watcher.State;
import dev.keelson.storage.mvcc.AppliedChange;
import dev.keelson.storage.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/**
 * The state of the hub: all watchers of a member, and the delivery of each change. Confined to the
 * hub's thread.
 */
final class HubState {
  private static final String EMPTY_RANGE = "mvcc: watcher range is empty";
  private static final String DUPLICATE_ID = "mvcc: duplicate watch ID provided on the WatchStream";
  private static final String COMPACTED_START =
      "etcdserver: mvcc: required revision has been compacted";
  private static final String TOO_MANY = "etcdserver: too many requests";

  /** The revision before any change. */
  private static final long EMPTY_STORE = 1;

  /** Deliveries are flushed after this many revisions, even if more wait. */
  private static final int REVISIONS_PER_FLUSH = 64;

  private final WatchHistory history;
  private final WatchLimits limits;
  private final DeliveryMemory memory;
  private final WatcherIndex index;
  private final CatchUp catchUp;
  private final RecentChanges recent;
  private final PreviousLoader loader;

  /** Streams that wait for the {@link #loader}. */
  private final Set<WatchStream> delayed = new LinkedHashSet<>();

  private final ProgressNotifier progressNotifier;
  private final List<WatchStream> touched = new ArrayList<>();
  private final List<Watcher> matching = new ArrayList<>();
  private final List<Watcher> revoked = new ArrayList<>();
  private final List<AwaitedProgress> awaitedProgress = new ArrayList<>();
  private int watchers;
  private int watchersBehind;
  private long eventsSent;
  private long watcherBytes;

  /** Live watchers were sent everything up to this revision. */
  private long processed;

  private long nowNanos;

  private record AwaitedProgress(WatchStream stream, long revision) {}

  HubState(
      WatchHistory history,
      WatchLimits limits,
      AtomicLong waitingBytes,
      RandomGenerator random,
      CatchUp.Start startScan,
      PreviousLoader loader) {
    this.history = history;
    this.limits = limits;
    this.memory = new DeliveryMemory(limits, waitingBytes);
    this.index = new WatcherIndex(random);
    this.loader = loader;
    this.recent = new RecentChanges(limits.maxRecentBytes());
    this.catchUp = new CatchUp(this, history, recent, limits, startScan);
    this.progressNotifier = new ProgressNotifier(this);
  }

  int watchers() {
    return watchers;
  }

  WatchStats stats() {
    return new WatchStats(0, watchers, watchersBehind, memory.blockedStreams(), 0, eventsSent);
  }

  List<WatchStream> streams() {
    return memory.streams();
  }

  int streamsBehind() {
    return memory.blockedStreams();
  }

  CatchUp catchUp() {
    return catchUp;
  }

  /** The time until something is due without a request or change. */
  long nanosUntilDue(long now) {
    return Math.min(progressNotifier.nanosUntilDue(now), memory.nanosUntilDue(now));
  }

  long processed() {
    return processed;
  }

  /** There are watchers again: skips what was applied while there were none. */
  void resume() {
    processed = Math.max(processed, history.revision());
    recent.skipTo(processed);
  }

  /** Sets the time of this turn; it stands still within a turn. */
  void setTime(long newNowNanos) {
    nowNanos = newNowNanos;
    progressNotifier.tick(newNowNanos);
  }

  // Requests

  void refuse(WatchStream stream, String reason) {
    send(stream, new Delivery.Refused(reason, history.revision()));
  }

  void create(WatchStream stream, WatchSpec spec) {
    if (stream.closed) {
      return; // evicted while the request was queued
    }
    long revision = history.revision();
    var refusal = refusal(stream, spec);
    if (refusal.isPresent()) {
      send(stream, new Delivery.Refused(refusal.get(), revision));
      return;
    }
    long id = spec.id() == 0 ? stream.chooseId() : spec.id();
    var watcher = new Watcher(stream, id, spec);
    stream.watchers.put(id, watcher);
    watchers++;
    watcherBytes += watcher.bytes();
    stream.addWatcherBytes(watcher.bytes());
    stream.highestStart = Math.max(stream.highestStart, spec.startRevision());
    send(stream, new Delivery.Created(id, createdHeader(spec.startRevision(), revision)));
    watcher.next = spec.startRevision() == 0 ? revision + 1 : spec.startRevision();
    if (watcher.next > processed) {
      index.add(watcher);
    } else {
      watcher.state = State.LAGGING;
      fallBehind(watcher);
      catchUp.add(watcher);
    }
    if (watcher.options.progress()) {
      progressNotifier.add(stream, nowNanos);
    }
    checkPermission(watcher); // it may have been revoked while the request was queued
  }

  /** Cancels a watcher whose client may no longer read its keys (W7). */
  void checkPermission(Watcher watcher) {
    if (watcher.revoked || watcher.state == State.COMPACTED) {
      return;
    }
    var refusal = watcher.stream.outlet.refusal(watcher.range());
    if (refusal.isPresent()) {
      watcher.revoked = true;
      revoked.add(watcher); // callers may be iterating over the watchers
      send(watcher.stream, new Delivery.Revoked(watcher.id, refusal.get()));
    }
  }

  /**
   * The revision for the answer to a creation: the newest one (W5). For a watcher that starts in
   * the past it is the one before its start, since clients resume after the header of the last
   * answer they got.
   */
  private long createdHeader(long start, long revision) {
    // Changes that the hub has not processed yet are sent even if they were compacted meanwhile.
    boolean startIsAvailable = start > processed || start >= history.compactRevision();
    return start > 0 && start <= revision && startIsAvailable
        ? Math.max(EMPTY_STORE, start - 1)
        : revision;
  }

  /** The reason why a watcher cannot be created, checked in etcd's order (W6). */
  private Optional<String> refusal(WatchStream stream, WatchSpec spec) {
    if (spec.startRevision() < 0) {
      return Optional.of(COMPACTED_START);
    }
    if (spec.range() instanceof KeyRange.HalfOpen(var from, var to) && from.compareTo(to) >= 0) {
      return Optional.of(EMPTY_RANGE);
    }
    if (spec.id() != 0 && stream.watchers.containsKey(spec.id())) {
      return Optional.of(DUPLICATE_ID);
    }
    if (watchers >= limits.maxWatchers()
        || watcherBytes + Watcher.bytes(spec.range()) > limits.maxWatcherBytes()) {
      return Optional.of(TOO_MANY);
    }
    return Optional.empty();
  }

  void cancel(WatchStream stream, long watchId) {
    var watcher = stream.watchers.remove(watchId);
    if (watcher != null) {
      forget(watcher);
      send(stream, new Delivery.Canceled(watchId, history.revision()));
    }
  }

  void close(WatchStream stream) {
    stream.closed = true;
    stream.releaseWaiting();
    stream.watchers.values().forEach(this::forget);
    stream.watchers.clear();
    stream.blocked.clear();
    memory.remove(stream);
    delayed.remove(stream);
    awaitedProgress.removeIf(awaited -> awaited.stream() == stream);
    progressNotifier.remove(stream);
  }

  private void forget(Watcher watcher) {
    switch (watcher.state) {
      case LIVE -> index.remove(watcher);
      case LAGGING, SCANNING -> {
        watcher.stream.behind--;
        watchersBehind--;
      }
      case COMPACTED -> watcher.stream.behind--;
      case GONE -> {}
    }
    watcher.state = State.GONE;
    watchers--;
    watcherBytes -= watcher.bytes();
    watcher.stream.addWatcherBytes(-watcher.bytes());
    if (watcher.options.progress()) {
      watcher.stream.progressWatchers--;
    }
  }

  /**
   * Answers a progress request (W28). Changes that were visible at the request must be sent first.
   */
  void progress(WatchStream stream) {
    long revision = history.revision();
    if (revision <= processed) {
      answerProgress(stream);
    } else if (!stream.closed) {
      awaitedProgress.add(new AwaitedProgress(stream, revision));
    }
  }

  private void answerProgress(WatchStream stream) {
    if (!stream.watchers.isEmpty() && stream.behind == 0 && hasStarted(stream)) {
      send(stream, new Delivery.Progress(Delivery.WHOLE_STREAM, processed));
    }
  }

  private boolean hasStarted(WatchStream stream) {
    if (stream.highestStart > processed) {
      stream.highestStart = 0;
      for (var watcher : stream.watchers.values()) {
        stream.highestStart = Math.max(stream.highestStart, watcher.startRevision);
      }
    }
    return stream.highestStart <= processed;
  }

  private void answerAwaitedProgress() {
    for (int i = 0; i < awaitedProgress.size(); ) {
      var awaited = awaitedProgress.get(i);
      if (awaited.revision() <= processed) {
        awaitedProgress.remove(i);
        answerProgress(awaited.stream());
      } else {
        i++;
      }
    }
  }

  // Changes

  /** Sends the changes of whole revisions to live watchers, in order (W11 to W13). */
  void apply(List<AppliedChange> changes) {

    int revisions = 0;
    for (int from = 0; from < changes.size(); ) {
      long main = changes.get(from).change().revision().main();
      int to = from + 1;
      while (to < changes.size() && changes.get(to).change().revision().main() == main) {
        to++;
      }
      if (main > processed) {
        skipTo(main - 1);
        var revision = changes.subList(from, to);
        deliver(revision, main);
        if (watchersBehind > 0) {
          recent.add(main, revision);
        } else {
          recent.skipTo(main);
        }
        processed = main;
        if (++revisions % REVISIONS_PER_FLUSH == 0) {
          flush();
        }
      }
      from = to;
    }
    answerAwaitedProgress();
  }

  /**
   * Changes up to this revision were dropped on their way to the hub: watchers that need them lag
   * and read history.
   */
  void skipTo(long revision) {
    if (revision <= processed) {
      return;
    }
    var missing = new ArrayList<Watcher>();
    index.forEach(
        watcher -> {
          if (watcher.next <= revision) {
            missing.add(watcher);
          }
        });
    for (var watcher : missing) {
      readFromHistory(watcher, Math.max(watcher.next, processed + 1));
    }
    processed = revision;
    recent.skipTo(revision);
    answerAwaitedProgress();
  }

  private void readFromHistory(Watcher watcher, long from) {
    index.remove(watcher);
    watcher.next = from;
    watcher.state = State.LAGGING;
    fallBehind(watcher);
    catchUp.add(watcher);
  }

  /**
   * Sends the events of one revision. Watchers whose streams are full read them from history later.
   */
  private void deliver(List<AppliedChange> changes, long main) {
    for (var change : changes) {
      gather(change, main);
    }
    for (var watcher : matching) {
      var events = Delivery.Events.of(watcher, main, watcher.gathered);
      watcher.gathered = List.of();
      if (!loader.accepts(events)) {
        readFromHistory(watcher, main);
      } else if (!offer(watcher, events, events.events().size())) {
        index.remove(watcher);
        watcher.next = main; // it has got all earlier events that match
        fallBehind(watcher);
        block(watcher, events.bytes());
      }
    }
    matching.clear();
  }

  /** Adds a change to the events of all watchers that match it. */
  private void gather(AppliedChange change, long main) {
    var event = new WatchEvent(change);
    index.forEach(
        change.change().key(),
        watcher -> {
          if (watcher.next <= main && event.isWantedBy(watcher.options)) {
            if (watcher.gathered.isEmpty()) {
              matching.add(watcher);
            }
            watcher.gather(event);
          }
        });
  }

  // Watchers, live and lagging

  /** Sends events to a watcher; returns false if its stream has no room. */
  boolean offer(Watcher watcher, Delivery events, long count) {
    checkPermission(watcher);
    if (watcher.revoked) {
      return true;
    }
    if (!memory.admit(watcher.stream, events.bytes())) {
      return false;
    }
    watcher.answered = true;
    eventsSent += count;
    send(watcher.stream, events);
    loader.load(events, watcher.stream);
    return true;
  }

  /** Whether a watcher that is behind can continue without a scan of the store. */
  boolean isInMemory(Watcher watcher) {
    return recent.covers(watcher.position()) && !(watcher.options.previous() && loader.isFull());
  }

  /** The size that the next batch from history should not exceed. */
  long batchBytes(Watcher watcher) {
    return memory.batchBytes(watcher.stream);
  }

  /** Marks a watcher as lagging until its stream has room for a delivery of this size. */
  void block(Watcher watcher, long bytes) {
    watcher.state = State.LAGGING;
    memory.block(watcher, bytes);
    recent.keep();
  }

  private void fallBehind(Watcher watcher) {
    watcher.stream.behind++;
    watchersBehind++;
  }

  void goLive(Watcher watcher) {
    watcher.state = State.LIVE;
    watcher.stream.behind--;
    watchersBehind--;
    index.add(watcher);
  }

  /**
   * Cancels a watcher whose next revision was compacted (W24). Its id stays in use until the client
   * cancels it (W25).
   */
  void compacted(Watcher watcher, long compactRevision) {
    watcher.state = State.COMPACTED;
    watchersBehind--; // it gets no more events
    send(watcher.stream, new Delivery.Compacted(watcher.id, compactRevision));
  }

  /** Resumes the watchers of streams that have room again; returns whether there were any. */
  boolean unblock() {
    return memory.unblock(catchUp);
  }

  /** Ends stalled streams whose memory others need; returns whether there were any. */
  boolean evictStalled() {
    var stalled = memory.evictions(nowNanos);
    for (var stream : stalled) {
      close(stream);
      stream.outlet.evicted();
    }
    return !stalled.isEmpty();
  }

  /** Ends a stream whose events cannot be read. Its client can resume on another member. */
  void fail(WatchStream stream, RuntimeException cause) {
    if (!stream.closed) {
      close(stream);
      stream.outlet.failed(cause);
    }
  }

  void failStreamsAwaiting(WatchEvent event, RuntimeException cause) {
    delayed.stream()
        .filter(stream -> stream.awaits(event))
        .toList()
        .forEach(one -> fail(one, cause));
  }

  // Deliveries

  boolean hasRoomForProgress(WatchStream stream) {
    return stream.isHalfEmpty(limits);
  }

  void send(WatchStream stream, Delivery delivery) {
    if (!stream.closed) {
      if (!stream.registered) {
        stream.registered = true;
        memory.add(stream);
      }
      stream.add(delivery);
      touch(stream);
    }
  }

  void handled(WatchStream stream) {
    stream.handled++;
    touch(stream);
  }

  private void touch(WatchStream stream) {
    if (!stream.touched) {
      stream.touched = true;
      touched.add(stream);
    }
  }

  /** Passes this turn's deliveries on, in one call for each stream. */
  void flush() {
    for (var watcher : revoked) {
      if (watcher.stream.watchers.remove(watcher.id, watcher)) {
        forget(watcher);
      }
    }
    revoked.clear();
    if (watchersBehind == 0) {
      recent.skipTo(processed);
    }
    for (var stream : touched) {
      if (!stream.endTurn()) {
        delayed.add(stream);
      }
    }
    touched.clear();
  }

  /** Passes on the deliveries whose previous values have been read. */
  void flushLoaded() {
    delayed.removeIf(WatchStream::deliverReady);
  }
}
