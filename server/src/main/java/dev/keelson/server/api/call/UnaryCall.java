package dev.keelson.server.api.call;

import dev.keelson.api.etcdserverpb.AuthenticateRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.call.ClientAccount.Use;
import dev.keelson.server.api.call.ServiceBinder.UnaryCalls;
import dev.keelson.server.api.fair.Flow;
import dev.keelson.server.replication.replica.Damage;
import dev.keelson.server.state.auth.AuthSession;
import dev.keelson.server.state.auth.Caller;
import dev.keelson.server.state.auth.Client;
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
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One unary call, between the gRPC library and its handler. What the library tells of it comes on
 * its connection's thread; its answer may come from any.
 */
final class UnaryCall<Q, R> extends ServerCall.Listener<InputStream>
    implements CallContext, Answer<R> {
  /** What a stored value is assumed to take while its size is not known. */
  private static final int LARGE_VALUE_BYTES = 2 << 20;

  /** A larger request that finds no memory is rejected without being parsed. */
  private static final int MAX_LIGHT_BYTES = 256 << 10;

  private static final byte[] NO_MESSAGE = {};

  @SuppressWarnings("rawtypes") // there is no class literal of a parameterized type
  private static final AtomicIntegerFieldUpdater<UnaryCall> ANSWERED =
      AtomicIntegerFieldUpdater.newUpdater(UnaryCall.class, "answered");

  private final ServerCall<InputStream, R> call;
  private final Metadata headers;
  private final UnaryMethod<Q, R> method;
  private final UnaryCalls<Q, R> all;
  private final CallEnvironment environment;
  private final CallLane lane;
  private final ClientAccount account;

  /** The message, from its last byte until the client ends the stream. */
  private final Holding unstarted;

  private final RequestMemory requestMemory;
  private final CallReads reads;

  /** A large response, until it is encoded. */
  private final Holding building;

  /** The response, until the client has read it. */
  private final Holding unread;

  private final long startedNanos;
  private final long begunNanos;

  /** What the end of the client's messages sets off; what it is depends on what they were. */
  private Runnable begin = this::refuseMissingRequest;

  private boolean received;
  private boolean over;
  private volatile boolean returnsValues;

  /** What a handler wants done in the end. */
  private Runnable atEnd = () -> {};

  private byte[] message = NO_MESSAGE;

  /** The request, once it is read. */
  private Object asked = "";

  private volatile int answered;
  private int receivedBytes;
  private long sentBytes;

  /** Set on first use; threads that race compute equal values. */
  private @Nullable Client client;

  UnaryCall(
      ServerCall<InputStream, R> call, Metadata headers, UnaryCalls<Q, R> all, CallLane lane) {
    this.call = call;
    this.headers = headers;
    this.method = all.method();
    this.all = all;
    this.environment = all.environment();
    this.lane = lane;
    this.account = ServiceBinder.accountOf(call);
    this.unstarted = account.holding(Use.INPUT);
    this.requestMemory = new RequestMemory(account);
    this.reads = new CallReads(this, environment, lane, account);
    this.building = account.holding(Use.BUILDING);
    this.unread = account.holding(Use.OUTPUT);
    this.startedNanos = all.measures().callStarted();
    this.begunNanos = environment.slowCalls().begin();
  }

  @Override
  public void onMessage(InputStream stream) {
    if (received) {
      begin = () -> fail(StatusCode.INTERNAL, "more than one request message for a unary call");
      return;
    }
    received = true;
    try {
      receive(stream);
    } catch (IOException e) {
      begin = this::failUnreadable;
    }
  }

  private void receive(InputStream stream) throws IOException {
    int max = environment.maxMessageBytes();
    int knownSize = stream instanceof KnownLength ? stream.available() : 0;
    // A compressed message's size is known only when it is read.
    byte[] bytes = MessageBytes.read(stream, max + 1);
    int size = Math.max(knownSize, bytes.length);
    if (size > max) {
      begin = () -> failTooLarge(size);
    } else if (unstarted.setRequest(size)) {
      all.measures().messageReceived(size);
      receivedBytes = size;
      message = bytes;
      begin = this::parse;
    } else {
      unstarted.close();
      refuseForMemory();
    }
  }

  @Override
  public void onHalfClose() {
    begin.run();
  }

  private void parse() {
    byte[] bytes = message;
    forgetMessage();
    try {
      long objectBytes = all.reader().objectBytes(bytes);
      if (objectBytes > environment.admission().maxParsedBytes()) {
        fail(EtcdError.REQUEST_TOO_LARGE);
      } else if (requestMemory.admit(bytes.length + objectBytes)) {
        start(all.reader().parse(bytes));
      } else if (bytes.length + objectBytes <= MAX_LIGHT_BYTES) {
        startIfLight(all.reader().parse(bytes), bytes.length + objectBytes);
      } else {
        refuseForMemory();
      }
    } catch (IOException e) {
      failUnreadable();
    }
  }

  /** A connection that floods one prefix may also carry the requests for others. */
  private void startIfLight(Q request, long requestBytes) {
    asked = request;
    if (environment.admission().isLight(flow(), requestBytes) && requestMemory.admitLight()) {
      start(request);
    } else {
      refuseForMemory();
    }
  }

  private void forgetMessage() {
    message = NO_MESSAGE;
    unstarted.close();
  }

  private void refuseForMemory() {
    boolean isLogin = method.right() == Right.NONE;
    fail(isLogin ? EtcdError.BUSY : EtcdError.REQUEST_TOO_MANY_REQUESTS);
  }

  /**
   * A client logs in before it resumes a stream, and so must be able to wait as the stream does.
   */
  private boolean waitsForFirstLeader(EtcdError refusal) {
    return refusal == EtcdError.NO_LEADER
        && asked instanceof AuthenticateRequest
        && environment.streams().awaitsFirstLeader();
  }

  private void start(Q request) {
    asked = request;
    var refusal = environment.gate().refuse(headers, method.allowedOnLearner().test(request));
    if (refusal.isPresent()) {
      if (waitsForFirstLeader(refusal.get())) {
        resumeAfter(StreamCall.LEADER_WAIT_MILLIS, () -> start(request));
      } else {
        fail(refusal.get());
      }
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
    environment.access().require(check, this, this, unused -> handle(request));
  }

  private void handle(Q request) {
    method.handler().handle(request, this, this);
  }

  @Override
  public void onComplete() {
    if (answered == 0) { // the transport has refused the request
      audit(CallAudit.Interruptible.of(call), CallAudit.NO_MESSAGE);
    }
    release();
  }

  @Override
  public void onCancel() {
    settle(CallAudit.Interruptible.of(call), CallAudit.NO_MESSAGE);
    release();
  }

  @Override
  public void onReady() {
    reads.writable();
  }

  private void release() {
    over = true;
    reads.close();
    atEnd.run();
    forgetMessage();
    building.close();
    unread.close();
    requestMemory.release();
  }

  @Override
  public void retainRequest() {
    requestMemory.retain();
  }

  @Override
  public void releaseRequest() {
    requestMemory.release();
  }

  @Override
  public boolean isCancelled() {
    return call.isCancelled();
  }

  @Override
  public void resume(Runnable work) {
    if (!isCancelled()) {
      lane.execute(retaining(() -> runUnlessCancelled(work)));
    }
  }

  @Override
  public void resumeAfter(long millis, Runnable work) {
    lane.schedule(millis, retaining(() -> runUnlessCancelled(work)));
  }

  /** Keeps the request charged until a task that refers to it has run. */
  Runnable retaining(Runnable task) {
    retainRequest();
    return () -> {
      try {
        task.run();
      } finally {
        releaseRequest();
      }
    };
  }

  @Override
  public void chargeReadsTo(LongConsumer bytes) {
    reads.chargeTo(bytes);
  }

  @Override
  public void whenOver(Runnable work) {
    if (over) {
      work.run();
    } else {
      atEnd = work;
      requestMemory.park();
    }
  }

  @Override
  public CallContext detached() {
    return new DetachedCall(this, lane, false);
  }

  @Override
  public CallContext detachedOnceProposed() {
    return new DetachedCall(this, lane, true);
  }

  @Override
  public boolean hasAnswerMemory() {
    return account.hasResponseMemory(LARGE_VALUE_BYTES);
  }

  @Override
  public boolean hasResultMemory() {
    return account.hasResultMemory(LARGE_VALUE_BYTES);
  }

  @Override
  public void reserveResult(Runnable write) {
    returnsValues = true;
    reserveResult(write, environment.admission().roomPatienceMillis());
  }

  private void reserveResult(Runnable write, long patienceMillis) {
    long expected = account.expectedResultBytes(environment.maxMessageBytes());
    long wait = Admission.ROOM_LOOK_MILLIS;
    if (expected == 0 || (account.mayReserveResult(expected) && building.set(expected))) {
      write.run();
    } else if (patienceMillis > 0) {
      building.set(0);
      resumeAfter(wait, () -> reserveResult(write, patienceMillis - wait));
    } else {
      fail(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    }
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
  public Flow flow() {
    return Flow.of(client(), asked, account);
  }

  @Override
  public void afterResponses(Runnable work) {
    lane.execute(work);
  }

  @Override
  public void afterReading(Runnable work) {
    lane.schedule(0, work);
  }

  @Override
  public void identified(Caller caller) {
    if (caller instanceof Caller.User user) {
      client = ConnectionAttributes.clientOf(call.getAttributes()).named(user.name());
    }
  }

  private void runUnlessCancelled(Runnable work) {
    if (!isCancelled()) {
      run(work);
    }
  }

  /** Whether the call has ended; for the connection's thread. */
  boolean isOver() {
    return over;
  }

  void run(Runnable work) {
    try {
      work.run();
    } catch (RuntimeException e) {
      failUnexpectedly(e);
    }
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
  public void stream(AnswerSource.Opener opener, Consumer<ReadView> whole) {
    resume(() -> reads.stream(opener));
  }

  /** Where the parts of a streamed response go. */
  StreamedAnswer.Target parts() {
    return new Parts();
  }

  @Override
  public void success(R response) {
    int size = EncodedAnswer.sizeOf(response);
    boolean large = size > ClientAccount.SMALL_BYTES;
    if (large && reads.readsPoints() && !account.hasResponseMemory(size)) {
      fail(EtcdError.REQUEST_TOO_MANY_REQUESTS);
      return;
    }
    if (returnsValues && !large) {
      account.resultSeen(size);
    }
    reads.releaseMemory();
    sentBytes = size;
    reads.charge(size);
    if ((large && !holdResult(size)) || !settle(Status.OK, response)) {
      return;
    }
    all.measures().messageSent(response);
    beginResponse();
    var status = send(response);
    building.close();
    unread.set(size);
    call.close(status, new Metadata());
  }

  /** A client that does not read its responses must not keep the requests of others out. */
  private void beginResponse() {
    requestMemory.leaveShare();
    call.sendHeaders(new Metadata());
  }

  @Override
  public boolean holdResult(long bytes) {
    if (returnsValues) {
      account.resultSeen(bytes);
    }
    if (building.set(bytes) && !account.isClosed()) {
      return true;
    }
    building.close();
    close(environment.admission().exhausted()); // not "too many requests": a write is applied
    return false;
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

  @Override
  public void fail(StatusCode code, String message) {
    close(Status.fromCodeValue(code.number()).withDescription(message));
  }

  private void close(Status status) {
    if (settle(status, CallAudit.NO_MESSAGE)) {
      call.close(status, new Metadata());
    }
  }

  /** True once, and only while the client waits. */
  private boolean settle(Status status, Object response) {
    if (answered != 0 || !ANSWERED.compareAndSet(this, 0, 1)) {
      return false;
    }
    boolean listened = !call.isCancelled();
    var end = listened ? status.getCode() : Status.Code.CANCELLED;
    all.measures().callEnded(end, startedNanos);
    var load = environment.measures().load();
    if (load != null) {
      load.ended(this, method.name(), asked, end, begunNanos, receivedBytes, sentBytes);
    }
    environment.slowCalls().ended(method.name(), begunNanos, asked, call.getAttributes(), end);
    audit(status, response);
    return listened;
  }

  private void audit(Status status, Object response) {
    all.audit().ended(method.name(), this::client, asked, response, status);
  }

  void failUnexpectedly(RuntimeException cause) {
    environment.failures().callFailed(method.name(), cause);
    if (Damage.isRepairable(cause)) {
      fail(StatusCode.UNAVAILABLE, "etcdserver: this member's data is corrupt; use another member");
    } else {
      fail(EtcdError.INTERNAL_ERROR);
    }
  }

  private void failTooLarge(int size) {
    fail(
        StatusCode.RESOURCE_EXHAUSTED,
        RequestChecks.messageTooLarge(size, environment.maxMessageBytes()));
  }

  private void failUnreadable() {
    fail(StatusCode.INTERNAL, "grpc: error unmarshalling request");
  }

  private void refuseMissingRequest() {
    fail(StatusCode.INTERNAL, "no request message for a unary call");
  }

  /** The call as the target of a streamed response. */
  private final class Parts implements StreamedAnswer.Target {
    @Override
    public boolean isReady() {
      return call.isReady();
    }

    @Override
    @SuppressWarnings("unchecked") // the transports accept parts in place of any response
    public void send(AnswerPart part) {
      if (part.isFirst()) {
        beginResponse();
      }
      all.measures().messageSent(part);
      reads.charge(part.size());
      sentBytes += part.size();
      ((ServerCall<InputStream, Object>) call).sendMessage(part);
      if (part.isLast()) {
        close(Status.OK);
      }
    }

    @Override
    public void retainRequest() {
      requestMemory.retain();
    }

    @Override
    public void releaseRequest() {
      requestMemory.release();
    }

    @Override
    public void scanned(long bytes) {
      reads.charge(bytes);
    }

    @Override
    public void close(Status status) {
      UnaryCall.this.close(status);
    }

    @Override
    public void failUnexpectedly(RuntimeException cause) {
      UnaryCall.this.failUnexpectedly(cause);
    }
  }
}
