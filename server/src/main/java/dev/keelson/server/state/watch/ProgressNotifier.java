package dev.keelson.server.state.watch;

import dev.keelson.server.state.watch.Watcher.State;
import java.util.Comparator;
import java.util.PriorityQueue;

/** Schedules the periodic progress notifications to watchers without events (W27). */
final class ProgressNotifier {
  private final HubState hub;
  private final PriorityQueue<WatchStream> due =
      new PriorityQueue<>(Comparator.comparingLong(stream -> stream.progressDueNanos));

  ProgressNotifier(HubState hub) {
    this.hub = hub;
  }

  void add(WatchStream stream, long nowNanos) {
    stream.progressWatchers++;
    if (!stream.progressScheduled) {
      stream.progressScheduled = true;
      if (stream.progressDueNanos - nowNanos <= 0) {
        setNext(stream, nowNanos);
      }
      due.add(stream);
    }
  }

  void remove(WatchStream stream) {
    if (stream.progressScheduled) {
      stream.progressScheduled = false;
      due.remove(stream);
    }
  }

  /** The time until the next notification; the largest long if there is none. */
  long nanosUntilDue(long nowNanos) {
    var first = due.peek();
    return first == null ? Long.MAX_VALUE : first.progressDueNanos - nowNanos;
  }

  void tick(long nowNanos) {
    for (var stream = due.peek();
        stream != null && stream.progressDueNanos - nowNanos <= 0;
        stream = due.peek()) {
      due.poll();
      setNext(stream, nowNanos);
      stream.progressScheduled = stream.progressWatchers > 0;
      if (stream.progressScheduled) {
        due.add(stream);
        send(stream);
      }
    }
  }

  /** Sets the next time, counted from the stream's start however late this one is (W27). */
  private static void setNext(WatchStream stream, long nowNanos) {
    long late = nowNanos - stream.progressDueNanos;
    stream.progressDueNanos += (late / stream.progressPeriodNanos + 1) * stream.progressPeriodNanos;
  }

  private void send(WatchStream stream) {
    if (!hub.hasRoomForProgress(stream)) {
      return; // its client reads too slowly
    }
    for (var watcher : stream.watchers.values()) {
      if (watcher.options.progress() && watcher.state == State.LIVE) {
        if (!watcher.answered && watcher.startRevision <= hub.processed()) {
          hub.send(stream, new Delivery.Progress(watcher.id, hub.processed()));
        }
        watcher.answered = false;
      }
    }
  }
}
