package dev.keelson.server.api.call;

import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.call.CallContext.Extent;
import dev.keelson.server.api.call.ClientAccount.Use;
import dev.keelson.server.api.call.MemoryWaiters.Ticket;
import dev.keelson.server.api.call.RangeThreads.Length;
import dev.keelson.server.api.fair.Flow;
import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.state.auth.Caller;
import dev.keelson.server.state.auth.Client;
import dev.keelson.storage.mvcc.CacheMissException;
import dev.keelson.storage.mvcc.ReadView;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.io.InputStream;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link CallScope} for both kinds of call. Only this class takes references to the
 * call's memory, and it pairs each with its release.
 */
abstract class ScopedCall<Q, R> extends ServerCall.Listener<InputStream>
    implements CallScope, Flow.Source {
  /** The assumed size of a stored value, or of one chunk of a range, before it is read. */
  private static final int LARGE_RESPONSE_BYTES = 2 << 20;

  @SuppressWarnings("rawtypes") // there is no class literal of a parameterized type
  private static final AtomicIntegerFieldUpdater<ScopedCall> FINISHED =
      AtomicIntegerFieldUpdater.newUpdater(ScopedCall.class, "finished");

  final ServerCall<InputStream, R> transport;
  final Metadata headers;
  final RequestPipeline<Q> pipeline;
  final CallEnvironment environment;
  final CallExecutor executor;
  final ClientAccount account;
  final CallMemory memory;
  final long startedNanos;

  /** The request of a method that takes only one, once it is parsed. */
  volatile Object request = CallAudit.NO_MESSAGE;

  /** 1 once the status of the call is decided. */
  private volatile int finished;

  private volatile boolean over;
  private @Nullable Executor endThrough;

  /** Set before the first read is passed to a thread. */
  private @Nullable LongConsumer readCost;

  /** Set on first use; threads that race compute equal values. */
  private @Nullable Client client;

  ScopedCall(ServerCall<InputStream, R> transport, Metadata headers, RequestPipeline<Q> pipeline) {
    this.transport = transport;
    this.headers = headers;
    this.pipeline = pipeline;
    this.environment = pipeline.environment();
    this.executor = ServiceBinder.executorOf(transport);
    this.account = ServiceBinder.accountOf(transport);
    this.memory = new CallMemory(account);
    this.startedNanos = pipeline.measures().callStarted();
  }

  /** Runs a step of the handler, and fails the call if it throws. */
  abstract void run(Runnable step);

  /** Sends the status, unless the call has one. */
  abstract void close(Status status);

  public final void fail(StatusCode code, String message) {
    close(RequestPipeline.status(code, message));
  }

  public final void fail(EtcdError error) {
    close(RequestPipeline.status(error));
  }

  /** True for the first caller, which decides the status. */
  final boolean finish() {
    return finished == 0 && FINISHED.compareAndSet(this, 0, 1);
  }

  final boolean isFinished() {
    return finished != 0;
  }

  /** Whether {@link #end} was called. */
  final boolean isOver() {
    return over;
  }

  /**
   * Runs the handler's cleanup and gives up the call's own reference, once. On the connection's
   * thread.
   */
  final void end(Runnable cleanup) {
    if (over) {
      return;
    }
    over = true;
    try {
      cleanup.run();
    } catch (RuntimeException e) {
      pipeline.failed(e);
    }
    memory.releaseBuffers();
    if (endThrough != null || memory.isQueued()) {
      charge(TransportMemory.of(transport));
    }
    if (endThrough == null) {
      memory.release();
    } else {
      endThrough.execute(memory::release);
    }
  }

  @Override
  public final void endThrough(Executor hub) {
    endThrough = hub;
  }

  @Override
  public final void resume(Runnable work) {
    if (memory.retain()) {
      executor.execute(releasing(work));
    }
  }

  @Override
  public final void resumeAfter(long millis, Runnable work) {
    if (memory.retain()) {
      executor.schedule(millis, releasing(work));
    }
  }

  /** Takes over a reference. */
  private Runnable releasing(Runnable work) {
    return () -> {
      try {
        if (!isCancelled()) {
          run(work);
        }
      } finally {
        memory.release();
      }
    };
  }

  /** Keeps the call charged until the task has run, which it does even after a cancellation. */
  final Runnable tracked(Runnable task) {
    if (!memory.retain()) {
      return task;
    }
    return () -> {
      try {
        task.run();
      } finally {
        memory.release();
      }
    };
  }

  /** False if the executor rejects the work. */
  final boolean offer(Executor thread, Runnable work) {
    if (memory.retain()) {
      try {
        thread.execute(releasing(work));
      } catch (RejectedExecutionException e) {
        memory.release();
        return false;
      }
    }
    return true;
  }

  @Override
  public final <T> Completion<T> track(Completion<T> callback) {
    return track(callback, true);
  }

  /** Only a cancellable callback lets its queue drop the work of a canceled call. */
  final <T> Completion<T> track(Completion<T> callback, boolean cancellable) {
    boolean retained = memory.retain();
    return new Completion<>() {
      @Override
      public void complete(Outcome<T> outcome) {
        try {
          callback.complete(outcome);
        } finally {
          if (retained) {
            memory.release();
          }
        }
      }

      @Override
      public boolean isCancelled() {
        return cancellable && ScopedCall.this.isCancelled();
      }

      @Override
      public boolean allowsResend() {
        return cancellable;
      }
    };
  }

  /**
   * Queues a read, which is skipped if the call is canceled by then. False if the queue is full.
   */
  final boolean offerRead(
      Extent extent, Consumer<ReadView> read, Consumer<RuntimeException> failed) {
    if (!memory.retain()) {
      return true;
    }
    var tracked = new TrackedRead(read, failed);
    if (extent == Extent.POINT) {
      executor.read(new CachedRead(tracked));
    } else if (!environment.readPool().offer(extent, this, tracked)) {
      tracked.release();
      return false;
    }
    return true;
  }

  /**
   * Queues one step of a read that keeps its own view. False if the queue is full.
   *
   * @param step returns the work for the connection's thread. If it is postponed, it throws and
   *     stays queued
   */
  final boolean offerStep(Flow flow, Length length, Function<ReadTurn, Runnable> step) {
    if (memory.retain()
        && !environment
            .readPool()
            .offer(
                flow,
                length,
                turn -> {
                  executor.executeInTurn(tracked(step.apply(turn)));
                  memory.release();
                })) {
      memory.release();
      return false;
    }
    return true;
  }

  /** Keeps a result charged until the connection's thread takes it, even if the call ends first. */
  final Runnable carrying(Use use, long bytes, Runnable delivery) {
    var reservation = account.reservation(use);
    reservation.set(bytes);
    return tracked(
        () -> {
          reservation.close();
          delivery.run();
        });
  }

  public final boolean hasResponseMemory() {
    return account.hasResponseMemory(LARGE_RESPONSE_BYTES);
  }

  public final boolean hasResultMemory() {
    return account.hasResultMemory(LARGE_RESPONSE_BYTES);
  }

  /**
   * Retries on the connection's thread once the condition holds. Fails the call instead if its
   * deadline has passed.
   *
   * @param earlier the ticket that the previous retry was given; null for the first wait
   */
  final void await(
      @Nullable Ticket earlier,
      boolean hasDeadline,
      BooleanSupplier isReady,
      Consumer<Ticket> retry) {
    var budget = environment.memoryBudget();
    var waiters = budget.waiters();
    var ticket =
        earlier != null
            ? earlier
            : waiters.ticket(hasDeadline ? budget.memoryTimeoutMillis() : Long.MAX_VALUE);
    if (waiters.hasExpired(ticket)) {
      resume(() -> fail(EtcdError.REQUEST_TOO_MANY_REQUESTS));
    } else if (memory.retain()) {
      waiters.add(
          ticket,
          executor,
          () -> over || isReady.getAsBoolean(),
          releasing(
              () -> {
                if (!over) {
                  retry.accept(ticket);
                }
              }));
    }
  }

  @Override
  public final void reportReadsTo(LongConsumer bytes) {
    readCost = bytes;
  }

  final void reportRead(long bytes) {
    if (readCost != null) {
      readCost.accept(bytes);
    }
  }

  @Override
  public final Credentials credentials() {
    return new Credentials.OfCall(headers, transport.getAttributes());
  }

  @Override
  public final Client client() {
    var known = client;
    if (known == null) {
      known = environment.access().clientOf(headers, transport.getAttributes());
      client = known;
    }
    return known;
  }

  public final void identified(Caller caller) {
    if (caller instanceof Caller.User user) {
      client = ConnectionAttributes.clientOf(transport.getAttributes()).named(user.name());
    }
  }

  @Override
  public final Flow flow() {
    return Flow.of(client(), request, account);
  }

  @Override
  public final void charge(long bytes) {
    memory.requests.add(bytes);
  }

  @Override
  public final void afterResponses(Runnable work) {
    executor.afterResponses(work);
  }

  @Override
  public final void afterReading(Runnable work) {
    executor.afterReading(work);
  }

  /** Tries a point read on the connection's thread, which must not wait for the disk. */
  private final class CachedRead implements ViewRead, BooleanSupplier {
    private final TrackedRead read;
    private boolean missed;
    private long missedNanos;

    CachedRead(TrackedRead read) {
      this.read = read;
    }

    @Override
    public void run(ReadView view) {
      view.readDiskOnlyIf(this);
      try {
        read.run(view);
        if (missed) {
          environment.readPool().missLatency.record(missedNanos);
        }
      } catch (CacheMissException e) {
        if (!environment.readPool().offer(Extent.POINT, ScopedCall.this, read)) {
          fail(EtcdError.STOPPED);
          read.release();
        }
      }
    }

    @Override
    public boolean getAsBoolean() {
      var latency = environment.readPool().missLatency;
      if (missed) {
        latency.record(missedNanos);
      }
      missedNanos = latency.now();
      missed = latency.isLow(missedNanos);
      return missed;
    }

    @Override
    public void failed(RuntimeException cause) {
      read.failed(cause);
    }
  }

  /** Takes over a reference. */
  private final class TrackedRead implements ViewRead {
    private final Consumer<ReadView> read;
    private final Consumer<RuntimeException> failed;
    private boolean released;

    TrackedRead(Consumer<ReadView> read, Consumer<RuntimeException> failed) {
      this.read = read;
      this.failed = failed;
    }

    /** After an exception, the read is either run again or failed. */
    @Override
    public void run(ReadView view) {
      if (!isCancelled() && !account.isClosed()) {
        read.accept(view);
      }
      release();
    }

    @Override
    public void scanned(long bytes) {
      reportRead(bytes);
    }

    @Override
    public void failed(RuntimeException cause) {
      try {
        failed.accept(cause);
      } finally {
        release();
      }
    }

    /** Closing the view can fail after the read has succeeded. */
    void release() {
      if (!released) {
        released = true;
        memory.release();
      }
    }
  }
}
