package dev.keelson.client;

import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One unary call with its attempts. A change that may have taken effect is not repeated, unless it
 * has the same effect when it is made twice (LR16).
 *
 * <p>If an attempt at a repeatable call stalls, an attempt at another member overtakes it. The
 * first one continues, because its request may only be expensive, and the first response wins.
 */
final class UnaryCall<Q, R, T> {
  private static final int MOST_TOKENS = 3;
  private static final int MOST_OPEN_ATTEMPTS = 3;

  private final Calls calls;
  private final Call<Q, R, T> call;
  private final boolean withToken;
  private final CallFuture<T> future = new CallFuture<>();
  private final ClientObserver.Observation observation;
  private final long started;
  private final long deadline;
  private int attempts;
  private int tokensRefused;

  /** The failure that led to the present attempt. */
  private volatile @Nullable KeelsonException last;

  /** The response of a member without a leader to a read. */
  private volatile @Nullable KeelsonException noLeader;

  /** Whether an earlier attempt may have taken effect. */
  private volatile boolean mayBeDone;

  /** The attempts in progress, oldest first. Guarded by this. */
  private final List<Attempt> open = new ArrayList<>(1);

  private volatile boolean finished;
  private volatile boolean aborted;

  UnaryCall(Calls calls, Call<Q, R, T> call, boolean withToken) {
    this.calls = calls;
    this.call = call;
    this.withToken = withToken;
    this.started = calls.loop().nanoTime();
    this.deadline = started + call.timeout().toNanos();
    var observer = call.kind() == CallKind.PROBE ? ClientObserver.NONE : calls.config().observer();
    this.observation = observer.callStarted(call.method().getFullMethodName());
    future.onAbort(this::abort);
  }

  CallFuture<T> future() {
    return future;
  }

  /** Why an attempt has failed, if there was one. */
  @Nullable KeelsonException trouble() {
    return last;
  }

  void start() {
    if (!withToken || !calls.tokens().isConfigured()) {
      prepare("");
      return;
    }
    CompletableFuture<String> token = calls.tokens().current();
    if (token.isDone()) {
      var unused = token.whenComplete(this::prepare);
      return;
    }
    IoLoop.Timer limit = await(Duration.ofNanos(left()), this::end);
    var unused =
        token.whenComplete(
            (found, failure) -> {
              limit.cancel();
              goOn(() -> prepare(found, failure));
            });
  }

  /** Waits before the next attempt; ends early if the caller or the client ends the call. */
  private IoLoop.Timer await(Duration pause, Runnable next) {
    calls.waiting().add(this);
    IoLoop.Timer timer = calls.loop().after(pause, () -> goOn(next));
    if (aborted || calls.isClosed()) {
      giveUp();
    }
    return timer;
  }

  /** Runs the next step once: the timer and an early end may compete for it. */
  private void goOn(Runnable next) {
    if (calls.waiting().remove(this)) {
      next.run();
    }
  }

  /** Ends the call if it waits for a token or for its next attempt. */
  void giveUp() {
    goOn(this::end);
  }

  private void end() {
    fail(inVain(), "");
  }

  private KeelsonException inVain() {
    if (calls.isClosed()) {
      return new ClientClosedException();
    }
    KeelsonException known = last == null && withToken ? calls.tokens().trouble() : last;
    if (known != null && !aborted) {
      return known;
    }
    String why =
        aborted ? "request cancelled before it was sent" : "request timed out before it was sent";
    return new UnavailableException(StatusCode.DEADLINE_EXCEEDED, why);
  }

  private long left() {
    return deadline - calls.loop().nanoTime();
  }

  private void prepare(@Nullable String token, @Nullable Throwable failure) {
    if (token != null) {
      prepare(token);
    } else if (failure != null) {
      fail(failure, "");
    }
  }

  /** Waits for the search for a healthy member, if none is known. */
  private void prepare(String token) {
    boolean local = call.kind() == CallKind.LOCAL_READ;
    // A read is its own check, because it can be repeated elsewhere.
    boolean skipsCheck = call.kind().isRead() && calls.pool().isNew();
    if (call.endpoint() != null || !calls.failover().needsSearch(local) || skipsCheck) {
      attempt(token);
      return;
    }
    calls.waiting().add(this);
    Runnable next = Context.current().wrap(() -> attempt(token));
    var unused = calls.failover().search(local, left() / 2).thenRun(() -> goOn(next));
    if (aborted) {
      giveUp();
    }
  }

  private void attempt(String token) {
    if (finished || calls.isClosed() || aborted || left() <= 0) {
      end();
      return;
    }
    if (withToken && !call.kind().isRead() && calls.lateWatches().get() > 0) {
      IoLoop.Timer unused = await(calls.pauseAfter(0), this::start);
      return;
    }
    Link link;
    try {
      link = choose().link();
    } catch (IllegalArgumentException e) {
      fail(e, ""); // an exception thrown here would be lost
      return;
    }
    new Attempt(link, token).start();
  }

  private Endpoint choose() {
    if (call.endpoint() != null) {
      return calls.pool().named(call.endpoint());
    }
    return call.kind().isRead() ? calls.pool().next() : calls.leader().forChange();
  }

  /** The limit for one attempt at a read, which leaves time to ask again. */
  private long attemptNanos() {
    boolean another = call.kind().isRepeatable() && call.endpoint() == null;
    return another ? Math.min(left(), calls.config().timing().readAttempt().toNanos()) : left();
  }

  private void abort() {
    aborted = true;
    giveUp();
    openAttempts().forEach(attempt -> attempt.cancel("cancelled by the caller"));
  }

  private synchronized List<Attempt> openAttempts() {
    return List.copyOf(open);
  }

  /** Cancels the remaining attempts. Returns false if the call had finished before. */
  private boolean finish() {
    synchronized (this) {
      if (finished) {
        return false;
      }
      finished = true;
    }
    openAttempts().forEach(attempt -> attempt.cancel("the call has finished"));
    return true;
  }

  /** Fails the call after an attempt, or begins another: with a new token, or after a pause. */
  private void failed(Status status, Attempt attempt) {
    if (!call.kind().isRead()) {
      calls.leader().doubt();
    }
    boolean sent = attempt.delivery.mayBeProcessed(status);
    KeelsonException failure =
        failureOf(Failures.explainTimeout(status, attempt.link.name(), sent, last), sent);
    mayBeDone |= failure instanceof IndefiniteException;
    if (withToken && refusedToken(status, attempt.token)) {
      start();
    } else if (mayRepeat(status, sent)) {
      last = failure;
      IoLoop.Timer unused = await(calls.pauseAfter(attempts), this::start);
    } else if (calls.isClosed() && !sent) {
      fail(new ClientClosedException(), attempt.link.name());
    } else {
      fail(failure, attempt.link.name());
    }
  }

  /**
   * Without quorum, the missing leader explains a failed read better than a member that is down.
   */
  private KeelsonException failureOf(Status status, boolean sent) {
    KeelsonException earlier = noLeader;
    if (earlier != null && !sent && !aborted) {
      return earlier;
    }
    KeelsonException failure = Failures.of(status, call.kind(), sent);
    if (call.kind().isRead() && Failures.is(status, EtcdError.NO_LEADER)) {
      noLeader = failure;
    }
    return failure;
  }

  private boolean refusedToken(Status status, String token) {
    if (!calls.tokens().mayOvercome(status.getDescription()) || aborted) {
      return false;
    }
    calls.tokens().refused(token);
    return ++tokensRefused <= MOST_TOKENS;
  }

  /** Whether another attempt is useful, and cannot make a change twice. */
  private boolean mayRepeat(Status status, boolean sent) {
    if (aborted || calls.isClosed() || left() <= 0) {
      return false;
    }
    if (Failures.isOverload(status)) {
      return true;
    }
    if (Failures.is(status, EtcdError.AUTH_OLD_REVISION)) {
      // A series of changes to users or roles can fail many attempts in a row.
      return calls.tokens().mayOvercome(status.getDescription());
    }
    if (Failures.is(status, EtcdError.NOT_SUPPORTED_FOR_LEARNER)) {
      return call.endpoint() == null && calls.pool().size() > 1;
    }
    boolean gone =
        switch (status.getCode()) {
          // gRPC reports a connection that breaks while a request is written as UNKNOWN or
          // INTERNAL.
          case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, UNKNOWN, INTERNAL -> true;
          default -> false;
        };
    return gone && (!sent || call.kind().isRepeatable());
  }

  /** Prefers other members if this one has caused the failure. */
  private void blame(Link link, Status status) {
    boolean itsFault =
        switch (status.getCode()) {
          case UNAVAILABLE -> !Failures.is(status, EtcdError.LEADER_CHANGED);
          case DEADLINE_EXCEEDED -> true;
          default ->
              Failures.isOverload(status)
                  || Failures.is(status, EtcdError.NOT_SUPPORTED_FOR_LEARNER);
        };
    if (itsFault) {
      link.failed();
    }
  }

  private void succeed(R response, String endpoint) {
    T value;
    try {
      value = call.answer().apply(response);
    } catch (RuntimeException e) {
      fail(e, endpoint); // thrown by a user's codec
      return;
    }
    if (!finish()) {
      return;
    }
    updateConnection(Connection.State.CONNECTED);
    report(StatusCode.OK, false, endpoint);
    future.complete(value);
  }

  private void fail(Throwable cause, String endpoint) {
    if (!finish()) {
      return;
    }
    Throwable failure = cause;
    if (mayBeDone && cause instanceof DefiniteException refusal && !dependsOnState(refusal)) {
      failure =
          new IndefiniteException(refusal.code(), String.valueOf(refusal.getMessage()))
              .initCause(refusal);
    }
    if (cause instanceof KeelsonException known && !aborted) {
      boolean silent =
          known.code() == StatusCode.UNAVAILABLE || known.code() == StatusCode.DEADLINE_EXCEEDED;
      updateConnection(silent ? Connection.State.DISCONNECTED : Connection.State.CONNECTED);
    }
    StatusCode code =
        failure instanceof KeelsonException known ? known.code() : StatusCode.INTERNAL;
    report(code, failure instanceof IndefiniteException, endpoint);
    future.completeExceptionally(failure);
  }

  /** Local reads and calls to one member say nothing about the cluster. */
  private void updateConnection(Connection.State state) {
    if (call.kind() != CallKind.LOCAL_READ && call.endpoint() == null) {
      calls.connection().update(state);
    }
  }

  /**
   * Whether a refusal may be the consequence of an earlier attempt that took effect, such as an
   * unknown lease after its revocation.
   */
  private static boolean dependsOnState(DefiniteException refusal) {
    return refusal instanceof NotFoundException || refusal instanceof InvalidRequestException;
  }

  private void report(StatusCode code, boolean indefinite, String endpoint) {
    var took = Duration.ofNanos(calls.loop().nanoTime() - started);
    observation.ended(
        new CallReport(
            call.method().getFullMethodName(), endpoint, code, indefinite, attempts, took));
  }

  /** One attempt on one link. */
  private final class Attempt extends ClientCall.Listener<R> implements Failover.Traffic {
    private final Link link;
    private final String token;
    private final long begun = calls.loop().nanoTime();
    private final Delivery delivery = new Delivery();
    private final ClientCall<Q, R> sending;
    private @Nullable R response;

    // Guarded by the call.
    private boolean overtaken;
    private boolean closed;

    Attempt(Link link, String token) {
      this.link = link;
      this.token = token;
      var options =
          CallOptions.DEFAULT
              .withDeadlineAfter(attemptNanos(), TimeUnit.NANOSECONDS)
              .withStreamTracerFactory(delivery);
      this.sending = Calls.newCall(link, call.method(), options);
    }

    void start() {
      synchronized (UnaryCall.this) {
        attempts++;
      }
      sending.start(this, Calls.headers(token, call.kind().asksForLeader()));
      sending.request(2);
      sending.sendMessage(call.request());
      sending.halfClose();
      // Published only now, because a cancelled call cannot be started. It may have ended already.
      synchronized (UnaryCall.this) {
        if (closed) {
          return;
        }
        open.add(this);
        if (call.endpoint() == null) {
          calls.failover().add(this);
        }
      }
      if (aborted || finished) {
        cancel("cancelled by the caller");
      }
    }

    void cancel(String why) {
      sending.cancel(why, null);
    }

    @Override
    public boolean review(long now) {
      if (now - begun < Link.STALL_NANOS) {
        return true;
      }
      link.stalled(now);
      if (!delivery.isSent()) {
        // Even a write can move. If it is sent at this very moment, it is indefinite as usual.
        if (isAvoided() && calls.pool().healthyExcept(other -> other == link) != null) {
          cancel("timed out connecting to " + link.name());
        }
      } else if (call.kind().isRepeatable() && isStuck(now)) {
        overtake();
      }
      return true;
    }

    private boolean isStuck(long now) {
      // A large response may delay the check, and a repeated write may get a different response.
      if (delivery.hasResponse() || !call.kind().isRead()) {
        return link.state() == Link.State.DOWN;
      }
      return isAvoided() || now - begun > call.timeout().toNanos() / 3;
    }

    private boolean isAvoided() {
      return link.isBad() || link.isDrained(); // a drained link is not checked any more
    }

    private void overtake() {
      Link other;
      synchronized (UnaryCall.this) {
        if (overtaken || closed || finished || aborted || open.size() >= MOST_OPEN_ATTEMPTS) {
          return;
        }
        other = calls.pool().healthyExcept(one -> open.stream().anyMatch(at -> at.link == one));
        if (other == null) {
          return;
        }
        overtaken = true;
        mayBeDone = !call.kind().isRead();
      }
      new Attempt(other, token).start();
    }

    @Override
    public void onMessage(R message) {
      response = message;
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      boolean latest;
      synchronized (UnaryCall.this) {
        closed = true;
        latest = !overtaken;
        open.remove(this);
        calls.failover().remove(this);
      }
      R result = response;
      if (status.isOk() && result != null) {
        link.succeeded();
        for (Attempt slower : openAttempts()) {
          if (slower.begun - begun < 0) {
            slower.link.failed();
          }
        }
        succeed(result, link.name());
        return;
      }
      Status explained = Failures.explainOutOfMemory(status);
      blame(link, explained);
      if (latest && !finished) {
        failed(explained, this);
      }
    }
  }
}
