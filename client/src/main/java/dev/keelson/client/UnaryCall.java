package dev.keelson.client;

import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One unary call with its attempts, one at a time. A change that may have taken effect is not
 * repeated, unless it has the same effect when it is made twice (LR16).
 */
final class UnaryCall<Q, R, T> {
  private static final int MOST_TOKENS = 3;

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

  private volatile @Nullable ClientCall<Q, R> current;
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
      attempt("");
      return;
    }
    CompletableFuture<String> token = calls.tokens().current();
    if (token.isDone()) {
      var unused = token.whenComplete(this::attempt);
      return;
    }
    IoLoop.Timer limit = await(Duration.ofNanos(left()), this::end);
    var unused =
        token.whenComplete(
            (found, failure) -> {
              limit.cancel();
              goOn(() -> attempt(found, failure));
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

  private void attempt(@Nullable String token, @Nullable Throwable failure) {
    if (token != null) {
      attempt(token);
    } else if (failure != null) {
      fail(failure, "");
    }
  }

  private void attempt(String token) {
    long left = left();
    if (calls.isClosed() || aborted || left <= 0) {
      end();
      return;
    }
    if (withToken && !call.kind().isRead() && calls.lateWatches().get() > 0) {
      IoLoop.Timer unused = await(calls.pauseAfter(0), this::start);
      return;
    }
    int number = begin();
    Endpoint endpoint;
    try {
      endpoint = choose();
    } catch (IllegalArgumentException e) {
      fail(e, ""); // an exception thrown here would be lost
      return;
    }
    var probe = new SendProbe();
    var options =
        CallOptions.DEFAULT
            .withDeadlineAfter(attemptNanos(left), TimeUnit.NANOSECONDS)
            .withStreamTracerFactory(probe);
    ClientCall<Q, R> attempt = endpoint.channel().newCall(call.method(), options);
    attempt.start(
        new Answer(endpoint, probe, token), Calls.headers(token, call.kind().asksForLeader()));
    attempt.request(2);
    attempt.sendMessage(call.request());
    attempt.halfClose();
    started(attempt, number); // only now, as a cancelled call cannot be started
    if (aborted) {
      attempt.cancel("cancelled by the caller", null);
    }
  }

  private synchronized int begin() {
    return ++attempts;
  }

  /**
   * Publishes the started attempt. It may have failed by now, and another thread may have started
   * the next one.
   */
  private synchronized void started(ClientCall<Q, R> attempt, int number) {
    if (number == attempts) {
      current = attempt;
    }
  }

  private Endpoint choose() {
    if (call.endpoint() != null) {
      return calls.pool().named(call.endpoint());
    }
    return call.kind().isRead() ? calls.pool().next() : calls.leader().forChange();
  }

  /** The limit for one attempt at a read, which leaves time to ask another member. */
  private long attemptNanos(long left) {
    boolean another = call.kind().isRepeatable() && call.endpoint() == null;
    long limit =
        call.kind() == CallKind.PROBE
            ? call.timeout().toNanos() / 3
            : calls.config().timing().readAttempt().toNanos();
    return another ? Math.min(left, limit) : left;
  }

  private void abort() {
    aborted = true;
    giveUp();
    ClientCall<Q, R> attempt = current;
    if (attempt != null) {
      attempt.cancel("cancelled by the caller", null);
    }
  }

  /** Completes the call after an attempt, or begins another: with a new token, or after a pause. */
  private void ended(Status status, @Nullable R response, Answer answer) {
    if (status.isOk() && response != null) {
      answer.endpoint.succeeded();
      succeed(response, answer.endpoint.name());
      return;
    }
    blame(answer.endpoint, status);
    if (!call.kind().isRead()) {
      calls.leader().doubt();
    }
    boolean sent = answer.probe.sent;
    KeelsonException failure =
        failureOf(Failures.explainTimeout(status, answer.endpoint.name(), sent, last), sent);
    mayBeDone |= failure instanceof IndefiniteException;
    if (withToken && refusedToken(status, answer.token)) {
      start();
    } else if (mayRepeat(status, sent)) {
      last = failure;
      IoLoop.Timer unused = await(calls.pauseAfter(attempts), this::start);
    } else if (calls.isClosed() && !sent) {
      fail(new ClientClosedException(), answer.endpoint.name());
    } else {
      fail(failure, answer.endpoint.name());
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
    if (!calls.tokens().canRenew() || !Failures.wantsToken(status) || aborted) {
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

  /** Prefers other endpoints for a while if this one has caused the failure. */
  private void blame(Endpoint endpoint, Status status) {
    boolean itsFault =
        switch (status.getCode()) {
          case UNAVAILABLE -> !Failures.is(status, EtcdError.LEADER_CHANGED);
          case DEADLINE_EXCEEDED -> true;
          default ->
              Failures.isOverload(status)
                  || Failures.is(status, EtcdError.NOT_SUPPORTED_FOR_LEARNER);
        };
    if (itsFault) {
      endpoint.failed(calls.loop().nanoTime());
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
    updateConnection(Connection.State.CONNECTED);
    report(StatusCode.OK, false, endpoint);
    future.complete(value);
  }

  private void fail(Throwable cause, String endpoint) {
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

  /** Receives the answer of one attempt. */
  private final class Answer extends ClientCall.Listener<R> {
    private final Endpoint endpoint;
    private final SendProbe probe;
    private final String token;
    private @Nullable R response;

    Answer(Endpoint endpoint, SendProbe probe, String token) {
      this.endpoint = endpoint;
      this.probe = probe;
      this.token = token;
    }

    @Override
    public void onMessage(R message) {
      response = message;
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      ended(Failures.explainOutOfMemory(status), response, this);
    }
  }

  /**
   * Records whether an attempt was ever passed to a connection: before that nothing of it was sent.
   */
  private static final class SendProbe extends ClientStreamTracer.Factory {
    private volatile boolean sent;

    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata headers) {
      return new ClientStreamTracer() {
        @Override
        public void streamCreated(Attributes transport, Metadata sentHeaders) {
          sent = true;
        }
      };
    }
  }
}
