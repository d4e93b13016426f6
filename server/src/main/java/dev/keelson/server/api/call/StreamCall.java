package dev.keelson.server.api.call;

import dev.keelson.api.status.EtcdError;
import dev.keelson.server.api.call.CallContext.Extent;
import dev.keelson.server.api.call.ClientAccount.Use;
import dev.keelson.server.api.call.MemoryWaiters.Ticket;
import dev.keelson.server.health.StorageError;
import dev.keelson.server.state.auth.AuthSession;
import dev.keelson.server.support.LargeValueTurn;
import dev.keelson.storage.mvcc.ReadView;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A call with a stream of requests or responses. Its handler runs only on the connection's thread.
 */
final class StreamCall<Q, R> extends ScopedCall<Q, R> implements StreamSink<R> {
  /** The objects that a handler creates for each request. */
  private static final int REQUEST_BYTES = 256;

  private final StreamHandler<Q, R> handler;

  /** The sizes of the requests that the handler has not finished with, oldest first. */
  private final ArrayDeque<Long> requestSizes = new ArrayDeque<>(1);

  /** Null until the call is open. */
  private @Nullable StreamReceiver<Q> receiver;

  /** For a method whose right the pipeline checks. Other handlers have their own. */
  private @Nullable Permit permit;

  private volatile boolean followsChanges;
  private int requestedWhileOpening = 1;
  private boolean headersSent;

  /** Steps of the handler in progress. A step can cause another one. */
  private int depth;

  StreamCall(
      ServerCall<InputStream, R> transport,
      Metadata headers,
      RequestPipeline<Q> pipeline,
      StreamHandler<Q, R> handler) {
    super(transport, headers, pipeline);
    this.handler = handler;
  }

  /** Opens the call, or refuses it. */
  void start(boolean allowedOnLearner) {
    if (!memory.admitStream()) {
      fail(EtcdError.BUSY);
      return;
    }
    pipeline.passGate(
        this,
        allowedOnLearner,
        true,
        () -> {
          environment.streams().add(this, CallGate.needsLeader(headers));
          pipeline.authorize(this, this::open);
        });
  }

  private void open(Optional<AuthSession> session) {
    if (session.isPresent()) {
      permit = new Permit(environment.access(), () -> resume(this::checkPermission));
      permit.grant(session.get(), credentials());
    }
    receiver = handler.open(this);
    followsChanges = receiver.followsChanges();
    if (followsChanges) {
      environment.streams().addFollower(this);
    }
    transport.request(requestedWhileOpening);
  }

  private void checkPermission() {
    if (permit != null) {
      permit.refusal(pipeline::refusal).ifPresent(this::fail);
    }
  }

  @Override
  public void onMessage(InputStream message) {
    toReceiver(
        open -> {
          try {
            open.message(receive(message));
          } catch (StatusException e) {
            close(e.getStatus());
          }
        });
  }

  private Q receive(InputStream message) throws StatusException {
    byte[] bytes = pipeline.read(message);
    pipeline.measures().messageReceived(bytes.length);
    long size = REQUEST_BYTES + pipeline.parsedBytes(bytes);
    requestSizes.add(size);
    if (!memory.requests.add(size)) {
      throw environment.memoryBudget().exhausted().asException();
    }
    Q parsed = pipeline.parse(bytes);
    if (transport.getMethodDescriptor().getType().clientSendsOneMessage()) {
      request = parsed;
      var unused = client(); // its token may expire before the stream ends
    }
    var load = environment.measures().load();
    if (load != null) {
      load.received(this, parsed, bytes.length);
    }
    return parsed;
  }

  @Override
  public void onHalfClose() {
    toReceiver(StreamReceiver::halfClosed);
  }

  @Override
  public void onReady() {
    toReceiver(StreamReceiver::writable);
  }

  private void toReceiver(Consumer<StreamReceiver<Q>> event) {
    var open = receiver;
    if (open != null && !isFinished()) {
      run(() -> event.accept(open));
    }
  }

  @Override
  public void onComplete() {
    onCancel();
  }

  @Override
  public void onCancel() {
    if (finish()) {
      pipeline.ended(
          this, Status.Code.CANCELLED, CallAudit.Interruptible.of(transport), CallAudit.NO_MESSAGE);
    }
    endIfIdle();
  }

  /** Also true if the member has ended the stream. */
  @Override
  public boolean isCancelled() {
    return isFinished();
  }

  @Override
  void run(Runnable step) {
    depth++;
    try {
      step.run();
      chargeHandler();
    } catch (RuntimeException e) {
      pipeline.failed(e);
      fail(StorageError.of(e).callError());
    } finally {
      depth--;
    }
    endIfIdle();
  }

  private void chargeHandler() {
    if (receiver != null) {
      memory.setHandler(receiver.stateBytes(), receiver.unsentBytes());
    }
  }

  /** The handler learns of the end only after its own steps have returned. */
  private void endIfIdle() {
    if (isFinished() && depth == 0) {
      end(this::cleanUp);
    }
  }

  private void cleanUp() {
    environment.streams().remove(this);
    if (permit != null) {
      permit.close();
    }
    if (receiver != null) {
      receiver.ended();
    }
  }

  @Override
  public <T> void read(
      Extent extent, Function<ReadView, T> read, Consumer<T> then, Consumer<EtcdError> failed) {
    if (!offerRead(
        extent, view -> deliver(read.apply(view), 0, then), cause -> readFailed(cause, failed))) {
      resume(() -> failed.accept(EtcdError.REQUEST_TOO_MANY_REQUESTS));
    }
  }

  @Override
  public <T> void readResponse(ResponseRead<T> read, Consumer<T> then, Consumer<EtcdError> failed) {
    new Attempts<>(read, then, failed).start(null);
  }

  private <T> void deliver(T result, long bytes, Consumer<T> then) {
    executor.executeInTurn(
        carrying(
            Use.OUTPUT,
            bytes,
            () -> {
              if (!isFinished()) {
                run(() -> then.accept(result));
              }
            }));
  }

  private void readFailed(RuntimeException cause, Consumer<EtcdError> failed) {
    pipeline.failed(cause);
    resume(() -> failed.accept(StorageError.of(cause).callError()));
  }

  @Override
  public boolean isWritable() {
    return !isFinished() && transport.isReady();
  }

  @Override
  public void send(R message) {
    checkPermission();
    if (isFinished()) {
      return;
    }
    if (!headersSent) {
      headersSent = true;
      transport.sendHeaders(new Metadata());
    }
    int size = EncodedAnswer.sizeOf(message);
    if (size > ClientAccount.SMALL_BYTES) {
      chargeHandler(); // the transport charges the message from now on
    }
    pipeline.measures().messageSent(message);
    reportRead(size);
    var load = environment.measures().load();
    if (load != null) {
      load.sent(this, message);
    }
    transport.sendMessage(message);
  }

  @Override
  public void requestMore(int count) {
    if (isFinished()) {
      return;
    }
    chargeHandler(); // it may have kept parts of these requests
    for (int done = 0; done < count && !requestSizes.isEmpty(); done++) {
      memory.requests.add(-requestSizes.remove());
    }
    if (receiver == null) {
      // Messages that arrived while the call waited would be read now, and lost.
      requestedWhileOpening += count;
    } else {
      transport.request(count);
    }
  }

  @Override
  public void complete() {
    close(Status.OK);
  }

  @Override
  void close(Status status) {
    if (finish()) {
      pipeline.ended(this, status.getCode(), status, CallAudit.NO_MESSAGE);
      transport.close(status, new Metadata());
    }
  }

  @Override
  public void audit(Object one, Optional<EtcdError> refusal) {
    pipeline.audit(
        this, one, CallAudit.NO_MESSAGE, refusal.map(RequestPipeline::status).orElse(Status.OK));
  }

  /** The attempts of one {@link #readResponse}. The call holds no result while it waits. */
  private final class Attempts<T> {
    private final ResponseRead<T> read;
    private final Consumer<T> then;
    private final Consumer<EtcdError> failed;
    private boolean isLarge;

    Attempts(ResponseRead<T> read, Consumer<T> then, Consumer<EtcdError> failed) {
      this.read = read;
      this.then = then;
      this.failed = failed;
      this.isLarge = read.expectedBytes() > 0;
    }

    void start(@Nullable Ticket ticket) {
      if (lacksMemory()) {
        awaitMemory(ticket);
      } else if (!offerRead(
          Extent.RANGE, view -> load(view, ticket), cause -> readFailed(cause, failed))) {
        if (followsChanges) {
          await(ticket, false, () -> environment.readPool().accepts(flow()), this::start);
        } else {
          resume(() -> failed.accept(EtcdError.REQUEST_TOO_MANY_REQUESTS));
        }
      }
    }

    private void load(ReadView view, @Nullable Ticket ticket) {
      // The result is charged before another thread may load a very large value.
      try (var turn = new LargeValueTurn()) {
        turn.take(read.expectedBytes());
        if (lacksMemory()) { // earlier reads in the queue have taken it
          awaitMemory(ticket);
          return;
        }
        T result;
        try (var loading = environment.memoryBudget().readMemory()) {
          result = read.read().apply(view, loading);
        }
        long bytes = read.size().applyAsLong(result);
        if (read.expectedBytes() == 0
            && bytes > ClientAccount.SMALL_BYTES
            && !hasResponseMemory()) {
          awaitMemory(ticket);
        } else {
          deliver(result, bytes, then);
        }
      }
    }

    private boolean lacksMemory() {
      return isLarge && !hasResponseMemory();
    }

    private void awaitMemory(@Nullable Ticket ticket) {
      isLarge = true;
      await(ticket, !followsChanges, StreamCall.this::hasResponseMemory, this::start);
    }
  }
}
