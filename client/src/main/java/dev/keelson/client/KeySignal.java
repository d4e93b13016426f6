package dev.keelson.client;

import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.mvccpb.Event;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Signals whenever a range may have changed: after each event, and each time that its watch is
 * created or fails. A caller that reads the range after each signal therefore misses no change,
 * whatever was compacted or restored. The signal runs on the loop, which callbacks cannot block.
 */
final class KeySignal implements AutoCloseable {
  private static final Duration RESTART_PAUSE = Duration.ofSeconds(1);

  private final Runnable signal;
  private final Runnable whileInterrupted;
  private volatile Watch current;
  private volatile boolean closed;

  private KeySignal(
      WatchStreams streams,
      WatchSpec spec,
      Namespace namespace,
      Runnable signal,
      Runnable whileInterrupted) {
    this.signal = signal;
    this.whileInterrupted = whileInterrupted;
    this.current = new Signalling(streams, spec, namespace);
  }

  static KeySignal start(
      WatchStreams streams,
      WatchSpec spec,
      Namespace namespace,
      Runnable signal,
      Runnable whileInterrupted) {
    var started = new KeySignal(streams, spec, namespace, signal, whileInterrupted);
    streams.add(started.current);
    return started;
  }

  @Override
  public void close() {
    closed = true;
    current.streams.remove(current);
  }

  private final class Signalling extends Watch {
    Signalling(WatchStreams streams, WatchSpec spec, Namespace namespace) {
      super(streams, spec, namespace);
    }

    @Override
    boolean isCancelled() {
      return closed;
    }

    @Override
    WatchCreateRequest createRequest() {
      return spec.message(namespace, 0);
    }

    @Override
    void active(long watchId, long revision) {
      super.active(watchId, revision);
      signal.run();
    }

    @Override
    void stillInterrupted() {
      whileInterrupted.run();
    }

    @Override
    void events(List<Event> events, boolean isFragment) {
      signal.run();
    }

    @Override
    void end(@Nullable Throwable cause) {
      state(State.ENDED);
      signal.run();
      if (cause != null) {
        streams.loop().after(RESTART_PAUSE, this::restart);
      }
    }

    private void restart() {
      current = new Signalling(streams, spec, namespace);
      streams.add(current);
    }
  }
}
