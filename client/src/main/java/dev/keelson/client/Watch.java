package dev.keelson.client;

import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.mvccpb.Event;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A watch as {@link WatchStreams} sees it. Confined to the loop, unless a method says otherwise.
 */
abstract class Watch {
  /** A failover takes less, and is no outage. */
  private static final long OUTAGE_NANOS = 2_000_000_000L;

  /** The watch's state at the server. */
  enum State {
    /** Not at the server, and waits to be created. */
    WAITING,
    /** Requested from the server, which has not responded yet. */
    CREATING,
    ACTIVE,
    /** Cancelled at the server because too much waits for the subscriber. */
    PARKED,
    ENDED
  }

  final WatchStreams streams;
  final WatchSpec spec;
  final Namespace namespace;

  /** The progress requests that its stream had sent before this watch. */
  long earlierProgressRequests;

  private volatile State state = State.WAITING;
  private long id;
  private long createdAt;
  private int refusals;
  private volatile boolean interrupted;
  private volatile long interruptedAt;

  /** Validates the range, so that the caller's thread gets the exception. */
  Watch(WatchStreams streams, WatchSpec spec, Namespace namespace) {
    var unused = namespace.outward(spec.range());
    this.streams = streams;
    this.spec = spec;
    this.namespace = namespace;
  }

  /** Thread-safe. */
  final boolean isInOutage() {
    return interrupted && streams.loop().nanoTime() - interruptedAt > OUTAGE_NANOS;
  }

  /** Thread-safe. */
  final State state() {
    return state;
  }

  void state(State now) {
    state = now;
  }

  /** The server has created the watch, at this revision. */
  void active(long watchId, long revision) {
    state(State.ACTIVE);
    id = watchId;
    createdAt = revision;
    interrupted = false;
    refusals = 0;
  }

  /** The stream has broken, or the cluster did not respond. */
  final void interrupted() {
    if (!interrupted) {
      interruptedAt = streams.loop().nanoTime();
      interrupted = true;
    } else {
      stillInterrupted();
    }
  }

  /** Called at each further attempt to start or resume the watch. */
  void stillInterrupted() {}

  final long id() {
    return id;
  }

  final long createdAt() {
    return createdAt;
  }

  /** Counts a refused token; returns how many were refused in a row. */
  final int refusedAgain() {
    return ++refusals;
  }

  /** Whether the watch can be created. Otherwise, it waits for {@link #startAfter}. */
  boolean hasStart() {
    return true;
  }

  void startAfter(Position now) {}

  /** The highest revision that this watch knows to exist. */
  long seen() {
    return 0;
  }

  /** Whether the watch can continue in this history, which it then belongs to. */
  boolean joins(Position history) {
    return true;
  }

  /** The server has sent everything up to the revision (W26). */
  void progress(long revision) {}

  /** Whether the watch must pause until its subscriber has taken what waits. */
  boolean isFull() {
    return false;
  }

  boolean hasRoom() {
    return true;
  }

  /** Thread-safe. */
  abstract boolean isCancelled();

  abstract WatchCreateRequest createRequest();

  /** Adds events from the server. Some may be repetitions. */
  abstract void events(List<Event> events, boolean isFragment);

  /**
   * Ends the watch.
   *
   * @param cause null if the client was closed
   */
  abstract void end(@Nullable Throwable cause);
}
