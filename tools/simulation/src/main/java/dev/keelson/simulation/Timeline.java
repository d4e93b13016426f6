package dev.keelson.simulation;

import java.util.PriorityQueue;

/**
 * One queue of all events, by time and then by the order in which they were planned. Time moves
 * from event to event. A running hash of all events tells two runs apart.
 */
public final class Timeline {
  private static final long MIX = 0x9E3779B97F4A7C15L;

  private final PriorityQueue<Event> queue = new PriorityQueue<>();
  private long now;
  private long planned;
  private long happened;
  private long hash = MIX;

  /** A planned event; {@link #cancel} drops its action. */
  static final class Event implements Comparable<Event> {
    private final long time;
    private final long sequence;
    private final int actor;
    private final Runnable action;
    private boolean cancelled;

    private Event(long time, long sequence, int actor, Runnable action) {
      this.time = time;
      this.sequence = sequence;
      this.actor = actor;
      this.action = action;
    }

    long time() {
      return time;
    }

    void cancel() {
      cancelled = true;
    }

    @Override
    public int compareTo(Event other) {
      int byTime = Long.compare(time, other.time);
      return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
    }

    @Override
    public boolean equals(Object other) {
      return this == other;
    }

    @Override
    public int hashCode() {
      return Long.hashCode(sequence);
    }
  }

  /** Nanoseconds since the beginning of the run. */
  public long now() {
    return now;
  }

  /** The number of events so far. */
  long happened() {
    return happened;
  }

  /** Covers all events so far, and the values added by {@link #mark}. */
  long hash() {
    return hash;
  }

  /** Adds a value that must be equal in a replay. */
  void mark(long value) {
    hash = Long.rotateLeft(hash ^ value, 29) * MIX;
  }

  /** Plans an action; its actor becomes part of the hash. */
  public Event plan(long delayNanos, int actor, Runnable action) {
    var event = new Event(now + Math.max(0, delayNanos), planned++, actor, action);
    queue.add(event);
    return event;
  }

  /** Runs the next event; false if none is planned up to this time. */
  public boolean step(long untilNanos) {
    var event = queue.peek();
    while (event != null && event.cancelled) {
      queue.poll();
      event = queue.peek();
    }
    if (event == null || event.time > untilNanos) {
      now = Math.max(now, untilNanos);
      return false;
    }
    queue.poll();
    now = event.time;
    happened++;
    mark(event.time ^ ((long) event.actor << 48));
    event.action.run();
    return true;
  }
}
