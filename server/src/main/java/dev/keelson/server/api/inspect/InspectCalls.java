package dev.keelson.server.api.inspect;

import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.status.EtcdError;
import dev.keelson.machine.time.Clock;
import dev.keelson.machine.work.LowPriority;
import dev.keelson.machine.work.ThreadPool;
import dev.keelson.server.api.call.Access;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.api.call.LinearizableReads;
import dev.keelson.server.api.call.Right;
import dev.keelson.server.api.call.UnaryHandler;
import dev.keelson.server.replication.replica.MemberFailure;
import dev.keelson.server.state.auth.AuthSession;
import dev.keelson.storage.mvcc.ReadView;
import io.grpc.MethodDescriptor;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Declares the methods of the Inspect service, and runs their reads on one thread of low priority
 * ("keelson-inspect"), so that they never delay a range. Thread-safe.
 */
public final class InspectCalls implements AutoCloseable {
  private static final int MAX_QUEUED = 32;
  private static final long CLOSE_SECONDS = 5;

  private final LinearizableReads reads;
  private final Access access;
  private final Supplier<ReadView> views;
  private final LongFunction<ResponseHeader> headers;
  private final Clock clock;
  private final ThreadPoolExecutor thread;

  /** The thread starts with the first call. */
  public InspectCalls(
      LinearizableReads reads,
      Supplier<ReadView> views,
      LongFunction<ResponseHeader> headers,
      Clock clock,
      MemberFailure failure) {
    this.reads = reads;
    this.access = reads.access();
    this.views = views;
    this.headers = headers;
    this.clock = clock;
    var named =
        Thread.ofPlatform()
            .daemon()
            .name("keelson-inspect")
            .uncaughtExceptionHandler((unused, bug) -> failure.callFailed(bug));
    this.thread =
        ThreadPool.of(
            1,
            MAX_QUEUED,
            work ->
                named.unstarted(
                    () -> {
                      LowPriority.ofThisThread();
                      work.run();
                    }));
  }

  /**
   * Declares a method with its gateway path. Learners serve it too.
   *
   * @param handler runs on the connection's thread, and may continue with {@link #read}
   */
  public static <Q, R> ApiMethod<Q, R> declare(
      MethodDescriptor<Q, R> descriptor, Right right, UnaryHandler<Q, R> handler) {
    var name = Objects.requireNonNull(descriptor.getBareMethodName()).toLowerCase(Locale.ROOT);
    return ApiMethod.unary(descriptor, unused -> true, handler)
        .path("keelson/inspect/" + name)
        .needs(right);
  }

  /** Declares a method that is one read of this member's data, by the caller's key permissions. */
  public <Q, R> ApiMethod<Q, R> reading(
      MethodDescriptor<Q, R> descriptor,
      Predicate<Q> linearizable,
      BiFunction<Q, Inspection, R> handler) {
    return declare(
        descriptor,
        Right.KEYS,
        (request, call, answer) -> {
          Runnable read = () -> read(call, answer, on -> handler.apply(request, on));
          if (linearizable.test(request)) {
            reads.begin(call, answer, () -> call.resume(read));
          } else {
            read.run();
          }
        });
  }

  /**
   * Identifies the caller, and responds with the result of a read on the Inspect thread.
   *
   * @param read checks the caller's permissions, and may throw {@link InspectException}
   */
  public <R> void read(CallContext call, Answer<R> answer, Function<Inspection, R> read) {
    access.require(
        session -> session.keyPermissions().refusal(),
        call,
        answer,
        session -> call.respondOn(thread, () -> run(call, session, answer, read)));
  }

  private <R> void run(
      CallContext call, AuthSession session, Answer<R> answer, Function<Inspection, R> read) {
    try {
      answer.success(withView(call, session, read));
    } catch (InspectException e) {
      answer.fail(e.code(), String.valueOf(e.getMessage()));
    }
  }

  private <R> R withView(CallContext call, AuthSession session, Function<Inspection, R> read) {
    try (var view = views.get()) {
      if (!access.stillHolds(session)) {
        throw new InspectException(EtcdError.AUTH_OLD_REVISION);
      }
      var header = headers.apply(view.revision());
      return read.apply(new Inspection(view, session, call.client(), new Budget(clock), header));
    }
  }

  /** Ends the read in progress, so that the store may be closed. */
  @Override
  public void close() {
    thread.shutdownNow();
    try {
      thread.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
