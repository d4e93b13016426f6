package dev.keelson.server.state.watch;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * The deliveries that wait on one watch stream, in order. Events of later revisions are joined to
 * waiting ones of the same watcher, so that a slow stream needs fewer answers and catches up.
 * Nothing is moved past an answer of another kind. Not thread-safe.
 */
public final class OutgoingDeliveries {
  /**
   * The most deliveries that wait for a stream that keeps up; etcd uses the same bound for a
   * watcher.
   */
  static final int LAG_DELIVERIES = 128;

  /** Joining stops at answers of this size. */
  static final long MAX_JOINED_BYTES = 256L << 10;

  private final Queue<Waiting> queue = new ArrayDeque<>();

  /** Events that later ones may join, by watcher. */
  private final Map<Long, Waiting> open = new HashMap<>();

  public boolean isEmpty() {
    return queue.isEmpty();
  }

  public void addAll(List<Delivery> deliveries) {
    for (var delivery : deliveries) {
      add(delivery);
    }
  }

  private void add(Delivery delivery) {
    if (!(delivery instanceof Delivery.Events events)) {
      open.clear();
      queue.add(new Waiting(delivery));
      return;
    }
    if (isHistory(events)) {
      open.remove(events.watchId());
      queue.add(new Waiting(events));
      return;
    }
    var earlier = open.get(events.watchId());
    if (earlier == null || queue.size() < LAG_DELIVERIES || !earlier.join(events)) {
      var waiting = new Waiting(events);
      queue.add(waiting);
      open.put(events.watchId(), waiting);
    }
  }

  /**
   * Whether the events come from history: such a batch is bounded by revisions, and must not grow
   * (W14).
   */
  private static boolean isHistory(Delivery.Events events) {
    return events.events().getFirst().revision() != events.revision();
  }

  /** Removes the next answer to send. */
  public Waiting remove() {
    var next = queue.remove();
    if (next.first instanceof Delivery.Events events) {
      open.remove(events.watchId(), next);
    }
    return next;
  }

  public void clear() {
    queue.clear();
    open.clear();
  }

  /** One answer, made of one delivery or more. */
  public static final class Waiting {
    private final Delivery first;
    private final List<WatchEvent> joined = new ArrayList<>(0);
    private long lastRevision;
    private long joinedEventBytes;
    private int deliveries = 1;
    private long bytes;

    private Waiting(Delivery first) {
      this.first = first;
      this.bytes = first.bytes();
    }

    /** The number of the hub's deliveries that it contains. */
    public int deliveries() {
      return deliveries;
    }

    /** The bytes that the hub counts for them. */
    public long bytes() {
      return bytes;
    }

    public Delivery delivery() {
      if (joined.isEmpty() || !(first instanceof Delivery.Events events)) {
        return first;
      }
      return new Delivery.Events(
          events.watchId(),
          lastRevision,
          joined,
          events.options(),
          events.eventBytes() + joinedEventBytes);
    }

    private boolean join(Delivery.Events later) {
      if (bytes + later.bytes() > MAX_JOINED_BYTES || !(first instanceof Delivery.Events events)) {
        return false;
      }
      if (joined.isEmpty()) {
        joined.addAll(events.events());
      }
      joined.addAll(later.events());
      joinedEventBytes += later.eventBytes();
      lastRevision = later.revision();
      bytes += later.bytes();
      deliveries++;
      return true;
    }
  }
}
