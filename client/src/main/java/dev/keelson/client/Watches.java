package dev.keelson.client;

import static java.util.Objects.requireNonNull;

import dev.keelson.api.keys.EscapingLogger;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Watches keys for changes. This class is thread-safe.
 *
 * <p>A watch resumes automatically after a connection or member fails. It delivers each revision
 * exactly once and in order, until the watch is cancelled, the client is closed, or history that
 * the watch needs is compacted. All watches of a client share one stream, and a watch does not
 * occupy a thread.
 *
 * <p>A watch without {@link WatchSpec#fromRevision} delivers every change that is made after {@link
 * #listen} or {@code subscribe} has returned. These methods therefore wait for the current
 * revision. During an outage, they return after {@link ClientBuilder#readAttemptTimeout}. The watch
 * then starts when the cluster is back, before any later write of this client.
 */
public final class Watches {
  private final WatchStreams streams;
  private final Namespace namespace;
  private final Duration timeout;

  Watches(WatchStreams streams, Namespace namespace, Duration timeout) {
    this.timeout = timeout;
    this.streams = streams;
    this.namespace = namespace;
  }

  /**
   * Returns the cluster's current position. Read the range at its revision, and then watch it with
   * {@link WatchSpec#after}.
   *
   * @param range a range that the user may read
   * @throws UnavailableException on a timeout or an interrupt
   */
  public Position position(KeyRange range) {
    var unused = namespace.outward(range);
    return streams.lookup(namespace, range, timeout).await();
  }

  /**
   * Returns a publisher of changes. Each subscriber gets its own watch, which starts on
   * subscription. Changes are delivered only on demand, and {@link WatchSpec#bufferBytes} limits
   * how many are buffered. The publisher signals the errors listed at {@link WatchListener#failed},
   * except that it completes normally when the client is closed.
   *
   * <p>Subscribing handles a timeout and an interrupt as {@link #listen} does.
   *
   * @throws IllegalArgumentException if the key is empty
   */
  public Flow.Publisher<Changes> publisher(WatchSpec spec) {
    var unused = namespace.outward(spec.range());
    return subscriber -> {
      var subscription = new WatchSubscription(streams, spec, namespace, subscriber);
      subscriber.onSubscribe(subscription);
      subscription.begin();
    };
  }

  /**
   * Starts a watch that calls the listener until the returned watcher is closed.
   *
   * <p>If the watch has no start revision, waits up to {@link ClientBuilder#readAttemptTimeout} for
   * the current revision, even if the thread is interrupted. After that timeout, this method
   * returns normally and the watch starts in the background.
   */
  public Watcher listen(WatchSpec spec, WatchListener listener) {
    var subscriber = new Listening(requireNonNull(listener, "listener"));
    publisher(spec).subscribe(subscriber);
    return subscriber;
  }

  /** Created at the first log line: looking up a logger takes longer than a call. */
  private static Logger log() {
    return EscapingLogger.of(Watches.class);
  }

  /** A subscriber that requests one element at a time. */
  private static final class Listening implements Flow.Subscriber<Changes>, Watcher {
    private final WatchListener listener;
    private final AtomicReference<Flow.@Nullable Subscription> subscription =
        new AtomicReference<>();
    private volatile boolean closed;

    Listening(WatchListener listener) {
      this.listener = listener;
    }

    @Override
    public void onSubscribe(Flow.Subscription given) {
      subscription.set(given);
      given.request(1);
    }

    @Override
    public void onNext(Changes changes) {
      if (closed) {
        return;
      }
      try {
        listener.changed(changes);
        ask();
      } catch (RuntimeException e) {
        close();
        reportFailure(e);
      } catch (Error e) {
        close();
        reportFailure(new IllegalStateException("the watch listener threw " + e, e));
        throw e;
      }
    }

    private void ask() {
      Flow.Subscription given = subscription.get();
      if (given != null) {
        given.request(1);
      }
    }

    @Override
    public void onError(Throwable failure) {
      if (!closed) {
        reportFailure((RuntimeException) failure);
      }
    }

    private void reportFailure(RuntimeException failure) {
      try {
        listener.failed(failure);
      } catch (RuntimeException e) {
        log().log(Level.WARNING, "watch listener threw an exception from failed()", e);
      }
    }

    @Override
    public void onComplete() {
      if (!closed) {
        reportFailure(new ClientClosedException());
      }
    }

    @Override
    public boolean isInOutage() {
      return subscription.get() instanceof WatchSubscription watch && watch.isInOutage();
    }

    @Override
    public void close() {
      closed = true;
      Flow.Subscription given = subscription.get();
      if (given != null) {
        given.cancel();
      }
    }
  }
}
