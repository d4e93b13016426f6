package dev.keelson.client;

import static java.util.Objects.requireNonNull;

import dev.keelson.api.keys.EscapingLogger;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.client.Watch.State;
import io.grpc.Status;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The stream that all watches share. It is opened with the first one, and again at another member
 * when it breaks. Its state is confined to the loop; thread-safe methods say so.
 */
final class WatchStreams {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(10);
  private static final int MOST_DOUBLINGS = 7;
  private static final int MOST_REFUSALS = 3;

  private final Calls calls;

  private final Set<Watch> all = new LinkedHashSet<>();
  private @Nullable WatchCall stream;
  private boolean opening;

  private boolean closed;
  private int failures;

  /**
   * Whether a wait for a start has timed out, and no start was found since. Otherwise new watches
   * must wait: a steady supply of late ones would block writes long after the outage.
   */
  private volatile boolean startsAreLate;

  WatchStreams(Calls calls) {
    this.calls = calls;
  }

  IoLoop loop() {
    return calls.loop();
  }

  boolean isCurrent(WatchCall call) {
    return stream == call;
  }

  void succeeded() {
    failures = 0;
  }

  PositionLookup lookup(Namespace namespace, KeyRange readable, Duration timeout) {
    return new PositionLookup(calls, namespace, readable, timeout);
  }

  private PositionLookup lookup(Watch watch) {
    return lookup(watch.namespace, watch.spec.range(), calls.config().timing().call());
  }

  Executor executor() {
    return calls.config().executor();
  }

  /** Thread-safe. */
  void add(Watch watch) {
    if (calls.isClosed()) {
      watch.end(null);
      return;
    }
    loop().execute(() -> begin(watch));
  }

  /** Waits for a watch's start. If that takes too long, writes wait for it instead. Thread-safe. */
  void awaitStart(CompletableFuture<Boolean> started) {
    boolean inOutage = startsAreLate && calls.lateWatches().get() > 0;
    if (!loop().isCurrent() && !inOutage) {
      long nanos = calls.config().timing().readAttempt().toNanos();
      if (!started.copy().completeOnTimeout(false, nanos, TimeUnit.NANOSECONDS).join()) {
        startsAreLate = true;
      }
    }
    if (!started.isDone()) {
      calls.lateWatches().incrementAndGet();
      var unused = started.thenRun(calls.lateWatches()::decrementAndGet);
    }
  }

  /** Thread-safe. */
  void remove(Watch watch) {
    loop().execute(() -> leave(watch, State.ENDED));
  }

  /** Resumes a watch whose subscriber has taken waiting changes. Thread-safe. */
  void unpark(Watch watch) {
    loop()
        .execute(
            () -> {
              if (watch.state() == State.PARKED) {
                watch.state(State.WAITING);
                create(watch);
              }
            });
  }

  void fail(Watch watch, RuntimeException failure) {
    if (watch.state() != State.ENDED) {
      leave(watch, State.ENDED);
      watch.end(failure);
    }
  }

  /** Thread-safe. */
  void close() {
    loop()
        .execute(
            () -> {
              closed = true;
              List.copyOf(all)
                  .forEach(
                      watch -> {
                        leave(watch, State.ENDED);
                        watch.end(null);
                      });
            });
  }

  private void begin(Watch watch) {
    if (closed) {
      watch.end(null);
      return;
    }
    if (watch.isCancelled()) {
      watch.state(State.ENDED);
      return;
    }
    all.add(watch);
    if (watch.hasStart()) {
      create(watch);
    } else {
      findStart(watch);
    }
  }

  /**
   * Finds the start of a watch that has none: the cluster's revision at a moment after the request.
   * So it misses nothing if the stream breaks before its first event, and gets no earlier
   * acknowledged change from a member that lags.
   */
  private void findStart(Watch watch) {
    lookup(watch)
        .start(
            (now, failure) -> {
              if (watch.state() == State.ENDED) {
                return;
              }
              if (now != null) {
                startsAreLate = false;
                watch.startAfter(now);
                create(watch);
              } else if (calls.isClosed()) {
                leave(watch, State.ENDED);
                watch.end(null);
              } else if (Failures.isTemporary(failure)) {
                watch.interrupted();
                findStart(watch);
              } else {
                fail(watch, (RuntimeException) requireNonNull(failure));
              }
            });
  }

  private void create(Watch watch) {
    WatchCall open = stream;
    if (open == null) {
      open();
    } else {
      open.create(watch);
    }
  }

  /** Cancels the watch at the server. When the last one has ended, the stream is closed. */
  void leave(Watch watch, State to) {
    WatchCall open = stream;
    if (watch.state() == State.ACTIVE && open != null) {
      open.cancel(watch.id());
    }
    watch.state(to);
    if (to == State.ENDED && all.remove(watch) && all.isEmpty() && open != null) {
      stream = null;
      open.close();
    }
  }

  private void open() {
    if (opening || closed || all.isEmpty()) {
      return;
    }
    opening = true;
    var seen = new HashMap<Watch, Long>();
    all.forEach(watch -> seen.put(watch, watch.seen()));

    all.stream().filter(Watch::hasStart).forEach(Watch::interrupted);
    lookup(all.stream().max(Comparator.comparingLong(Watch::seen)).orElseThrow())
        .start(
            (now, failure) -> {
              if (Failures.isTemporary(failure) || awaitsPassword(failure)) {
                opening = false;
                openLater();
                return;
              }
              if (now != null) {
                seen.forEach((watch, revision) -> failIfRestored(watch, revision, now));
              }
              openWithToken(now); // which ends the watches if the lookup was refused
            });
  }

  /**
   * A restored cluster lacks changes that the watch has delivered, and uses their revisions again.
   *
   * @param seen the watch's highest revision before the lookup
   */
  private void failIfRestored(Watch watch, long seen, Position now) {
    if (seen > now.revision()) {
      String why = "the store's revision decreased, as after a restore from backup, from " + seen;
      fail(watch, new CompactedException(0, why + " to " + now.revision()));
    } else if (!watch.joins(now)) {
      String why = "the store was restored from a backup or replaced, and is now at " + now;
      fail(watch, new CompactedException(0, why));
    }
  }

  private void openWithToken(@Nullable Position history) {
    var unused =
        calls
            .prepareStream()
            .whenComplete(
                (token, failure) ->
                    loop()
                        .later(
                            () -> {
                              opening = false;
                              if (failure == null) {
                                connect(token, history);
                              } else if (failure.getCause() instanceof AccessDeniedException denied
                                  && !awaitsPassword(denied)) {
                                failAll(denied);
                              } else {
                                openLater();
                              }
                            }));
  }

  private boolean awaitsPassword(@Nullable Throwable failure) {
    boolean awaits = calls.tokens().awaitsRotation(failure);
    if (awaits && failures == MOST_DOUBLINGS) {
      EscapingLogger.of(Watches.class)
          .log(
              Level.WARNING, "watches are paused, because the store rejects the supplied password");
    }
    return awaits;
  }

  private void connect(String token, @Nullable Position history) {
    if (closed || stream != null || all.isEmpty()) {
      return;
    }
    var opened = new WatchCall(this, calls, calls.pool().next().link(), token, history);
    stream = opened;
    opened.start();
    for (Watch watch : List.copyOf(all)) {
      if (stream == opened && watch.state() == State.WAITING && watch.hasStart()) {
        opened.create(watch);
      }
    }
  }

  /**
   * Opens a stream after a random pause, which doubles with each failure: clients of a member that
   * has failed must not all return at once.
   */
  private void openLater() {
    if (opening || closed) {
      return;
    }
    opening = true;
    long most = FIRST_PAUSE.toNanos() << Math.min(failures++, MOST_DOUBLINGS);
    long nanos = most / 2 + ThreadLocalRandom.current().nextLong(most);
    loop()
        .after(
            Duration.ofNanos(nanos),
            () -> {
              opening = false;
              open();
            });
  }

  /**
   * The stream has ended. Its watches resume on another one, from the revision that each needs
   * next.
   */
  void broken(WatchCall broken, Status status) {
    if (stream != broken) {
      return;
    }
    stream = null;
    broken.stop();
    broken.link().failed();
    if (Failures.wantsToken(status)) {
      calls.tokens().refused(broken.token());
    }
    if (status.getCode() == Status.Code.UNIMPLEMENTED
        || status.getCode() == Status.Code.PERMISSION_DENIED) {
      failAll(Failures.of(status, CallKind.LOCAL_READ, true));
      return;
    }
    if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED
        && String.valueOf(status.getDescription()).contains("larger than max")) {
      // The request would end every new stream, too.
      broken
          .largestRequest()
          .ifPresent(watch -> fail(watch, Failures.of(status, CallKind.LOCAL_READ, true)));
    }
    int resumed = 0;
    for (Watch watch : all) {
      if (watch.state() == State.ACTIVE || watch.state() == State.CREATING) {
        watch.interrupted();
        watch.state(State.WAITING);
        resumed++;
      }
    }
    calls.config().observer().watchersResumed(resumed);
    openLater();
  }

  private void failAll(RuntimeException failure) {
    List.copyOf(all).forEach(watch -> fail(watch, failure));
  }

  /** Handles a refused watch; only the text tells the reason (W6, W7). */
  void refused(WatchCall on, Watch watch, String reason) {
    boolean token =
        List.of(EtcdError.INVALID_AUTH_TOKEN, EtcdError.AUTH_OLD_REVISION, EtcdError.USER_EMPTY)
            .stream()
            .anyMatch(error -> reason.contains(error.message()));
    if (calls.tokens().mayOvercome(reason) && watch.refusedAgain() <= MOST_REFUSALS) {
      watch.state(State.WAITING);
      calls.tokens().refused(on.token());
      on.abandon("the authentication token is no longer valid");
    } else if (token) {
      fail(watch, new AccessDeniedException(StatusCode.PERMISSION_DENIED, reason));
    } else if (reason.contains(EtcdError.PERMISSION_DENIED.message())) {
      denied(on, watch, new AccessDeniedException(StatusCode.PERMISSION_DENIED, reason));
    } else {
      fail(watch, new InvalidRequestException(StatusCode.INVALID_ARGUMENT, reason));
    }
  }

  /**
   * Handles "permission denied", which etcd up to 3.4.21 and 3.5.5 also sends for an expired token.
   * A read tells them apart: it gets a new token if the old one was invalid.
   */
  private void denied(WatchCall on, Watch watch, AccessDeniedException denial) {
    if (!calls.tokens().canRenew() || watch.refusedAgain() > MOST_REFUSALS) {
      fail(watch, denial);
      return;
    }
    watch.state(State.WAITING);
    var unused =
        calls
            .start(lookup(watch).read())
            .whenComplete(
                (result, failure) ->
                    loop()
                        .later(
                            () -> {
                              if (watch.state() != State.WAITING) {
                                return; // it has ended, or is on another stream by now
                              }
                              boolean holds =
                                  failure == null
                                      ? calls.tokens().isCurrent(on.token())
                                      : failure instanceof AccessDeniedException;
                              if (holds) {
                                fail(watch, denial);
                              } else if (stream == on) {
                                on.abandon("the authentication token is no longer valid");
                              }
                            }));
  }
}
