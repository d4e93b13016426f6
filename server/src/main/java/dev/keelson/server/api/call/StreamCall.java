package dev.keelson.server.api.call;

import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.call.CallContext.Extent;
import dev.keelson.server.api.call.ClientAccount.Use;
import dev.keelson.server.api.call.ServiceBinder.StreamCalls;
import dev.keelson.server.api.fair.Flow;
import dev.keelson.server.state.auth.AuthSession;
import dev.keelson.server.state.auth.Client;
import dev.keelson.storage.mvcc.ReadView;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One streaming call, between the gRPC library and its handler. All of it happens on the thread of
 * its connection; other threads come in through {@link #execute}.
 */
final class StreamCall<Q, R> extends ServerCall.Listener<InputStream> implements StreamSink<R> {
  /** Between two looks for the first leader of a member that has just started. */
  static final long LEADER_WAIT_MILLIS = 20;

  /** The objects of a handler, such as a watch stream's queues. */
  private static final int HANDLER_BYTES = 1 << 10;

  /** What a handler builds around each request while it works on it. */
  private static final int REQUEST_BYTES = 256;

  /** The largest piece of a range that a handler sends at once. */
  private static final int PIECE_BYTES = 2 << 20;

  private final ServerCall<InputStream, R> call;
  private final Metadata headers;
  private final StreamCalls<Q, R> method;
  private final CallEnvironment environment;
  private final CallLane lane;
  private final ClientAccount account;
  private final Holding handlerState;
  private final Holding handlerResponses;

  /** The requests that the handler has not finished with, and their sizes, oldest first. */
  private final Holding requests;

  private final ArrayDeque<Long> requestSizes = new ArrayDeque<>(1);

  /** One for the open call, and one for each queue that refers to it. */
  private final AtomicInteger references = new AtomicInteger(1);

  /** One for the open call, and one for each read whose result may still wait for its turn. */
  private final AtomicInteger responseReferences = new AtomicInteger(1);

  private StreamReceiver<Q> receiver = new NoReceiver<>();

  /** For a method whose right this class checks. Other handlers have their own. */
  private @Nullable Permit permit;

  private Runnable checkPermission = () -> {};
  private long startedNanos;
  private int requestedWhileOpening;
  private boolean admitted;
  private boolean headersSent;
  private boolean closed;
  private volatile boolean ended;

  /** The request that determines the flow of the reads. */
  private volatile Object subject = "";

  /** Set before the first read is handed to a thread. */
  private @Nullable LongConsumer readCost;

  /** The request of a method that takes only one, for the audit log. */
  private Object onlyRequest = CallAudit.NO_MESSAGE;

  /** Set on first use; threads that race compute equal values. */
  private @Nullable Client client;

  /** Handler calls under way: what a handler sets off may lead back into it. */
  private int depth;

  StreamCall(
      ServerCall<InputStream, R> call, Metadata headers, StreamCalls<Q, R> method, CallLane lane) {
    this.call = call;
    this.headers = headers;
    this.method = method;
    this.environment = method.environment();
    this.lane = lane;
    this.account = ServiceBinder.accountOf(call);
    this.handlerState = account.holding(Use.STATE);
    this.handlerResponses = account.holding(Use.OUTPUT);
    this.requests = account.holding(Use.STATE);
  }

  /** Lets the call begin, or refuses it. */
  void start() {
    startedNanos = method.measures().callStarted();
    admitted = environment.admission().admitStream(account.isLight(0));
    if (admitted && requests.set(HANDLER_BYTES)) {
      pass();
    } else {
      fail(EtcdError.BUSY);
    }
  }

  private void pass() {
    var refusal = environment.gate().refuse(headers, method.allowedOnLearner());
    if (refusal.isPresent()) {
      if (refusal.get() == EtcdError.NO_LEADER && environment.streams().awaitsFirstLeader()) {
        executeAfter(LEADER_WAIT_MILLIS, this::pass);
      } else {
        fail(refusal.get());
      }
      return;
    }
    environment.streams().add(this, CallGate.needsLeader(headers));
    switch (method.right()) {
      case USER -> require(AuthSession::anonymousRefusal);
      case ADMIN -> require(AuthSession::adminRefusal);
      case NONE, KEYS, COMMAND, ACCOUNT, PARTS -> open();
    }
  }

  private void require(Function<AuthSession, Optional<EtcdError>> check) {
    environment
        .access()
        .identify(
            credentials(),
            this::executeAfter,
            this::fail,
            session ->
                check.apply(session).ifPresentOrElse(this::fail, () -> open(session, check)));
  }

  private void open(AuthSession session, Function<AuthSession, Optional<EtcdError>> check) {
    var granted = new Permit(environment.access(), () -> execute(checkPermission));
    permit = granted;
    checkPermission = () -> granted.refusal(check).ifPresent(this::fail);
    granted.grant(session, credentials());
    open();
  }

  private void open() {
    requestedWhileOpening = 1;
    enter(() -> receiver = method.handler().open(this));
    if (!closed && receiver.followsChanges()) {
      environment.streams().addFollower(this);
    }
    call.request(requestedWhileOpening);
  }

  @Override
  public void onMessage(InputStream message) {
    if (closed) {
      return;
    }
    enter(
        () -> {
          try {
            receive(message);
          } catch (IOException e) {
            fail(StatusCode.INTERNAL, "grpc: error unmarshalling request");
          }
        });
  }

  private void receive(InputStream message) throws IOException {
    int max = environment.maxMessageBytes();
    if (message instanceof KnownLength && message.available() > max) {
      failTooLarge(message.available());
      return;
    }
    // A compressed message's size is known only when it is read.
    byte[] bytes = MessageBytes.read(message, max + 1);
    if (bytes.length > max) {
      failTooLarge(bytes.length);
      return;
    }
    method.measures().messageReceived(bytes.length);
    long objectBytes = method.reader().objectBytes(bytes);
    if (objectBytes > environment.admission().maxParsedBytes()) {
      fail(EtcdError.REQUEST_TOO_LARGE);
      return;
    }
    long size = REQUEST_BYTES + bytes.length + objectBytes;
    requestSizes.add(size);
    if (requests.add(size)) {
      var request = method.reader().parse(bytes);
      subject = request instanceof RangeRequest ? request : subject;

      if (call.getMethodDescriptor().getType().clientSendsOneMessage()) {
        onlyRequest = request;
        var unused = client(); // its token may expire before the stream ends
      }
      var load = environment.measures().load();
      if (load != null) {
        load.received(this, request, bytes.length);
      }
      receiver.message(request);
    } else {
      close(environment.admission().exhausted());
    }
  }

  private void failTooLarge(int size) {
    fail(
        StatusCode.RESOURCE_EXHAUSTED,
        RequestChecks.messageTooLarge(size, environment.maxMessageBytes()));
  }

  @Override
  public void onHalfClose() {
    if (!closed) {
      enter(receiver::halfClosed);
    }
  }

  @Override
  public void onReady() {
    if (!closed) {
      enter(receiver::writable);
    }
  }

  @Override
  public void onComplete() {
    over();
  }

  @Override
  public void onCancel() {
    over();
  }

  private void over() {
    if (!closed) {
      closed = true;
      method.measures().callEnded(Status.Code.CANCELLED, startedNanos);
      audit(onlyRequest, CallAudit.Interruptible.of(call));
    }
    settle();
  }

  @Override
  public void execute(Runnable work) {
    lane.execute(unlessClosed(work));
  }

  @Override
  public void executeAfter(long millis, Runnable work) {
    lane.schedule(millis, unlessClosed(work));
  }

  private Runnable unlessClosed(Runnable work) {
    retain();
    return () -> {
      if (!closed) {
        enter(work);
      }
      release();
    };
  }

  @Override
  public <T> void read(
      Extent extent, Function<ReadView, T> read, Consumer<T> then, Consumer<EtcdError> failed) {
    retain();
    if (!environment.readPool().offer(extent, this::flow, new StreamRead<>(read, then, failed))) {
      execute(() -> failed.accept(EtcdError.REQUEST_TOO_MANY_REQUESTS));
      release();
    }
  }

  @Override
  public void chargeReadsTo(LongConsumer bytes) {
    readCost = bytes;
  }

  private Flow flow() {
    return Flow.of(client(), subject, account);
  }

  @Override
  public Credentials credentials() {
    return new Credentials.OfCall(headers, call.getAttributes());
  }

  @Override
  public Client client() {
    var known = client;
    if (known == null) {
      known = environment.access().clientOf(headers, call.getAttributes());
      client = known;
    }
    return known;
  }

  @Override
  public boolean isWritable() {
    return !closed && call.isReady();
  }

  @Override
  public void send(R message) {
    checkPermission.run();
    if (closed) {
      return;
    }
    if (!headersSent) {
      headersSent = true;
      call.sendHeaders(new Metadata());
    }
    method.measures().messageSent(message);
    if (readCost != null) {
      readCost.accept(EncodedAnswer.sizeOf(message));
    }
    var load = environment.measures().load();
    if (load != null) {
      load.sent(this, message);
    }
    call.sendMessage(message);
  }

  @Override
  public void requestMore(int count) {
    if (closed) {
      return;
    }
    for (int done = 0; done < count && !requestSizes.isEmpty(); done++) {
      requests.add(-requestSizes.remove());
    }
    if (receiver instanceof NoReceiver) {
      // Messages that arrived while the call waited would be read now, and lost.
      requestedWhileOpening += count;
    } else {
      call.request(count);
    }
  }

  @Override
  public void hold(long bytes) {
    handlerState.set(bytes);
  }

  @Override
  public void holdResponses(long bytes) {
    handlerResponses.set(bytes);
  }

  @Override
  public boolean hasResponseMemory() {
    return account.hasResponseMemory(PIECE_BYTES);
  }

  @Override
  public void complete() {
    close(Status.OK);
  }

  @Override
  public void fail(StatusCode code, String message) {
    close(Status.fromCodeValue(code.number()).withDescription(message));
  }

  private void close(Status status) {
    if (!closed) {
      closed = true;
      method.measures().callEnded(status.getCode(), startedNanos);
      audit(onlyRequest, status);
      call.close(status, new Metadata());
    }
  }

  @Override
  public void audit(Object request, Optional<EtcdError> refusal) {
    audit(
        request,
        refusal
            .map(
                error ->
                    Status.fromCodeValue(error.code().number()).withDescription(error.message()))
            .orElse(Status.OK));
  }

  private void audit(Object request, Status status) {
    method
        .audit()
        .ended(method.measures().fullName(), this::client, request, CallAudit.NO_MESSAGE, status);
  }

  private void enter(Runnable handlerWork) {
    depth++;
    try {
      handlerWork.run();
    } catch (RuntimeException e) {
      environment.failures().callFailed(method.measures().fullName(), e);
      fail(EtcdError.INTERNAL_ERROR);
    } finally {
      depth--;
    }
    if (closed) {
      settle();
    }
  }

  /** Tells the handler of the end once nothing of its own is under way. */
  private void settle() {
    if (ended || depth > 0) {
      return;
    }
    ended = true;
    environment.streams().remove(this);
    if (permit != null) {
      permit.close();
    }
    releaseResponses();
    if (admitted) {
      environment.admission().releaseStream();
    }
    try {
      receiver.ended();
    } catch (RuntimeException e) {
      environment.failures().callFailed(method.measures().fullName(), e);
    }
    receiver.whenReleased(this::release);
  }

  private void releaseResponses() {
    if (responseReferences.decrementAndGet() == 0) {
      handlerResponses.close();
    }
  }

  @Override
  public void retain() {
    references.incrementAndGet();
  }

  @Override
  public void release() {
    if (references.decrementAndGet() == 0) {
      handlerState.close();
      requests.close();
    }
  }

  /** A read for this call; a call that has ended reads nothing. */
  private final class StreamRead<T> implements ViewRead {
    private final Function<ReadView, T> read;
    private final Consumer<T> then;
    private final Consumer<EtcdError> failed;
    private boolean released;

    StreamRead(Function<ReadView, T> read, Consumer<T> then, Consumer<EtcdError> failed) {
      this.read = read;
      this.then = then;
      this.failed = failed;
    }

    @Override
    public void run(ReadView view) {
      responseReferences.incrementAndGet();
      try {
        if (!ended && !account.isClosed()) {
          deliver(read.apply(view));
        }
      } finally {
        releaseResponses();
      }
      releaseOnce(); // after an exception, failed() does
    }

    private void deliver(T found) {
      responseReferences.incrementAndGet();
      var delivery = unlessClosed(() -> then.accept(found));
      lane.executeInTurn(
          () -> {
            delivery.run();
            releaseResponses();
          });
    }

    @Override
    public void scanned(long bytes) {
      if (readCost != null) {
        readCost.accept(bytes);
      }
    }

    @Override
    public void failed(RuntimeException cause) {
      environment.failures().callFailed(method.measures().fullName(), cause);
      execute(() -> failed.accept(EtcdError.INTERNAL_ERROR));
      releaseOnce();
    }

    /** Closing the view can fail after the read has succeeded. */
    private void releaseOnce() {
      if (!released) {
        released = true;
        release();
      }
    }
  }

  /** Stands in for the receiver of a call that was refused, or not opened yet. */
  private static final class NoReceiver<Q> implements StreamReceiver<Q> {
    @Override
    public void message(Q request) {}

    @Override
    public void halfClosed() {}

    @Override
    public void ended() {}

    @Override
    public void writable() {}
  }
}
