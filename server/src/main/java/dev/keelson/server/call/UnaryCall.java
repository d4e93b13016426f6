package dev.keelson.server.call;

import com.google.protobuf.MessageLite;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.apply.AnswerTooLargeException;
import dev.keelson.server.auth.AuthSession;
import dev.keelson.server.call.ServiceBinder.UnaryCalls;
import dev.keelson.storage.mvcc.ReadView;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One unary call, between the gRPC library and its handler. What the library tells of it comes on
 * its connection's thread; its answer may come from any.
 */
final class UnaryCall<Q, R> extends ServerCall.Listener<InputStream>
    implements CallContext, Answer<R> {
  /** Answers below this size are not worth counting. */
  private static final int SMALL_ANSWER_BYTES = 64 << 10;

  @SuppressWarnings("rawtypes") // there is no class literal of a parameterized type
  private static final AtomicIntegerFieldUpdater<UnaryCall> ANSWERED =
      AtomicIntegerFieldUpdater.newUpdater(UnaryCall.class, "answered");

  @SuppressWarnings("rawtypes")
  private static final AtomicIntegerFieldUpdater<UnaryCall> HELD =
      AtomicIntegerFieldUpdater.newUpdater(UnaryCall.class, "held");

  /** The call is over: what its answer held from now on would never be released. */
  private static final int CLOSED = -1;

  private final ServerCall<InputStream, R> call;
  private final Metadata headers;
  private final UnaryMethod<Q, R> method;
  private final UnaryCalls<Q, R> all;
  private final CallEnvironment environment;
  private final CallLane lane;
  private final long startedNanos;
  private final long begunNanos;

  /** What the end of the client's messages sets off; what it is depends on what they were. */
  private Runnable begin = this::refuseMissingRequest;

  private boolean received;
  private boolean over;

  /** What a handler wants done in the end. */
  private Runnable atEnd = () -> {};

  private boolean admitted;

  /** It reads few keys, whose values count only once they are answered. */
  private boolean readsPoints;

  private int requestBytes;

  /** The request, once it is read. */
  private Object asked = "";

  private volatile int answered;

  /** Bytes of a large answer that the client has not taken yet. */
  private volatile int held;

  UnaryCall(
      ServerCall<InputStream, R> call, Metadata headers, UnaryCalls<Q, R> all, CallLane lane) {
    this.call = call;
    this.headers = headers;
    this.method = all.method();
    this.all = all;
    this.environment = all.environment();
    this.lane = lane;
    this.startedNanos = all.measures().callStarted();
    this.begunNanos = environment.slowCalls().begin();
  }

  @Override
  public void onMessage(InputStream message) {
    if (received) {
      begin = () -> fail(StatusCode.INTERNAL, "more than one request message for a unary call");
      return;
    }
    received = true;
    try {
      begin = receive(message);
    } catch (IOException e) {
      begin = () -> fail(StatusCode.INTERNAL, "grpc: error unmarshalling request");
    }
  }

  private Runnable receive(InputStream message) throws IOException {
    int max = environment.maxMessageBytes();
    if (message instanceof KnownLength) {
      int size = message.available();
      if (size > max) {
        return () -> failTooLarge(size);
      }
      requestBytes = size;
      all.measures().messageReceived(size);
      var request = all.reader().read(message, size);
      return () -> start(request);
    }
    // Compressed: its size is known only when it is read.
    byte[] bytes = message.readNBytes(max + 1);
    if (bytes.length > max) {
      return () -> failTooLarge(bytes.length);
    }
    requestBytes = bytes.length;
    all.measures().messageReceived(bytes.length);
    var request = all.reader().parse(bytes);
    return () -> start(request);
  }

  @Override
  public void onHalfClose() {
    begin.run();
  }

  private void start(Q request) {
    asked = request;
    var refusal = environment.gate().refuse(headers, method.allowedOnLearner().test(request));
    if (refusal.isPresent()) {
      fail(refusal.get());
      return;
    }
    admitted = environment.admission().admitCall(requestBytes);
    if (!admitted) {
      boolean isLogin = method.right() == Right.NONE;
      fail(isLogin ? EtcdError.BUSY : EtcdError.REQUEST_TOO_MANY_REQUESTS);
      return;
    }
    try {
      switch (method.right()) {
        case USER -> require(AuthSession::anonymousRefusal, request);
        case ADMIN -> require(AuthSession::adminRefusal, request);
        case NONE, KEYS, COMMAND, ACCOUNT, PARTS -> handle(request);
      }
    } catch (RuntimeException e) {
      failUnexpectedly(e);
    }
  }

  private void require(Function<AuthSession, Optional<EtcdError>> check, Q request) {
    environment.access().require(check, this, this, _ -> handle(request));
  }

  private void handle(Q request) {
    method.handler().handle(request, this, this);
  }

  @Override
  public void onComplete() {
    release();
  }

  @Override
  public void onCancel() {
    settle(Status.Code.CANCELLED);
    release();
  }

  private void release() {
    over = true;
    atEnd.run();
    if (admitted) {
      environment.admission().releaseCall(requestBytes);
    }
    int answerBytes = HELD.getAndSet(this, CLOSED);
    if (answerBytes > 0) {
      environment.admission().releaseAnswer(answerBytes);
    }
  }

  @Override
  public boolean isCancelled() {
    return call.isCancelled();
  }

  @Override
  public void resume(Runnable work) {
    lane.execute(() -> runUnlessCancelled(work));
  }

  @Override
  public void resumeAfter(long millis, Runnable work) {
    lane.schedule(millis, () -> runUnlessCancelled(work));
  }

  @Override
  public void whenOver(Runnable work) {
    if (over) {
      work.run();
    } else {
      atEnd = work;
    }
  }

  @Override
  public CallContext detached() {
    return new Detached();
  }

  @Override
  public boolean hasAnswerMemory() {
    return environment.admission().hasOutboundMemory();
  }

  @Override
  public Credentials credentials() {
    return new Credentials.OfCall(headers, call.getAttributes());
  }

  private void runUnlessCancelled(Runnable work) {
    if (!isCancelled()) {
      run(work);
    }
  }

  private void run(Runnable work) {
    try {
      work.run();
    } catch (RuntimeException e) {
      failUnexpectedly(e);
    }
  }

  @Override
  public void read(Extent extent, Consumer<ReadView> read) {
    switch (extent) {
      case POINT -> {
        readsPoints = true;
        lane.read(new CallRead(read));
      }
      case RANGE -> readRange(read, environment.admission().roomPatienceMillis());
      case EVERYTHING, COPY -> readBounded(extent, read, this::fail);
    }
  }

  /**
   * Reads once the answers of others leave room. To be refused costs a client more than to wait: it
   * asks for the same again.
   */
  private void readRange(Consumer<ReadView> read, long patienceMillis) {
    readBounded(
        Extent.RANGE,
        read,
        error -> {
          if (error == EtcdError.REQUEST_TOO_MANY_REQUESTS && patienceMillis > 0) {
            long wait = Admission.ROOM_LOOK_MILLIS;
            resumeAfter(wait, () -> readRange(read, patienceMillis - wait));
          } else {
            fail(error);
          }
        });
  }

  /** The answer is in the connection's buffers, and counted there, when the read returns. */
  private void readBounded(Extent extent, Consumer<ReadView> read, Consumer<EtcdError> refused) {
    var bounded =
        new CallRead(
            view -> {
              try (var memory = environment.admission().readMemory()) {
                read.accept(new BoundedView(view, memory));
              } catch (AnswerTooLargeException e) {
                refused.accept(e.error());
              }
            });
    if (!hasAnswerMemory() || !environment.readPool().offer(extent, bounded)) {
      refused.accept(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    }
  }

  @Override
  public void success(R response) {
    int largeBytes = largeBytes(response);
    if (largeBytes > 0 && readsPoints && !hasAnswerMemory()) {
      fail(EtcdError.REQUEST_TOO_MANY_REQUESTS);
      return;
    }
    if (!settle(Status.Code.OK)) {
      return;
    }
    all.measures().messageSent(response);
    if (largeBytes > 0) {
      hold(largeBytes);
    }
    call.sendHeaders(new Metadata());
    call.close(send(response), new Metadata());
  }

  /** A list reads its values while it is encoded, and may meet a damaged file only then. */
  private Status send(R response) {
    try {
      call.sendMessage(response);
      return Status.OK;
    } catch (RuntimeException e) {
      environment.failures().callFailed(method.name(), e);
      return Status.INTERNAL.withDescription(EtcdError.INTERNAL_ERROR.message());
    }
  }

  /** 0 for an answer that is not worth counting. */
  private static int largeBytes(Object response) {
    int size =
        switch (response) {
          case MessageLite message -> message.getSerializedSize(); // kept in the message
          case EncodedAnswer encoded -> encoded.size();
          default -> 0; // no other kind of answer exists, but for tests
        };
    return size > SMALL_ANSWER_BYTES ? size : 0;
  }

  /** A large answer counts until the client has taken it, or gone. */
  private void hold(int bytes) {
    environment.admission().holdAnswer(bytes);
    if (held == CLOSED || !HELD.compareAndSet(this, 0, bytes)) {
      environment.admission().releaseAnswer(bytes);
    }
  }

  @Override
  public void fail(StatusCode code, String message) {
    close(Status.fromCodeValue(code.number()).withDescription(message));
  }

  private void close(Status status) {
    if (settle(status.getCode())) {
      call.close(status, new Metadata());
    }
  }

  /** True once, and only while the client waits. */
  private boolean settle(Status.Code code) {
    if (answered != 0 || !ANSWERED.compareAndSet(this, 0, 1)) {
      return false;
    }
    boolean listened = !call.isCancelled();
    var end = listened ? code : Status.Code.CANCELLED;
    all.measures().callEnded(end, startedNanos);
    environment.slowCalls().ended(method.name(), begunNanos, asked, call.getAttributes(), end);
    return listened;
  }

  private void failUnexpectedly(RuntimeException cause) {
    environment.failures().callFailed(method.name(), cause);
    fail(EtcdError.INTERNAL_ERROR);
  }

  private void failTooLarge(int size) {
    fail(
        StatusCode.RESOURCE_EXHAUSTED,
        RequestChecks.messageTooLarge(size, environment.maxMessageBytes()));
  }

  private void refuseMissingRequest() {
    fail(StatusCode.INTERNAL, "no request message for a unary call");
  }

  /** The call, but that its end changes nothing. */
  private final class Detached implements CallContext {
    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public void resume(Runnable work) {
      lane.execute(() -> UnaryCall.this.run(work));
    }

    @Override
    public void resumeAfter(long millis, Runnable work) {
      lane.schedule(
          millis,
          () -> {
            if (!over) {
              UnaryCall.this.run(work);
            }
          });
    }

    @Override
    public void whenOver(Runnable work) {
      UnaryCall.this.whenOver(work);
    }

    @Override
    public CallContext detached() {
      return this;
    }

    @Override
    public boolean hasAnswerMemory() {
      return UnaryCall.this.hasAnswerMemory();
    }

    @Override
    public Credentials credentials() {
      return UnaryCall.this.credentials();
    }

    @Override
    public void read(Extent extent, Consumer<ReadView> read) {
      UnaryCall.this.read(extent, read);
    }
  }

  /** A read of this call; one whose client has gone costs nothing more. */
  private final class CallRead implements ViewRead {
    private final Consumer<ReadView> read;

    CallRead(Consumer<ReadView> read) {
      this.read = read;
    }

    @Override
    public void run(ReadView view) {
      if (!isCancelled()) {
        read.accept(view);
      }
    }

    @Override
    public void failed(RuntimeException cause) {
      failUnexpectedly(cause);
    }
  }
}
