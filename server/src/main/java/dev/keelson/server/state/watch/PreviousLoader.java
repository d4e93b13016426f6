package dev.keelson.server.state.watch;

import dev.keelson.server.support.LargeValueTurn;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Reads on other threads the previous values that were not cached. Their events count as delivered,
 * so the watchers stay up to date, and only streams with such events wait. All streams share the
 * threads, in the order of their events.
 */
final class PreviousLoader {
  private final WatchHistory history;
  private final WatchLimits limits;
  private final Executor reads;
  private final Runnable loaded;
  private final Consumer<Consumer<HubState>> post;
  private final AtomicLong queuedBytes = new AtomicLong();

  /**
   * Creates a loader for the hub's thread.
   *
   * @param loaded runs on the reading thread after each event
   * @param post runs a task on the hub's thread
   */
  PreviousLoader(
      WatchHistory history,
      WatchLimits limits,
      Executor reads,
      Runnable loaded,
      Consumer<Consumer<HubState>> post) {
    this.history = history;
    this.limits = limits;
    this.reads = reads;
    this.loaded = loaded;
    this.post = post;
  }

  /** The queue needs its own limit, because it keeps the events of streams that were closed. */
  boolean isFull() {
    return queuedBytes.get() > limits.maxWaitingBytes();
  }

  /**
   * False if the events of one revision must be read from history. A delete may replace more values
   * than the heap holds.
   */
  boolean accepts(Delivery.Events revision) {
    boolean isLarge =
        revision.events().size() > 1 && revision.eventBytes() > limits.maxRevisionBytes();
    return !revision.options().previous()
        || !(isLarge || isFull())
        || revision.events().stream().noneMatch(WatchEvent::needsLoad);
  }

  /** Starts the reads that a delivery needs, and makes its stream wait for them. */
  void load(Delivery delivery, WatchStream stream) {
    if (delivery instanceof Delivery.Events events && events.options().previous()) {
      for (var event : events.events()) {
        if (event.needsLoad()) {
          stream.awaitLoad(event);
          request(event);
        }
      }
    }
  }

  private void request(WatchEvent event) {
    if (event.requested) {
      return;
    }
    event.requested = true;
    long bytes = (long) Lag.EVENT_OVERHEAD_BYTES + event.size(true);
    queuedBytes.addAndGet(bytes);
    reads.execute(
        () -> {
          try (var large = new LargeValueTurn();
              var view = history.open()) {
            large.take(bytes);
            event.load(view);
          } catch (RuntimeException e) {
            post.accept(hub -> hub.failStreamsAwaiting(event, e));
            throw e;
          } finally {
            queuedBytes.addAndGet(-bytes);
          }
          loaded.run();
        });
  }
}
