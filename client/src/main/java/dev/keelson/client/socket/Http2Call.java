package dev.keelson.client.socket;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.ClientStreamTracer.StreamInfo;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One gRPC call as a stream of HTTP/2. Its state is confined to the loop. */
final class Http2Call<Q, R> extends ClientCall<Q, R> {
  private static final int CANCEL = 8;

  /** Bytes to read before the window is enlarged again, so that it is worth a frame. */
  private static final int LEAST_GRANT_BYTES = 256 << 10;

  /**
   * The window grows by what the caller has read, up to this much. One window arrives in each round
   * trip, and a caller that stops reading buffers it.
   */
  private static final int MAX_GROWTH_BYTES = 7 << 20;

  private final Loop loop;
  private final MemberChannel channel;
  private final MethodDescriptor<Q, R> method;
  private final CallOptions options;

  private final List<ClientStreamTracer> tracers = new ArrayList<>();

  /** Set at once, so that a call that is cancelled while it waits is never sent. */
  private volatile @Nullable Status cancelled;

  private @Nullable Listener<R> listener;
  private Metadata headers = new Metadata();
  private @Nullable ScheduledFuture<?> deadline;

  private @Nullable Http2Connection connection;

  /** 0 until the connection is ready: before that no byte of the call was sent. */
  private int stream;

  private long sendWindow;
  private final Queue<ByteBuffer> outgoing = new ArrayDeque<>();
  private boolean halfClosed;
  private boolean halfCloseSent;

  private final MessageFraming incoming;
  private int wanted;
  private int taken;
  private int grown;
  private @Nullable Status answered;

  Http2Call(Loop loop, MemberChannel channel, MethodDescriptor<Q, R> method, CallOptions options) {
    this.loop = loop;
    this.channel = channel;
    this.method = method;
    this.options = options;
    this.incoming =
        new MessageFraming(
            method.getResponseMarshaller() instanceof IncrementalResponses responses
                ? length -> new ArrivingMessage(length, responses.readTimeout(), () -> request(0))
                : null);
  }

  // ---- on the caller's thread

  @Override
  public void start(Listener<R> responses, Metadata sent) {
    try {
      loop.execute(() -> begin(responses, sent));
    } catch (RejectedExecutionException e) {
      responses.onClose(Status.UNAVAILABLE.withDescription("the client is closed"), new Metadata());
    }
  }

  @Override
  public void request(int messages) {
    loop.tryExecute(
        () -> {
          wanted += messages;
          deliver();
        });
  }

  @Override
  public void sendMessage(Q message) {
    byte[] bytes = bytes(message);
    loop.tryExecute(
        () -> {
          outgoing.add(MessageFraming.framed(bytes));
          flush();
        });
  }

  @Override
  public void halfClose() {
    loop.tryExecute(
        () -> {
          halfClosed = true;
          flush();
        });
  }

  @Override
  public void cancel(@Nullable String message, @Nullable Throwable cause) {
    Status why = Status.CANCELLED.withDescription(message).withCause(cause);
    cancelled = why;
    loop.tryExecute(() -> abort(why));
  }

  private byte[] bytes(Q message) {
    try (InputStream stream = method.streamRequest(message)) {
      return stream.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  // ---- on the loop

  private void begin(Listener<R> responses, Metadata sent) {
    listener = responses;
    headers = sent;
    Deadline limit = options.getDeadline();
    if (limit != null) {
      Runnable over =
          () -> abort(Status.DEADLINE_EXCEEDED.withDescription("timed out waiting for a response"));
      long left = limit.timeRemaining(TimeUnit.NANOSECONDS);
      deadline = loop.schedule(over, left, TimeUnit.NANOSECONDS);
    }
    channel.place(this);
  }

  void placed(Http2Connection on) {
    connection = on;
  }

  /** The call has a stream: from now on the member may receive parts of it. */
  void opened(Http2Connection on, int id, int window) {
    stream = id;
    Status why = cancelled;
    if (why != null) {
      end(why);
      return;
    }
    sendWindow = window;
    for (var factory : options.getStreamTracerFactories()) {
      var info = StreamInfo.newBuilder().setCallOptions(options).build();
      tracers.add(factory.newClientStreamTracer(info, headers));
    }
    tracers.forEach(tracer -> tracer.streamCreated(Attributes.EMPTY, headers));
    // The server would apply the deadline to the time that the caller takes to read the response.
    Deadline limit =
        method.getResponseMarshaller() instanceof IncrementalResponses
            ? null
            : options.getDeadline();
    ByteBuffer block =
        RequestHeaders.of(method, on.authority(), channel.clusterId(), limit, headers);
    if (block.remaining() > Frame.MAX_PAYLOAD_BYTES) {
      end(
          Status.INTERNAL.withDescription(
              "request headers are too large: " + block.remaining() + " bytes"));
      return;
    }
    on.send(Frame.HEADERS, Frame.END_HEADERS, id, block);
    flush();
  }

  /** Sends as much as the windows allow. */
  void flush() {
    Http2Connection open = connection;
    if (open == null || stream == 0 || halfCloseSent) {
      return;
    }
    while (!outgoing.isEmpty()) {
      ByteBuffer next = outgoing.element();
      int allowed = (int) Math.min(Math.max(0, sendWindow), Frame.MAX_PAYLOAD_BYTES);
      int bytes = open.reserve(Math.min(next.remaining(), allowed));
      if (bytes == 0) {
        return;
      }
      sendWindow -= bytes;
      ByteBuffer part = next.slice(next.position(), bytes);
      next.position(next.position() + bytes);
      if (!next.hasRemaining()) {
        outgoing.remove();
      }
      halfCloseSent = halfClosed && outgoing.isEmpty();
      open.send(Frame.DATA, halfCloseSent ? Frame.END_STREAM : 0, stream, part);
    }
    if (halfClosed && !halfCloseSent) {
      halfCloseSent = true;
      open.send(Frame.DATA, Frame.END_STREAM, stream, ByteBuffer.allocate(0));
    }
  }

  void mayAlsoSend(int bytes) {
    sendWindow += bytes;
    flush();
  }

  void headers(Map<String, String> received) {
    tracers.forEach(ClientStreamTracer::inboundHeaders);
    if (!GrpcStatus.isGrpc(received)) {
      abort(GrpcStatus.http(received));
    }
  }

  /**
   * @param windowBytes the part of the window that it used
   */
  void data(ByteBuffer content, int windowBytes) throws IOException {
    taken += windowBytes;
    try {
      incoming.add(content);
    } catch (OutOfMemoryError e) {
      abort(tooLarge());
      return;
    }
    deliver();
  }

  void trailers(Map<String, String> received) {
    tracers.forEach(tracer -> tracer.inboundTrailers(new Metadata()));
    answered = GrpcStatus.status(received);
    deliver();
  }

  void reset(int code) {
    end(GrpcStatus.reset(code));
  }

  private void deliver() {
    Listener<R> responses = listener;
    while (responses != null && wanted > 0 && incoming.hasNext()) {
      wanted--;
      try {
        InputStream message = incoming.next();
        responses.onMessage(parse(message));
        if (message instanceof ArrivingMessage && method.getType().serverSendsOneMessage()) {
          succeedEarly(responses);
        }
      } catch (StatusRuntimeException e) {
        abort(e.getStatus()); // the bytes are no message of this type, or too many
      }
      responses = listener;
    }
    Http2Connection open = connection;
    // Enlarges the window while a message is incomplete, so that one of any size can arrive.
    if (open != null && !incoming.isFull() && taken >= LEAST_GRANT_BYTES && answered == null) {
      int growth = Math.min(taken, MAX_GROWTH_BYTES - grown);
      grown += growth;
      open.grant(stream, taken + growth);
      taken = 0;
    }
    if (answered != null && !incoming.hasNext()) {
      boolean truncated = answered.isOk() && incoming.isInsideMessage();
      end(truncated ? Status.INTERNAL.withDescription("the response is truncated") : answered);
    }
  }

  /** Ends the call for its listener. From now on, a failure goes to the reader of the response. */
  private void succeedEarly(Listener<R> responses) {
    listener = new Listener<>() {};
    if (deadline != null) {
      deadline.cancel(false);
    }
    responses.onClose(Status.OK, new Metadata());
  }

  private R parse(InputStream message) {
    try {
      return method.parseResponse(message);
    } catch (OutOfMemoryError e) {
      throw tooLarge().asRuntimeException();
    }
  }

  /** Only this call fails: the memory that it could not get is still free for the others. */
  private static Status tooLarge() {
    return Status.RESOURCE_EXHAUSTED.withDescription(
        "the response does not fit into this client's heap of %d MiB: ask for fewer keys at once"
            .formatted(Runtime.getRuntime().maxMemory() >> 20));
  }

  private void abort(Status why) {
    Http2Connection open = connection;
    if (open != null && stream != 0 && listener != null) {
      var code = ByteBuffer.allocate(Integer.BYTES).putInt(0, CANCEL);
      open.send(Frame.RST_STREAM, 0, stream, code);
    }
    end(why);
  }

  /** Passes the end to the listener, once. */
  void end(Status status) {
    Listener<R> responses = listener;
    if (responses == null) {
      return;
    }
    listener = null;
    if (deadline != null) {
      deadline.cancel(false);
    }
    Http2Connection open = connection;
    if (open != null) {
      open.remove(this, stream);
    }
    incoming.fail(status);
    responses.onClose(status, new Metadata());
  }
}
