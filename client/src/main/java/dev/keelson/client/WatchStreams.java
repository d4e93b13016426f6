package dev.keelson.client;

import dev.keelson.api.etcdserverpb.WatchCancelRequest;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.client.WatchSubscription.State;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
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
  private final Requests requests;
  private final Set<WatchSubscription> all = new LinkedHashSet<>();
  private @Nullable Stream stream;
  private boolean opening;
  private boolean mayBeRestored;
  private boolean closed;
  private int failures;

  /**
   * Whether a wait for a start has timed out, and no start was found since. Otherwise new watches
   * must wait: a steady supply of late ones would block writes long after the outage.
   */
  private volatile boolean startsAreLate;

  WatchStreams(Calls calls) {
    this.calls = calls;
    this.requests = new Requests(Namespace.NONE, calls.config().timing().call());
  }

  IoLoop loop() {
    return calls.loop();
  }

  Executor executor() {
    return calls.config().executor();
  }

  /** Thread-safe. */
  void add(WatchSubscription watch) {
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
  void remove(WatchSubscription watch) {
    loop().execute(() -> leave(watch, State.ENDED));
  }

  /** Resumes a watch whose subscriber has taken waiting changes. Thread-safe. */
  void unpark(WatchSubscription watch) {
    loop()
        .execute(
            () -> {
              if (watch.state() == State.PARKED) {
                watch.state(State.WAITING);
                create(watch);
              }
            });
  }

  void fail(WatchSubscription watch, RuntimeException failure) {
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

  private void begin(WatchSubscription watch) {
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
  private void findStart(WatchSubscription watch) {
    var unused =
        calls
            .start(watch.whereNow(requests))
            .whenComplete(
                (result, failure) ->
                    loop()
                        .execute(
                            () -> {
                              if (watch.state() == State.ENDED) {
                                return;
                              }
                              if (failure == null) {
                                startsAreLate = false;
                                watch.startAfter(result.revision());
                                create(watch);
                              } else if (calls.isClosed()) {
                                leave(watch, State.ENDED);
                                watch.end(null);
                              } else if (failure instanceof UnavailableException
                                  || failure instanceof OverloadedException) {
                                watch.interrupted();
                                findStart(watch);
                              } else {
                                fail(watch, (RuntimeException) failure);
                              }
                            }));
  }

  private void create(WatchSubscription watch) {
    Stream open = stream;
    if (open == null) {
      open();
    } else {
      open.create(watch);
    }
  }

  /** Cancels the watch at the server. When the last one has ended, the stream is closed. */
  private void leave(WatchSubscription watch, State to) {
    Stream open = stream;
    if (watch.state() == State.ACTIVE && open != null) {
      open.cancel(watch.id());
    }
    watch.state(to);
    if (to == State.ENDED && all.remove(watch) && all.isEmpty() && open != null) {
      stream = null;
      open.guard.stop();
      open.call.cancel("no watches left on the stream", null);
    }
  }

  private void open() {
    if (opening || closed || all.isEmpty()) {
      return;
    }
    opening = true;
    Optional<WatchSubscription> knowing =
        all.stream().filter(watch -> mayBeRestored && watch.seen() > 0).findFirst();
    if (knowing.isPresent()) {
      checkHistory(knowing.get());
    } else {
      openWithToken();
    }
  }

  /**
   * Detects a cluster that was restored from a backup. It may lack revisions that a watch has seen,
   * and would send nothing until it has as many again.
   */
  private void checkHistory(WatchSubscription one) {
    var unused =
        calls
            .start(one.whereNow(requests))
            .whenComplete(
                (result, failure) ->
                    loop()
                        .later(
                            () -> {
                              if (failure instanceof UnavailableException
                                  || failure instanceof OverloadedException) {
                                opening = false;
                                openLater();
                                return;
                              }
                              if (failure == null) {
                                mayBeRestored = false;
                                failThoseAhead(result.revision());
                              }
                              openWithToken(); // which ends the watch if it is refused
                            }));
  }

  /** Fails the watches that have seen later revisions than the store has. */
  private void failThoseAhead(long revision) {
    for (WatchSubscription watch : List.copyOf(all)) {
      if (watch.seen() > revision) {
        String why =
            "the store's revision decreased, as after a restore from backup, from "
                + watch.seen()
                + " to "
                + revision;
        fail(watch, new CompactedException(0, why));
      }
    }
  }

  private void openWithToken() {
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
                                connect(token);
                              } else if (failure.getCause()
                                  instanceof AccessDeniedException denied) {
                                failAll(denied);
                              } else {
                                openLater();
                              }
                            }));
  }

  private void connect(String token) {
    if (closed || stream != null || all.isEmpty()) {
      return;
    }
    var opened = new Stream(calls.pool().next().link(), token);
    stream = opened;
    opened.start();
    for (WatchSubscription watch : all) {
      if (watch.state() == State.WAITING && watch.hasStart()) {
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
  private void broken(Stream broken, Status status) {
    if (stream != broken) {
      return;
    }
    stream = null;
    mayBeRestored = true;
    broken.guard.stop();
    broken.link.failed();
    if (Failures.wantsToken(status)) {
      calls.tokens().refused(broken.token);
    }
    if (status.getCode() == Status.Code.UNIMPLEMENTED
        || status.getCode() == Status.Code.PERMISSION_DENIED) {
      failAll(Failures.of(status, CallKind.LOCAL_READ, true));
      return;
    }
    int resumed = 0;
    for (WatchSubscription watch : all) {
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
  private void refused(Stream on, WatchSubscription watch, String reason) {
    boolean token =
        List.of(EtcdError.INVALID_AUTH_TOKEN, EtcdError.AUTH_OLD_REVISION, EtcdError.USER_EMPTY)
            .stream()
            .anyMatch(error -> reason.contains(error.message()));
    if (token && calls.tokens().canRenew() && watch.refusedAgain() <= MOST_REFUSALS) {
      watch.state(State.WAITING);
      calls.tokens().refused(on.token);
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
  private void denied(Stream on, WatchSubscription watch, AccessDeniedException denial) {
    if (!calls.tokens().canRenew() || watch.refusedAgain() > MOST_REFUSALS) {
      fail(watch, denial);
      return;
    }
    watch.state(State.WAITING);
    var unused =
        calls
            .start(watch.whereNow(requests))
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
                                      ? calls.tokens().isCurrent(on.token)
                                      : failure instanceof AccessDeniedException;
                              if (holds) {
                                fail(watch, denial);
                              } else if (stream == on) {
                                on.abandon("the authentication token is no longer valid");
                              }
                            }));
  }

  /**
   * One call of the Watch service. The server gives each watch a new id, which is never used again.
   */
  private final class Stream extends ClientCall.Listener<WatchResponse> {
    private final Link link;
    private final StreamGuard guard;
    private final String token;
    private final ClientCall<WatchRequest, WatchResponse> call;
    private final Map<Long, WatchSubscription> active = new HashMap<>();
    private final Queue<WatchSubscription> creating = new ArrayDeque<>();
    private long lastAnswerNanos;

    Stream(Link link, String token) {
      this.link = link;
      this.guard = new StreamGuard(calls, link, () -> abandon(link.name() + " does not respond"));
      this.token = token;
      this.call = calls.stream(link, WatchGrpc.getWatchMethod());
    }

    void start() {
      lastAnswerNanos = loop().nanoTime();
      call.start(this, Calls.headers(token, true));
      call.request(1);
      guard.start();
    }

    void create(WatchSubscription watch) {
      if (creating.isEmpty()) {
        lastAnswerNanos = loop().nanoTime();
        loop().after(createTimeout(), this::checkSilence);
      }
      watch.state(State.CREATING);
      creating.add(watch);
      guard.expect();
      call.sendMessage(WatchRequest.newBuilder().setCreateRequest(watch.createRequest()).build());
    }

    void cancel(long id) {
      active.remove(id);
      var cancel = WatchCancelRequest.newBuilder().setWatchId(id);
      call.sendMessage(WatchRequest.newBuilder().setCancelRequest(cancel).build());
    }

    /** Gives up a stream that has been silent for too long, as that of a hung member is. */
    private void checkSilence() {
      if (stream != this || creating.isEmpty()) {
        return;
      }
      if (loop().nanoTime() - lastAnswerNanos >= createTimeout().toNanos()) {
        abandon("watch creation timed out after " + createTimeout());
      } else {
        loop().after(createTimeout(), this::checkSilence);
      }
    }

    private Duration createTimeout() {
      return calls.config().timing().readAttempt();
    }

    void abandon(String why) {
      call.cancel(why, null);
      broken(this, Status.CANCELLED.withDescription(why));
    }

    @Override
    public void onMessage(WatchResponse message) {
      loop()
          .execute(
              () -> {
                if (stream == this) {
                  received(message);
                  guard.heard(!creating.isEmpty());
                  call.request(1);
                }
              });
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      loop().later(() -> broken(this, status));
    }

    private void received(WatchResponse message) {
      lastAnswerNanos = loop().nanoTime();
      if (message.getCreated()) {
        created(message);
        return;
      }
      WatchSubscription watch = active.get(message.getWatchId());
      if (watch == null) {
        return; // it was removed; if it returns, it gets these events again
      }
      if (message.getCanceled()) {
        canceled(watch, message);
      } else if (message.getEventsCount() == 0) {
        watch.progress(message.getHeader().getRevision());
      } else {
        watch.events(message.getEventsList(), message.getFragment());
        if (watch.isFull() && !message.getFragment()) {
          leave(watch, State.PARKED);
          unparkIfRoom(watch);
        }
      }
    }

    /**
     * Resumes a watch at once if the subscriber took everything before it could see that the watch
     * was parked.
     */
    private void unparkIfRoom(WatchSubscription watch) {
      if (watch.hasRoom()) {
        unpark(watch);
      }
    }

    private void created(WatchResponse message) {
      WatchSubscription watch = creating.remove(); // W1: answered in the order of the requests
      if (message.getCanceled()) {
        if (watch.state() == State.CREATING) {
          refused(this, watch, message.getCancelReason());
        }
        return;
      }
      failures = 0;
      link.succeeded();
      if (watch.state() == State.CREATING) {
        active.put(message.getWatchId(), watch);
        watch.active(message.getWatchId(), message.getHeader().getRevision());
      } else {
        cancel(message.getWatchId());
      }
    }

    private void canceled(WatchSubscription watch, WatchResponse message) {
      active.remove(message.getWatchId());
      watch.state(State.WAITING);
      if (message.getCompactRevision() != 0) {
        cancel(message.getWatchId()); // W25: frees the id
        fail(
            watch,
            new CompactedException(
                message.getCompactRevision(),
                "watch failed: history has been compacted before revision "
                    + message.getCompactRevision()));
      } else if (!message.getCancelReason().isEmpty()) {
        refused(this, watch, message.getCancelReason());
      } else {
        abandon("the server cancelled a watch without giving a reason");
      }
    }
  }
}
