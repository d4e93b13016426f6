package dev.keelson.server.api.call;

import dev.keelson.api.etcdserverpb.AuthenticateRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.call.MemoryWaiters.Ticket;
import dev.keelson.server.health.StorageError;
import dev.keelson.server.replication.replica.Completion;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.state.apply.ApplyResult;
import dev.keelson.storage.mvcc.KeyValue;
import dev.keelson.storage.mvcc.ReadMemory;
import dev.keelson.storage.mvcc.ReadView;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A call with one request and one response. The response may come from any thread. */
final class UnaryCall<Q, R> extends ScopedCall<Q, R> implements CallContext, Answer<R> {
  /** A larger request that finds no memory is rejected without being parsed. */
  private static final int MAX_LIGHT_BYTES = 256 << 10;

  /** A boxed number and its place in a list. */
  private static final long LEASE_ID_BYTES = 32;

  private static final byte[] NO_MESSAGE = {};
  private static final Status MISSING_REQUEST =
      Status.INTERNAL.withDescription("no request message for a unary call");

  private final UnaryMethod<Q, R> method;
  private final CallReads reads = new CallReads(this);
  private final long begunNanos;

  /** Why the messages so far are not a request. It is sent when the client has sent its last. */
  private @Nullable Status invalid = MISSING_REQUEST;

  private byte[] message = NO_MESSAGE;
  private boolean received;
  private int receivedBytes;
  private long sentBytes;
  private volatile boolean returnsValues;
  private Runnable cleanup = () -> {};

  UnaryCall(
      ServerCall<InputStream, R> transport,
      Metadata headers,
      RequestPipeline<Q> pipeline,
      UnaryMethod<Q, R> method) {
    super(transport, headers, pipeline);
    this.method = method;
    this.begunNanos = environment.slowCalls().begin();
  }

  @Override
  public void onMessage(InputStream stream) {
    if (received) {
      invalid = Status.INTERNAL.withDescription("more than one request message for a unary call");
      return;
    }
    received = true;
    try {
      byte[] bytes = pipeline.read(stream);
      if (memory.input.setRequest(bytes.length)) {
        pipeline.measures().messageReceived(bytes.length);
        receivedBytes = bytes.length;
        message = bytes;
        invalid = null;
      } else {
        memory.input.close();
        refuseForMemory();
      }
    } catch (StatusException e) {
      invalid = e.getStatus();
    }
  }

  @Override
  public void onHalfClose() {
    byte[] bytes = message;
    message = NO_MESSAGE;
    memory.input.close();
    try {
      if (invalid == null) {
        admit(bytes);
      } else {
        close(invalid);
      }
    } catch (StatusException e) {
      close(e.getStatus());
    }
  }

  private void admit(byte[] bytes) throws StatusException {
    long size = pipeline.parsedBytes(bytes);
    boolean admitted = memory.admitRequest(size, account.isLight(0));
    if (!admitted && size > MAX_LIGHT_BYTES) {
      refuseForMemory();
      return;
    }
    Q parsed = pipeline.parse(bytes);
    request = parsed;
    // A connection that floods one prefix may also carry the requests for others.
    if (!admitted
        && !(environment.memoryBudget().isLight(flow(), size) && memory.admitRequest(size, true))) {
      refuseForMemory();
      return;
    }
    // A client logs in before it resumes a stream, so a login waits for a leader as the stream
    // does.
    pipeline.passGate(
        this,
        method.allowedOnLearner().test(parsed),
        parsed instanceof AuthenticateRequest,
        () -> pipeline.authorize(this, unused -> method.handler().handle(parsed, this, this)));
  }

  private void refuseForMemory() {
    boolean isLogin = method.right() == Right.NONE;
    fail(isLogin ? EtcdError.BUSY : EtcdError.REQUEST_TOO_MANY_REQUESTS);
  }

  @Override
  public void onComplete() {
    if (!isFinished()) { // the transport has refused the request
      pipeline.audit(this, request, CallAudit.NO_MESSAGE, CallAudit.Interruptible.of(transport));
    }
    end(this::cleanUp);
  }

  @Override
  public void onCancel() {
    settle(CallAudit.Interruptible.of(transport), CallAudit.NO_MESSAGE);
    end(this::cleanUp);
  }

  private void cleanUp() {
    message = NO_MESSAGE;
    reads.close();
    cleanup.run();
  }

  @Override
  public void onReady() {
    reads.writable();
  }

  @Override
  public boolean isCancelled() {
    return transport.isCancelled();
  }

  @Override
  void run(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      failUnexpectedly(e);
    }
  }

  @Override
  public void whenOver(Runnable work) {
    if (isOver()) {
      work.run();
    } else {
      cleanup = work;
      memory.park();
    }
  }

  @Override
  public CallContext detached() {
    return new DetachedCall(this, false);
  }

  @Override
  public CallContext detachedOnceProposed() {
    return new DetachedCall(this, true);
  }

  @Override
  public <T> Completion<T> onOutcome(Consumer<Outcome<T>> next) {
    return track(
        outcome -> {
          long bytes = valueBytes(outcome);
          if (returnsValues && bytes > ClientAccount.SMALL_BYTES) {
            account.resultSeen(bytes);
          }
          if (bytes <= ClientAccount.SMALL_BYTES || (!isCancelled() && chargeResult(bytes))) {
            resume(() -> next.accept(outcome));
          }
        });
  }

  /** The stored data in a result. A small request can ask for many megabytes. */
  static long valueBytes(Outcome<?> outcome) {
    return switch (outcome instanceof Outcome.Success<?>(var value) ? value : null) {
      case ApplyResult.PutDone done -> footprint(done.previous());
      case ApplyResult.DeleteDone done -> footprint(done.previous());
      case ApplyResult.TxnDone done -> done.response().getSerializedSize();
      case List<?> leaseIds -> LEASE_ID_BYTES * leaseIds.size();
      case null, default -> 0;
    };
  }

  private static long footprint(List<KeyValue> values) {
    long bytes = 0;
    for (var value : values) {
      bytes += ReadMemory.footprint(value);
    }
    return bytes;
  }

  @Override
  public void proposeWithResult(Runnable write) {
    returnsValues = true;
    reserveResult(write, null);
  }

  private void reserveResult(Runnable write, @Nullable Ticket ticket) {
    long expected = expectedResultBytes();
    if (expected == 0 || (account.mayReserveResult(expected) && memory.building.set(expected))) {
      write.run();
      return;
    }
    memory.building.set(0);
    await(
        ticket,
        true,
        () -> {
          long bytes = expectedResultBytes();
          return bytes == 0 || (account.mayReserveResult(bytes) && account.admits(bytes));
        },
        next -> reserveResult(write, next));
  }

  private long expectedResultBytes() {
    return account.expectedResultBytes(environment.maxMessageBytes());
  }

  /** False if there is no memory for the result, which has failed the call. */
  private boolean chargeResult(long bytes) {

    if (memory.building.set(bytes) && !account.isClosed()) {
      return true;
    }
    memory.building.close();
    close(environment.memoryBudget().exhausted()); // not "too many requests": a write is applied
    return false;
  }

  @Override
  public void read(Extent extent, Consumer<ReadView> read) {
    reads.read(extent, read);
  }

  @Override
  public void readOrStream(Extent extent, Consumer<ReadView> read, AnswerSource.Opener opener) {
    reads.readOrStream(extent, read, opener);
  }

  @Override
  public void stream(AnswerSource.Opener opener) {
    resume(() -> reads.stream(opener));
  }

  @Override
  public void respondOn(Executor thread, Runnable work) {
    if (!hasResponseMemory() || !offer(thread, work)) {
      fail(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    }
  }

  @Override
  public void success(R response) {
    int size = EncodedAnswer.sizeOf(response);
    boolean large = size > ClientAccount.SMALL_BYTES;
    if (large && reads.readsPoints() && !account.hasResponseMemory(size)) {
      fail(EtcdError.REQUEST_TOO_MANY_REQUESTS);
      return;
    }
    if (returnsValues) {
      account.resultSeen(size);
    }
    reads.releaseMemory();
    sentBytes = size;
    reportRead(size);
    if ((large && !chargeResult(size)) || !settle(Status.OK, response)) {
      return;
    }
    pipeline.measures().messageSent(response);
    beginResponse();
    var status = send(response);
    memory.building.close();
    memory.output.set(size);
    transport.close(status, new Metadata());
  }

  /** Sends a part of a streamed response, and ends the call after the last one. */
  @SuppressWarnings("unchecked") // the transports accept parts in place of any response
  void sendPart(AnswerPart part) {
    if (part.isFirst()) {
      beginResponse();
    }
    pipeline.measures().messageSent(part);
    reportRead(part.size());
    sentBytes += part.size();
    ((ServerCall<InputStream, Object>) transport).sendMessage(part);
    if (part.isLast()) {
      close(Status.OK);
    }
  }

  /** A client that does not read its responses must not keep the requests of others out. */
  private void beginResponse() {
    memory.leaveRequestShare();
    transport.sendHeaders(new Metadata());
  }

  /** A list reads its values while it is encoded, and may find a corrupt file only then. */
  private Status send(R response) {
    try {
      transport.sendMessage(response);
      return Status.OK;
    } catch (RuntimeException e) {
      return reportUnexpected(e);
    }
  }

  @Override
  void close(Status status) {
    if (settle(status, CallAudit.NO_MESSAGE)) {
      transport.close(status, new Metadata());
    }
  }

  /** Records the first status. Returns whether it must be sent. */
  private boolean settle(Status status, Object response) {
    if (!finish()) {
      return false;
    }
    boolean isAwaited = !isCancelled();
    var seen = isAwaited ? status.getCode() : Status.Code.CANCELLED;
    var load = environment.measures().load();
    if (load != null) {
      load.ended(this, method.name(), request, seen, begunNanos, receivedBytes, sentBytes);
    }
    environment
        .slowCalls()
        .ended(method.name(), begunNanos, request, transport.getAttributes(), seen);
    pipeline.ended(this, seen, status, response);
    return isAwaited;
  }

  void failUnexpectedly(RuntimeException cause) {
    close(reportUnexpected(cause));
  }

  /** Clients repeat a read on another member after UNAVAILABLE. */
  private Status reportUnexpected(RuntimeException cause) {
    pipeline.failed(cause);
    if (cause instanceof RejectedExecutionException) { // no thread can start now
      return RequestPipeline.status(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    }
    return StorageError.of(cause).isBadFile()
        ? RequestPipeline.status(StatusCode.UNAVAILABLE, EtcdError.MEMBER_CORRUPT.message())
        : RequestPipeline.status(EtcdError.INTERNAL_ERROR);
  }
}
