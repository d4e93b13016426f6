package dev.keelson.server.api.grpc;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import dev.keelson.machine.time.Clock;
import dev.keelson.server.api.call.CallEnvironment;
import dev.keelson.server.api.call.CallGate;
import dev.keelson.server.api.call.ClientAccount;
import dev.keelson.server.api.call.ConnectionMeter;
import io.grpc.Attributes;
import io.grpc.Codec;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import java.io.InputStream;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC calls of one HTTP/2 connection. Responses that are ready at the same time go out in one
 * write.
 */
public final class GrpcConnection extends Http2FrameListenerDecorator {
  /** What a frame may have unless its receiver allows more. */
  private static final int MAX_FRAME_BYTES = 16_384;

  /**
   * What goes into one write of the socket; with Netty's default a list takes four times as many.
   * The calls have their own bounds of memory.
   */
  private static final WriteBufferWaterMark WRITE_MARKS =
      new WriteBufferWaterMark(128 << 10, 256 << 10);

  /** Of up to 64 KiB each. With Netty's 16, other connections wait for thousands of requests. */
  private static final int READS_PER_TURN = 2;

  private final Http2ConnectionHandler handler;
  private final GrpcMethods methods;
  private final CallEnvironment environment;
  private final Http2Connection.PropertyKey key;
  private final Deadlines deadlines;
  private final Runnable responded;
  private final ConnectionShedding shedding;

  /** Calls that have something to write, in that order. */
  private final Queue<GrpcCall<?>> ready = new ConcurrentLinkedQueue<>();

  /** Whether {@link #writeReady} is on its way to the connection's thread. */
  private final AtomicBoolean announced = new AtomicBoolean();

  private volatile Attributes client = Attributes.EMPTY;
  private @Nullable ClientAccount account;

  /**
   * The client has changed its settings, and headers must say so once: the next answer's go through
   * the encoder, which knows.
   */
  private boolean settingsChanged = true;

  private GrpcConnection(
      Http2ConnectionHandler handler,
      GrpcMethods methods,
      CallEnvironment environment,
      Clock clock,
      ShedClients shed,
      Runnable responded) {
    super(handler.decoder().frameListener());
    this.handler = handler;
    this.methods = methods;
    this.environment = environment;
    this.key = handler.connection().newKey();
    this.deadlines = new Deadlines(clock, this::expire);
    this.responded = responded;
    this.shedding = new ConnectionShedding(shed, handler, this);
  }

  /**
   * Takes the calls of a connection that has not begun yet.
   *
   * @param responded is run for each response that bypasses the handler's encoder
   */
  public static GrpcConnection install(
      Http2ConnectionHandler handler,
      GrpcMethods methods,
      CallEnvironment environment,
      Clock clock,
      ShedClients shed,
      Runnable responded) {
    var calls = new GrpcConnection(handler, methods, environment, clock, shed, responded);
    handler.decoder().frameListener(calls);
    handler
        .connection()
        .addListener(
            new Http2ConnectionAdapter() {
              @Override
              public void onStreamClosed(Http2Stream stream) {
                @Nullable GrpcCall<?> call = stream.removeProperty(calls.key);
                if (call != null) {
                  call.streamClosed();
                }
              }
            });
    return calls;
  }

  /** What is known of the client once the connection may be used. */
  public void belongsTo(Channel channel, Attributes known) {
    account = ConnectionMeter.accountOf(channel);
    client = known.toBuilder().set(ClientAccount.KEY, account).build();
    account.addListener(status -> evicted(channel, status));
  }

  /** The socket is closed after this. */
  private void evicted(Channel channel, Status status) {
    var context = channel.pipeline().context(handler);
    if (context == null) {
      return; // the connection is closed
    }
    forEachCall(
        call -> {
          if (!call.isOver()) {
            call.refuse(status);
          }
        });
    var unused =
        encoder()
            .frameWriter()
            .writeGoAway(
                context,
                handler.connection().remote().lastStreamCreated(),
                Http2Error.ENHANCE_YOUR_CALM.code(),
                Unpooled.copiedBuffer(String.valueOf(status.getDescription()), US_ASCII),
                context.newPromise());
    context.flush();
  }

  Attributes client() {
    return client;
  }

  ClientAccount account() {
    return requireNonNull(account, "a frame arrived before the connection was ready");
  }

  int maxMessageBytes() {
    return environment.maxMessageBytes();
  }

  Http2ConnectionEncoder encoder() {
    return handler.encoder();
  }

  // From the client

  /** Netty's connection decoder calls only this overload, with or without a priority. */
  @Override
  public void onHeadersRead(
      ChannelHandlerContext context,
      int streamId,
      Http2Headers headers,
      int dependency,
      short weight,
      boolean exclusive,
      int padding,
      boolean endOfStream)
      throws Http2Exception {
    var stream = handler.connection().stream(streamId);
    @Nullable GrpcCall<?> call = stream.getProperty(key);
    try {
      if (call == null) {
        var method = methods.at(GrpcHeaders.text(headers.path()));
        call = begin(method, context, stream, headers);
      }
      if (endOfStream) {
        call.inputEnded();
      }
    } catch (RuntimeException e) {
      throw failed(streamId, GrpcHeaders.text(headers.path()).toString(), e);
    }
  }

  /** A bug in one call ends that call, and not its connection. */
  private Http2Exception failed(int streamId, String method, RuntimeException bug) {
    environment.failures().callFailed(method, bug);
    return Http2Exception.streamError(
        streamId, Http2Error.INTERNAL_ERROR, bug, "a call failed unexpectedly");
  }

  private <R> GrpcCall<R> begin(
      ServerMethodDefinition<InputStream, R> method,
      ChannelHandlerContext context,
      Http2Stream stream,
      Http2Headers headers) {
    var type = method.getMethodDescriptor();
    var decompressor = GrpcHeaders.decompressor(headers);
    var known = decompressor.orElse(Codec.Identity.NONE);
    GrpcCall<R> call =
        type.getType().serverSendsOneMessage()
            ? new SingleAnswerCall<>(this, context, stream, type, known)
            : new AnswerStreamCall<>(this, context, stream, type, known);
    stream.setProperty(key, call);
    var metadata = GrpcHeaders.metadata(headers);
    call.requiresLeader = CallGate.needsLeader(metadata);
    call.needsReset = GrpcHeaders.isFromGrpcGo(headers);
    var timeout = GrpcHeaders.timeout(headers);
    timeout.ifPresent(nanos -> call.expiresAt(deadlines.after(context, nanos)));
    var refusal = GrpcRefusals.of(headers);
    if (!call.admit(GrpcHeaders.keptBytes(headers, metadata))) {
      call.end(call.outOfMemory());
    } else if (refusal.isPresent()) {
      call.writeEnd(refusal.get());
      flush(context);
    } else if (timeout.isPresent() && timeout.getAsLong() == 0) {
      call.expire();
    } else if (decompressor.isEmpty()) {
      call.end(GrpcHeaders.unknownEncoding(headers));
    } else if (shedding.admits(call, headers)) {
      call.open(start(method, call, metadata));
    } else {
      shedding.defer(call, () -> startLate(method, call, metadata));
    }
    return call;
  }

  private <R> void startLate(
      ServerMethodDefinition<InputStream, R> method, GrpcCall<R> call, Metadata metadata) {
    try {
      call.openLate(() -> start(method, call, metadata));
    } catch (RuntimeException e) {
      String name = method.getMethodDescriptor().getFullMethodName();
      handler.onError(call.context, false, failed(call.stream.id(), name, e));
    }
  }

  private static <R> ServerCall.Listener<InputStream> start(
      ServerMethodDefinition<InputStream, R> method, GrpcCall<R> call, Metadata metadata) {
    return method.getServerCallHandler().startCall(call, metadata);
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext context, int streamId, ByteBuf data, int padding, boolean endOfStream)
      throws Http2Exception {
    @Nullable GrpcCall<?> call = handler.connection().stream(streamId).getProperty(key);
    if (call == null) {
      return padding + data.readableBytes();
    }
    try {
      int consumed = call.receive(data, endOfStream);
      if (endOfStream) {
        shedding.requestComplete();
      }
      return padding + consumed;
    } catch (RuntimeException e) {
      throw failed(streamId, call.getMethodDescriptor().getFullMethodName(), e);
    }
  }

  /** Lets the client send so many more bytes on a stream. */
  void allow(ChannelHandlerContext context, Http2Stream stream, int bytes) {
    try {
      if (handler.connection().local().flowController().consumeBytes(stream, bytes)) {
        handler.flush(context);
      }
    } catch (Http2Exception e) {
      handler.onError(context, true, e);
    }
  }

  @Override
  public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings)
      throws Http2Exception {
    settingsChanged = true;
    shedding.settingsReceived(settings);
    context.channel().config().setWriteBufferWaterMark(WRITE_MARKS);
    context
        .channel()
        .config()
        .<MaxMessagesRecvByteBufAllocator>getRecvByteBufAllocator()
        .maxMessagesPerRead(READS_PER_TURN);
    super.onSettingsRead(context, settings);
  }

  @Override
  public void onSettingsAckRead(ChannelHandlerContext context) throws Http2Exception {
    shedding.settingsAcknowledged();
    super.onSettingsAckRead(context);
  }

  @Override
  public void onPingAckRead(ChannelHandlerContext context, long data) throws Http2Exception {
    shedding.pingAcknowledged(context, data);
    super.onPingAckRead(context, data);
  }

  /** Ends the calls whose deadline has passed; the earliest of those that are left. */
  private long expire(long now) {
    long[] next = {Deadlines.NEVER};
    forEachCall(
        call -> {
          long deadline = call.deadlineNanos();
          if (deadline != Deadlines.NEVER && deadline - now <= 0) {
            call.expire();
          } else {
            next[0] = Math.min(next[0], deadline);
          }
        });
    return next[0];
  }

  void forEachCall(Consumer<GrpcCall<?>> visit) {
    try {
      handler
          .connection()
          .forEachActiveStream(
              stream -> {
                @Nullable GrpcCall<?> call = stream.getProperty(key);
                if (call != null) {
                  visit.accept(call);
                }
                return true;
              });
    } catch (Http2Exception e) {
      throw new IllegalStateException("unexpected failure while iterating over HTTP/2 streams", e);
    }
  }

  // To the client

  /** This call has something to write. Thread-safe. */
  void ready(GrpcCall<?> call) {
    ready.add(call);
    if (!announced.get() && announced.compareAndSet(false, true)) {
      try {
        call.context.executor().execute(this::writeReady);
      } catch (RejectedExecutionException e) {
        return; // the port is closed and its connections with it
      }
    }
  }

  private void writeReady() {
    announced.set(false); // before looking: what comes from now on is announced anew
    @Nullable GrpcCall<?> last = null;
    for (var call = ready.poll(); call != null; call = ready.poll()) {
      call.answered();
      call.write();
      last = call;
    }
    if (last != null) {
      flush(last.context);
    }
  }

  void flush(ChannelHandlerContext context) {
    handler.flush(context);
  }

  /** Whether an answer can go out at once, past everything that waits for room. */
  boolean hasRoomFor(ChannelHandlerContext context, Http2Stream stream, ByteBuf answer) {
    if (settingsChanged) {
      settingsChanged = false;
      return false;
    }
    int bytes = WholeAnswer.dataBytes(answer);
    var windows = handler.encoder().flowController();
    return stream.state() == Http2Stream.State.HALF_CLOSED_REMOTE
        && bytes <= MAX_FRAME_BYTES
        && windows.windowSize(stream) >= bytes
        && windows.windowSize(handler.connection().connectionStream()) >= bytes
        && context.channel().isWritable();
  }

  /** Writes an answer that has room. */
  void writeWhole(
      ChannelHandlerContext context,
      Http2Stream stream,
      ByteBuf answer,
      ChannelFutureListener end) {
    try {
      handler
          .encoder()
          .flowController()
          .incrementWindowSize(
              handler.connection().connectionStream(), -WholeAnswer.dataBytes(answer));
    } catch (Http2Exception e) {
      throw new IllegalStateException("failed to reduce the HTTP/2 flow-control window", e);
    }
    responded.run();
    var sent = context.write(answer);
    sent.addListener(end);
    handler.closeStream(stream, sent);
  }
}
