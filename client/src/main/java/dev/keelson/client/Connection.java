package dev.keelson.client;

import static java.util.Objects.requireNonNull;

import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.MemberListRequest;
import dev.keelson.api.keys.EscapingLogger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports whether the client can use the cluster. This class is thread-safe.
 *
 * <p>The state is a hint for health checks and logs. Calls, watches and leases recover without your
 * help, and only {@link dev.keelson.client.recipe.Ownership} protects against stale lock owners.
 */
public final class Connection {
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

  /** Longer than a failover, which is therefore not reported as an outage. */
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

  private static final long RELEASE_MILLIS = 3_000;
  private static final long DISCONNECTED_RELEASE_MILLIS = 100;

  /** What the client knows about the cluster. */
  public enum State {
    /** No call has finished yet. */
    CONNECTING,
    /** A member that has a leader has responded. */
    CONNECTED,
    /** No member is reachable, or the cluster has no leader. */
    DISCONNECTED,
    /** The client was closed. */
    CLOSED
  }

  private final Calls calls;
  private final Set<Listener> listeners = ConcurrentHashMap.newKeySet();
  private volatile State state = State.CONNECTING;

  /** Confined to the loop. */
  private boolean probing;

  Connection(Calls calls) {
    this.calls = calls;
  }

  /**
   * Returns the state according to the latest calls. It stays current without calls only while
   * there is a listener.
   */
  public State state() {
    return calls.isClosed() ? State.CLOSED : state;
  }

  /**
   * Calls the listener with the current state, and again after each change, one call at a time on
   * the client's executor. A slow listener skips to the newest state. While there is a listener,
   * the client checks the cluster every second, and notices an outage within about four seconds.
   */
  public Watcher listen(Consumer<State> consumer) {
    var listener = new Listener(consumer);
    listeners.add(listener);
    listener.signal();
    calls.loop().later(this::probe);
    return () -> listeners.remove(listener);
  }

  /**
   * Waits for a request that releases a lock or a lease, but not so long that an outage delays a
   * shutdown: three seconds, or 100 ms if the client is disconnected. The request continues
   * afterwards. An interrupt does not end the wait, and the interrupt status remains set. A timeout
   * changes the state to {@link State#DISCONNECTED}. If the client is being closed, {@link
   * KeelsonClient#close} takes over the wait.
   *
   * @return whether the request has finished, successfully or not
   */
  public boolean awaitRelease(CompletionStage<?> request) {
    var finished = new CompletableFuture<Boolean>();
    var unused = request.whenComplete((result, failure) -> finished.complete(true));
    var woken = finished.copy();
    Runnable forget = calls.background().onClose(() -> finished);
    Runnable forgetWakeUp = calls.background().wakeOnClose(() -> woken.complete(true));
    boolean inTime = awaitBriefly(woken);
    forgetWakeUp.run();
    if (inTime) {
      var unusedToo = finished.thenRun(forget);
    } else {
      forget.run();
    }
    return finished.isDone();
  }

  /** Starts the releases of a closing client, and waits as long as {@link #awaitRelease}. */
  void releaseAll() {
    boolean unused =
        awaitBriefly(calls.background().releaseAll().handle((result, failure) -> true));
  }

  private boolean awaitBriefly(CompletableFuture<Boolean> finished) {
    if (finished.isDone() || calls.loop().isCurrent()) {
      return finished.isDone();
    }
    long millis = state == State.DISCONNECTED ? DISCONNECTED_RELEASE_MILLIS : RELEASE_MILLIS;
    boolean inTime = finished.completeOnTimeout(false, millis, TimeUnit.MILLISECONDS).join();
    if (!inTime) {
      update(State.DISCONNECTED);
    }
    return inTime;
  }

  void update(State next) {
    if (state != next) {
      state = next;
      listeners.forEach(Listener::signal);
    }
  }

  private void probe() {
    if (probing || listeners.isEmpty() || calls.isClosed()) {
      return;
    }
    probing = true;
    var call =
        new Call<>(
            ClusterGrpc.getMemberListMethod(),
            MemberListRequest.newBuilder().setLinearizable(true).build(),
            CallKind.PROBE,
            PROBE_TIMEOUT,
            null,
            response -> response);
    Runnable again =
        () -> {
          probing = false;
          probe();
        };
    var unused =
        calls
            .start(call)
            .whenComplete((result, failure) -> calls.loop().after(PROBE_INTERVAL, again));
  }

  private final class Listener {
    private final Consumer<State> consumer;
    private final AtomicInteger signals = new AtomicInteger();
    private @Nullable State delivered;

    Listener(Consumer<State> consumer) {
      this.consumer = requireNonNull(consumer, "listener");
    }

    void signal() {
      if (signals.getAndIncrement() == 0) {
        try {
          calls.config().executor().execute(this::deliver);
        } catch (RejectedExecutionException e) {
          signals.set(0); // the next change tries again
        }
      }
    }

    private void deliver() {
      for (int seen = 1; seen != 0; seen = signals.addAndGet(-seen)) {
        State current = state();
        if (current != delivered && listeners.contains(this)) {
          delivered = current;
          try {
            consumer.accept(current);
          } catch (RuntimeException e) {
            EscapingLogger.of(Connection.class)
                .log(Level.WARNING, "connection listener threw an exception", e);
          }
        }
      }
    }
  }
}
