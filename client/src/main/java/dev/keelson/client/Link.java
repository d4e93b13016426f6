package dev.keelson.client;

import io.grpc.ManagedChannel;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * One channel to an endpoint, and the health of the member behind it. Only a health check ends a
 * suspicion, because a bad member still serves some calls. Confined to the loop; thread-safe
 * methods say so.
 */
final class Link {
  /** How long a response may take before the client checks the member. */
  static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long FIRST_REST_NANOS = TimeUnit.MILLISECONDS.toNanos(25);
  private static final int UNRELIABLE_AFTER = 2;
  private static final int MOST_DOUBLINGS = 8;
  private static final int MOST_URGENT_DOUBLINGS = 4;

  /** In the order in which links are preferred. */
  enum State {
    HEALTHY,
    /** A call has failed, and no check has finished since. */
    DOUBTED,
    /** The member responds, but it has no leader or does not serve. */
    UNFIT,
    /** A proxy has responded to the check with an HTTP error, so only a call can show more. */
    UNCHECKED,
    /** The link has not been used yet. */
    UNKNOWN,
    /** The response to a check is overdue. */
    SILENT,
    /** A check has ended without a response. */
    DOWN
  }

  private final String name;
  private final ManagedChannel channel;
  private final IoLoop loop;
  private final Runnable changed;
  private volatile State state = State.UNKNOWN;

  /** The suspicions and failed checks since the last successful call. */
  private volatile int failures;

  private volatile int failedCallsInARow;

  private long restsSince;
  private double jitter;
  private boolean checking;
  private long checkStarted;
  private long checkTimeout = STALL_NANOS;

  /**
   * @param changed runs on the loop after a failure, and after each check
   */
  Link(String name, ManagedChannel channel, IoLoop loop, Runnable changed) {
    this.name = name;
    this.channel = channel;
    this.loop = loop;
    this.changed = changed;
    this.checkStarted = loop.nanoTime() - SECOND_NANOS;
  }

  /** The name of the endpoint. Thread-safe. */
  String name() {
    return name;
  }

  /** The channel. If it waits after a failure, it tries again at once. Thread-safe. */
  ManagedChannel channel() {
    if (failures > 0) {
      channel.resetConnectBackoff();
    }
    return channel;
  }

  /** Thread-safe. */
  State state() {
    return state;
  }

  /** Thread-safe. */
  boolean isHealthy() {
    return state == State.HEALTHY;
  }

  /** Whether a check has confirmed a problem. */
  boolean isBad() {
    return state != State.HEALTHY && state != State.DOUBTED && state != State.UNKNOWN;
  }

  /** Whether calls keep failing, which they may do although the member passes the checks. */
  boolean isUnreliable() {
    return failedCallsInARow >= UNRELIABLE_AFTER;
  }

  /** Whether the link was replaced, and only finishes its calls. It is not checked any more. */
  boolean isDrained() {
    return channel.isShutdown();
  }

  boolean isChecking() {
    return checking;
  }

  /** Records a successful call. Thread-safe. */
  void succeeded() {
    if (state == State.UNKNOWN || failures > 0 || failedCallsInARow > 0) {
      loop.execute(
          () -> {
            failedCallsInARow = 0;
            if (state == State.UNKNOWN || state == State.HEALTHY || state == State.UNCHECKED) {
              state = State.HEALTHY;
              failures = 0;
            }
          });
    }
  }

  /** Records a call that failed because of the member. Thread-safe. */
  void failed() {
    loop.execute(
        () -> {
          failedCallsInARow = Math.min(failedCallsInARow + 1, UNRELIABLE_AFTER);
          if (state == State.UNKNOWN || state == State.HEALTHY) {
            state = State.DOUBTED;
            rest();
            loop.later(changed); // not now: closing or starting a call may have led here
          }
        });
  }

  private void rest() {
    failures = Math.min(failures + 1, MOST_DOUBLINGS);
    restsSince = loop.nanoTime();
    jitter = ThreadLocalRandom.current().nextDouble(0.5, 1);
  }

  /** Checks the member, at most once a second, because a call is waiting for it. */
  void stalled(long now) {
    if (now - checkStarted >= SECOND_NANOS) {
      check();
    }
  }

  /**
   * Notices an overdue check, and checks a suspect member after a pause that grows with each
   * failure.
   *
   * @param urgent whether the client has no healthy link
   */
  void review(long now, boolean urgent) {
    if (checking) {
      if (now - checkStarted > checkTimeout && state != State.DOWN) {
        state = State.SILENT;
      }
    } else if (state != State.HEALTHY && state != State.UNKNOWN) {
      int doublings = urgent ? Math.min(failures, MOST_URGENT_DOUBLINGS) : failures;
      if (now - restsSince >= jitter * (double) (FIRST_REST_NANOS << doublings)) {
        check();
      }
    }
  }

  void check() {
    if (!checking && !channel.isShutdown()) {
      checking = true;
      checkStarted = loop.nanoTime();
      HealthCheck.start(channel(), result -> loop.later(() -> checked(result)));
    }
  }

  private void checked(State result) {
    checking = false;
    state = result;
    if (result != State.DOWN) {
      // A distant member is not a silent one.
      long took = loop.nanoTime() - checkStarted;
      checkTimeout = Math.max(STALL_NANOS, Math.min(2 * took, SECOND_NANOS));
    }
    if (result != State.HEALTHY) {
      rest();
    }
    changed.run();
  }

  /** Closes the link after its calls have finished. */
  void drain() {
    channel.shutdown();
  }

  void close() {
    channel.shutdownNow();
  }
}
