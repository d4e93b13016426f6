package dev.keelson.server.api.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.DynamicMessage;
import dev.keelson.api.status.EtcdError;
import dev.keelson.server.api.call.AnswerPart;
import dev.keelson.server.api.call.CallAudit;
import dev.keelson.server.api.call.CallTimeout;
import dev.keelson.server.api.call.ClientAccount;
import dev.keelson.server.api.call.ClientAccount.Use;
import dev.keelson.server.api.call.ConnectionAttributes;
import dev.keelson.server.api.call.EncodedAnswer;
import dev.keelson.server.api.call.MemoryReservation;
import dev.keelson.server.api.call.MessageBytes;
import dev.keelson.server.api.call.RequestChecks;
import dev.keelson.server.api.call.TransportMemory;
import dev.keelson.server.api.gateway.JsonGateway.GatewayEnvironment;
import dev.keelson.server.api.gateway.JsonGateway.GatewayMethod;
import dev.keelson.server.api.http.HttpExchange;
import dev.keelson.server.api.http.HttpHead;
import dev.keelson.server.api.http.HttpHeads;
import dev.keelson.server.api.http.HttpReceiver;
import dev.keelson.server.api.http.HttpReply;
import dev.keelson.server.support.LargeValueTurn;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.concurrent.Future;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One call over HTTP, in the clothes of a gRPC call. It lives on its connection's thread; answers
 * may come from any, and are printed there.
 */
final class GatewayCall extends ServerCall<InputStream, Object>
    implements HttpReceiver, CallAudit.Interruptible, TransportMemory {
  private static final String JSON = "application/json";

  /** The array of a request that waits, and its place in the queue. */
  private static final int MESSAGE_BYTES = 32;

  /** Copies of a request's text that exist while it is parsed. */
  private static final int PARSE_COPIES = 4;

  private static final Map<String, String> HEADERS =
      Map.of("Grpc-Metadata-Content-Type", "application/grpc");

  private final GatewayMethod method;
  private final HttpHead head;
  private final HttpExchange exchange;
  private final GatewayEnvironment environment;
  private final ClientAccount account;
  private final Consumer<Status> evicted = this::breakOff;

  /** The request text that is held here. */
  private final MemoryReservation input;

  /** The response of a unary call, from its printing until it is sent. */
  private final MemoryReservation output;

  private final LargeResponses large;

  private final Attributes connection;
  private final boolean streamsIn;
  private final boolean streamsOut;
  private final JsonSplitter splitter = new JsonSplitter(this::offer);
  private ByteArrayOutputStream text = new ByteArrayOutputStream();
  private final ArrayDeque<byte[]> messages = new ArrayDeque<>();
  private ServerCall.Listener<InputStream> listener = new ServerCall.Listener<>() {};
  private Runnable stopTimer = () -> {};
  private int requested;

  /** The memory of {@link #messages}. */
  private long queuedBytes;

  /** Why the input after {@link #messages} cannot be read. */
  private Optional<Status> malformed = Optional.empty();

  private boolean started;
  private boolean inputOver;
  private boolean halfClosed;
  private boolean begun;
  private boolean closed;
  private boolean told;
  private ByteBuf answer = Unpooled.EMPTY_BUFFER;

  /** How the call ends once its large responses are sent. */
  private Optional<Status> ending = Optional.empty();

  private volatile boolean cancelled;
  private Status interruption = Status.CANCELLED;

  GatewayCall(
      GatewayMethod method,
      HttpHead head,
      HttpExchange exchange,
      GatewayEnvironment environment,
      ClientAccount account) {
    this.account = account;
    this.input = account.reservation(Use.INPUT);
    this.output = account.reservation(Use.OUTPUT);
    this.method = method;
    this.head = head;
    this.exchange = exchange;
    this.environment = environment;
    var type = method.descriptor();
    this.streamsIn = type.isClientStreaming();
    this.streamsOut = type.isServerStreaming();
    this.large = new LargeResponses(type, exchange, account, this::drained);
    // Unlike a separate gateway, this one knows the certificate of its own client (GW11).
    this.connection =
        ConnectionAttributes.of(
                environment.executors().of(exchange.loop()),
                head.remote(),
                head.client().certificateUser())
            .set(ClientAccount.KEY, account)
            .build();
  }

  void start() {
    account.addListener(evicted);
    var headers = head.headers();
    CallTimeout.nanos(headers.get("grpc-timeout", ""))
        .ifPresent(
            nanos -> {
              Future<?> timer =
                  exchange.loop().schedule(this::timeOut, nanos, TimeUnit.NANOSECONDS);
              stopTimer = () -> timer.cancel(false);
            });
    listener =
        method
            .definition()
            .getServerCallHandler()
            .startCall(this, GatewayHeaders.metadata(headers));
    started = true;
  }

  private void timeOut() {
    breakOff(Status.DEADLINE_EXCEEDED.withDescription("context deadline exceeded"));
  }

  /** Responds in place of the handler, and cancels it. */
  private void breakOff(Status status) {
    if (!closed) {
      cancelled = true;
      finishNow(status);
      tell(false);
    }
  }

  @Override
  public boolean body(ByteBuf part) {
    if (closed || inputOver) {
      return true;
    }
    int size = part.readableBytes();
    if (!streamsIn) {
      var bytes = new byte[size];
      part.readBytes(bytes);
      text.writeBytes(bytes);
    } else {
      split(part);
      if (closed) {
        return true;
      }
    }
    int held = streamsIn ? splitter.held() : text.size();
    if (held > environment.maxTextBytes()) {
      refuse(RequestChecks.messageTooLarge(held, environment.maxMessageBytes()));
      return false;
    }
    if (!chargeInput()) {
      refuseForMemory();
      return false;
    }
    return messages.isEmpty();
  }

  private void split(ByteBuf part) {
    try {
      splitter.add(part);
    } catch (JsonException e) {
      endInput(e);
    }
    pump();
  }

  /** The call fails once the requests before the malformed one have been passed on. */
  private void endInput(JsonException cause) {
    inputOver = true;
    malformed = Optional.of(Status.INVALID_ARGUMENT.withDescription(cause.getMessage()));
  }

  private void offer(byte[] object) {
    messages.add(object);
    queuedBytes += MESSAGE_BYTES + object.length;
  }

  private void refuse(String message) {
    finish(Status.RESOURCE_EXHAUSTED.withDescription(message));
  }

  /** A longer text and its copies would exceed the memory budget even on an idle member. */
  private long maxTextBytes() {
    return environment.memoryBudget().limitBytes() / 16 * 15 / (PARSE_COPIES + 1);
  }

  private void refuseForMemory() {
    finish(
        streamsOut
            ? environment.memoryBudget().exhausted()
            : statusOf(EtcdError.REQUEST_TOO_MANY_REQUESTS));
  }

  private static Status statusOf(EtcdError error) {
    return Status.fromCodeValue(error.code().number()).withDescription(error.message());
  }

  private boolean chargeInput() {
    return input.setRequest(inputBytes(), textBytes());
  }

  private long textBytes() {
    return queuedBytes + splitter.held() + text.size();
  }

  /** Unfinished text counts twice, because its array grows by doubling. */
  private long inputBytes() {
    return 2L * (splitter.held() + text.size()) + queuedBytes;
  }

  private void forgetMessages() {
    messages.clear();
    queuedBytes = 0;
  }

  @Override
  public void bodyEnded() {
    if (closed || (inputOver && !streamsIn)) {
      return;
    }
    if (!streamsIn) {
      offer(text.toByteArray());
      text = new ByteArrayOutputStream(); // reset() would keep the array
    } else if (splitter.held() > 0) {
      offer(splitter.rest()); // its reader tells what is wrong with it
    }
    inputOver = true;
    pump();
  }

  @Override
  public void messageEnded() {
    if (!streamsIn) {
      bodyEnded();
    }
  }

  /** Hands over what has come and is asked for. */
  private void pump() {
    while (requested > 0 && !messages.isEmpty() && !closed) {
      byte[] object = messages.remove();
      queuedBytes -= MESSAGE_BYTES + object.length;
      long objectBytes = JsonMessages.objectBytes(object);
      if (objectBytes > environment.memoryBudget().maxParsedBytes()) {
        finish(statusOf(EtcdError.REQUEST_TOO_LARGE));
      } else if (object.length > maxTextBytes()) {
        refuse(
            "etcdserver: request is too large for this member's heap, use gRPC (JSON limit %d)"
                .formatted(maxTextBytes()));
      } else if (input.setRequest(
          inputBytes() + objectBytes + (PARSE_COPIES + 1L) * object.length,
          textBytes() + object.length)) {
        pass(object);
      } else {
        refuseForMemory();
      }
    }
    chargeInput();
    if (inputOver && messages.isEmpty() && !halfClosed && !closed) {
      halfClosed = true;
      malformed.ifPresentOrElse(this::finish, listener::onHalfClose);
    }
  }

  private void pass(byte[] object) {
    try (var turn = new LargeValueTurn()) {
      turn.take(object.length);
      var request = DynamicMessage.newBuilder(method.descriptor().getInputType());
      environment.json().read(object, request);
      requested--;
      var message = new MessageBytes(request.build().toByteArray());
      chargeInput(); // the listener charges the message
      listener.onMessage(message);
    } catch (JsonException e) {
      forgetMessages();
      endInput(e);
    }
  }

  @Override
  public void request(int count) {
    if (exchange.loop().inEventLoop()) {
      exchange.loop().execute(() -> more(count)); // not from within what it would call
    } else {
      throw new IllegalStateException("messages must be requested on the connection's thread");
    }
  }

  private void more(int count) {
    requested = (int) Math.min(Integer.MAX_VALUE, (long) requested + count);
    if (closed) {
      return;
    }
    pump();
    if (messages.isEmpty() && !closed) {

      exchange.readOn();
    }
  }

  @Override
  public void sendHeaders(Metadata headers) {}

  @Override
  public void sendMessage(Object message) {
    int size = EncodedAnswer.sizeOf(message);
    // The responses of a stream come on the connection's thread, and keep their order.
    if (size > ClientAccount.SMALL_BYTES
        || message instanceof AnswerPart
        || (streamsOut && !large.isIdle())) {
      if (large.add(message, size)) {
        onLoop(this::sendLarge);
      } else {
        onLoop(() -> breakOff(environment.memoryBudget().exhausted()));
      }
    } else {
      var json = SmallResponse.print(message, method.descriptor(), environment.json());
      onLoop(() -> send(json));
    }
  }

  private void sendLarge() {
    if (!closed) {
      begin();
      large.resume();
    }
  }

  private void drained() {
    ending.ifPresentOrElse(this::finishNow, this::writable);
  }

  private void send(ByteBuf json) {
    if (closed) {
      return;
    }
    if (streamsOut) {
      begin();
      exchange.send(json);
    } else {
      answer = json;
      output.set(json.capacity());
    }
  }

  private void begin() {
    if (!begun) {
      begun = true;
      exchange.start(JSON, HEADERS);
    }
  }

  @Override
  public void close(Status status, Metadata trailers) {
    if (started || !exchange.loop().inEventLoop()) {
      onLoop(() -> finish(status));
    } else {
      // Refused at once. The rest of what was read with the head comes first: mostly the body.
      exchange.loop().execute(() -> finish(status));
    }
  }

  private void finish(Status status) {
    if (!large.hasCompleteResponse()) {
      finishNow(status);
    } else if (ending.isEmpty()) {
      ending = Optional.of(status);
    }
  }

  private void finishNow(Status status) {
    if (closed) {
      return;
    }
    // The JSON parser's messages may quote a value.
    interruption =
        status.getCode() == Status.Code.INVALID_ARGUMENT ? Status.INVALID_ARGUMENT : status;
    var json = answer;
    boolean truncated = large.isWithinResponse();
    release();
    if (status.isOk() && !streamsOut && !begun) {
      exchange.reply(new HttpReply(200, JSON, json.toString(UTF_8), HEADERS));
    } else if (status.isOk()) {
      begin();
      exchange.finish();
    } else if (begun) {
      failAfterStart(GatewayError.of(status), truncated);
    } else {
      var error = GatewayError.of(status);
      exchange.reply(streamsOut ? error.streamReply() : error.reply());
    }
  }

  /** The status 200 has been sent, so a single response must not appear to be complete. */
  private void failAfterStart(GatewayError error, boolean truncated) {
    if (truncated) {
      exchange.send(Unpooled.wrappedBuffer(new byte[] {'\n'}));
    }
    exchange.send(Unpooled.wrappedBuffer(error.line().getBytes(UTF_8)));
    if (streamsOut) {
      exchange.finish();
    } else {
      exchange.abort();
    }
  }

  /** Drops everything that this call holds; all of it is on the heap. */
  private void release() {
    closed = true;
    stopTimer.run();
    account.removeListener(evicted);
    forgetMessages();
    splitter.rest();
    text = new ByteArrayOutputStream();
    answer = Unpooled.EMPTY_BUFFER;
    input.close();
    output.close();
    large.close();
  }

  @Override
  public void writable() {
    if (!large.isIdle()) {
      sendLarge();
    } else if (!closed && exchange.isWritable()) {
      listener.onReady();
    }
  }

  @Override
  public void ended(boolean answered) {
    cancelled |= !answered;
    if (!closed) {
      release();
    }
    tell(answered);
  }

  @Override
  public Status interruption() {
    return interruption;
  }

  @Override
  public long retainedBytes() {
    return HttpHeads.bytesOf(head);
  }

  private void tell(boolean answered) {
    if (!told) {
      told = true;
      if (answered) {
        listener.onComplete();
      } else {
        listener.onCancel();
      }
    }
  }

  private void onLoop(Runnable work) {
    if (exchange.loop().inEventLoop()) {
      work.run();
    } else {
      exchange.loop().execute(work);
    }
  }

  @Override
  public boolean isReady() {
    return large.isIdle() && exchange.isWritable();
  }

  @Override
  public boolean isCancelled() {
    return cancelled;
  }

  @Override
  public Attributes getAttributes() {
    return connection;
  }

  @Override
  public MethodDescriptor<InputStream, Object> getMethodDescriptor() {
    return method.definition().getMethodDescriptor();
  }
}
