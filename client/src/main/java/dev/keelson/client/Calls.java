package dev.keelson.client;

import dev.keelson.api.etcdserverpb.AuthenticateRequest;
import dev.keelson.api.etcdserverpb.AuthenticateResponse;
import dev.keelson.api.status.StatusCode;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Makes calls: chooses the member, adds the token, and limits time and attempts. Thread-safe. */
final class Calls implements AutoCloseable {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);
  private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(25);
  private static final int MOST_DOUBLINGS = 4;
  private static final Duration CLOSES_WITHIN = Duration.ofSeconds(5);

  private final ClientConfig config;
  private final IoLoop loop;
  private final boolean readsOnLoop;
  private final EndpointPool pool;
  private final TokenSource tokens;
  private final LeaderFinder leader;

  /** Calls that wait for a token or for their next attempt. */
  private final Set<UnaryCall<?, ?, ?>> waiting = ConcurrentHashMap.newKeySet();

  private final AtomicInteger lateWatches = new AtomicInteger();
  private final BackgroundWork background = new BackgroundWork();
  private final KeyQueues updates;
  private final Connection connection = new Connection(this);

  private volatile boolean closed;

  Calls(ClientConfig config) {
    this.config = config;
    this.updates = new KeyQueues(config.timing().readAttempt().dividedBy(5), background);
    Transport transport = config.transport().get();
    this.loop = new IoLoop(transport);
    this.readsOnLoop = transport instanceof NettyTransport;
    try {
      this.pool = new EndpointPool(config, transport, loop);
    } catch (RuntimeException e) {
      loop.close();
      throw e;
    }
    this.tokens = new TokenSource(config.credentials(), config.fixedToken(), this);
    this.leader = new LeaderFinder(this);
    pool.refreshRegularly();
  }

  ClientConfig config() {
    return config;
  }

  IoLoop loop() {
    return loop;
  }

  EndpointPool pool() {
    return pool;
  }

  Failover failover() {
    return pool.failover();
  }

  TokenSource tokens() {
    return tokens;
  }

  LeaderFinder leader() {
    return leader;
  }

  BackgroundWork background() {
    return background;
  }

  KeyQueues updates() {
    return updates;
  }

  Connection connection() {
    return connection;
  }

  /**
   * Counts watches that were returned without a start revision. Writes wait, so that they see them.
   */
  AtomicInteger lateWatches() {
    return lateWatches;
  }

  Set<UnaryCall<?, ?, ?>> waiting() {
    return waiting;
  }

  /**
   * The pause before the next attempt: short while there are untried members, longer with each
   * round over all of them.
   */
  Duration pauseAfter(int attempts) {
    int rounds = attempts / Math.max(1, pool.size());
    long most = FIRST_PAUSE_NANOS << Math.min(rounds, MOST_DOUBLINGS);
    long nanos = most / 2 + ThreadLocalRandom.current().nextLong(most / 2 + 1);
    return Duration.ofNanos(nanos);
  }

  boolean isClosed() {
    return closed;
  }

  /** Makes the call; the future completes on the client's loop or the caller's thread. */
  <Q, R, T> CallFuture<T> start(Call<Q, R, T> call) {
    var running = new UnaryCall<>(this, call, true);
    running.start();
    return running.future();
  }

  /** Makes the call; the future completes on the executor, where users' code may run. */
  <Q, R, T> CompletableFuture<T> startAsync(Call<Q, R, T> call) {
    return handedOver(start(call), config.executor());
  }

  /** Makes the call and waits for it. A failure has the stack trace of the waiting thread. */
  <Q, R, T> T await(Call<Q, R, T> call) {
    return await(readsOnLoop && call.kind().isRead() ? startOnLoop(call) : start(call));
  }

  /**
   * Starting a call from another thread hands several tasks and a buffer to Netty's loop. One task
   * for the whole call costs less.
   */
  private <Q, R, T> CallFuture<T> startOnLoop(Call<Q, R, T> call) {
    var running = new UnaryCall<>(this, call, true);
    Runnable start =
        () -> {
          try {
            running.start();
          } catch (RuntimeException e) {
            running.future().completeExceptionally(e);
          }
        };
    if (!loop.offer(Context.current().wrap(start))) {
      start.run(); // The client is closed, so this fails the call.
    }
    return running.future();
  }

  <T> T await(CallFuture<T> future) {
    if (loop.isCurrent()) {
      throw new IllegalStateException(
          "cannot make a blocking call on the client's I/O thread: it would deadlock");
    }
    boolean interrupted = false;
    Runnable forget = Coordination.isWaiting() ? background.wakeOnClose(future::abort) : () -> {};
    try {
      while (true) {
        try {
          return future.get();
        } catch (InterruptedException e) {
          interrupted = true;
          future.abort(); // completes it at once, with what is known of the result
        } catch (ExecutionException e) {
          throw here(e);
        }
      }
    } finally {
      forget.run();
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Fetches a token, for which no other one is needed. */
  UnaryCall<AuthenticateRequest, AuthenticateResponse, AuthenticateResponse> authenticate(
      AuthenticateRequest request) {
    var running = new UnaryCall<>(this, TokenSource.call(request, config.timing().call()), false);
    running.start();
    return running;
  }

  /** Creates a stream to a member, not started yet. */
  <Q, R> ClientCall<Q, R> stream(Link link, MethodDescriptor<Q, R> method) {
    return newCall(link, method, CallOptions.DEFAULT);
  }

  /** No call inherits the deadline or the cancellation of the current gRPC context. */
  static <Q, R> ClientCall<Q, R> newCall(
      Link link, MethodDescriptor<Q, R> method, CallOptions options) {
    Context detached = Context.current().fork();
    Context previous = detached.attach();
    try {
      return link.channel().newCall(method, options);
    } finally {
      detached.detach(previous);
    }
  }

  /** Completes with the token for a stream that needs a leader, once a member can be chosen. */
  CompletableFuture<String> prepareStream() {
    return tokens
        .current()
        .thenCompose(token -> failover().search(false, Long.MAX_VALUE).thenApply(over -> token));
  }

  /** Waits for the token of a stream; empty if there is none. */
  String awaitToken() {
    var wanted = new CallFuture<String>();
    wanted.onAbort(
        () ->
            wanted.completeExceptionally(
                new UnavailableException(StatusCode.CANCELLED, "interrupted")));
    var unused =
        tokens
            .current()
            .whenComplete(
                (token, failure) -> {
                  if (failure == null) {
                    wanted.complete(token);
                  } else {
                    wanted.completeExceptionally(failure);
                  }
                });
    return await(wanted);
  }

  static Metadata headers(String token, boolean hasLeader) {
    var headers = new Metadata();
    if (!token.isEmpty()) {
      headers.put(TOKEN, token);
    }
    if (hasLeader) {
      headers.put(HAS_LEADER, "true");
    }
    return headers;
  }

  private static <T> CompletableFuture<T> handedOver(CallFuture<T> inner, Executor executor) {
    var outer = new CallFuture<T>();
    outer.onAbort(inner::abort);
    var unused =
        inner.whenComplete(
            (value, failure) -> {
              Runnable settle =
                  () -> {
                    if (failure == null) {
                      outer.complete(value);
                    } else {
                      outer.completeExceptionally(failure);
                    }
                  };
              try {
                executor.execute(settle);
              } catch (RejectedExecutionException e) {
                settle.run(); // the executor is gone, so this thread must do it
              }
            });
    return outer;
  }

  private static RuntimeException here(ExecutionException failed) {
    Throwable cause = failed.getCause();
    if (cause instanceof KeelsonException failure) {
      // The exception goes to this caller alone: the stack trace of the waiting thread is the
      // useful one.
      Throwable unused = failure.fillInStackTrace();
      return failure;
    }
    return cause instanceof RuntimeException failure ? failure : new IllegalStateException(failed);
  }

  @Override
  public void close() {
    closed = true;
    connection.update(Connection.State.CLOSED);
    waiting.forEach(UnaryCall::giveUp); // their timers end with the loop
    pool.close();
    if (!loop.isCurrent()) {
      pool.awaitClosed(CLOSES_WITHIN);
    }
    loop.close();
  }
}
