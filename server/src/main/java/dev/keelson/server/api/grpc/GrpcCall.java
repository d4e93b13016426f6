package dev.keelson.server.api.grpc;

import dev.keelson.api.status.EtcdError;
import dev.keelson.server.api.call.CallAudit;
import dev.keelson.server.api.call.ClientAccount.Use;
import dev.keelson.server.api.call.MemoryReservation;
import dev.keelson.server.api.call.MessageBytes;
import dev.keelson.server.api.call.RequestChecks;
import dev.keelson.server.api.call.TransportMemory;
import dev.keelson.server.support.LargeValueTurn;
import io.grpc.Attributes;
import io.grpc.Codec;
import io.grpc.Decompressor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC call on its stream. What comes from the client is handled on the connection's thread;
 * what goes to it is written there, all that is ready at once.
 */
abstract class GrpcCall<R> extends ServerCall<InputStream, R>
    implements ChannelFutureListener, CallAudit.Interruptible, TransportMemory {
  /** The HTTP/2 stream with its flow control state, and this call. */
  private static final int STREAM_BYTES = 1_280;

  private static final int MESSAGE_HEADER_BYTES = 5;

  final GrpcConnection connection;
  final ChannelHandlerContext context;
  final Http2Stream stream;
  private final MethodDescriptor<InputStream, R> method;
  private final Decompressor decompressor;

  /** The call's own; what happens before it is known has nobody to tell. */
  private Listener<InputStream> listener = new Listener<>() {};

  private final MessageReader reader = new MessageReader();

  /** The stream and its headers. */
  private final MemoryReservation state;

  private int stateBytes;

  /** The buffers of {@link #reader} and {@link #unread}. */
  private final MemoryReservation input;

  /** What came before anybody asked for it; the stream's window bounds it. */
  private ByteBuf unread = Unpooled.EMPTY_BUFFER;

  /** How many messages the call has asked for. */
  private int requested;

  boolean requiresLeader;

  /** Whether the client's library ignores trailers that follow an incomplete message. */
  boolean needsReset;

  private boolean headersSent;

  /** The write of the last frame, if that ends within a message. */
  private @Nullable ChannelFuture incomplete;

  /** Counts from the first message that has had no response; negative if there is none. */
  private int unansweredPolls = -1;

  private boolean reading;
  private boolean inputEnded;
  private boolean halfClosed;

  /** The last frame is on its way to the client: how that goes decides how the call has ended. */
  private boolean ending;

  private boolean over;
  private long deadlineNanos = Deadlines.NEVER;
  private volatile boolean cancelled;
  private Status interruption = Status.CANCELLED;

  GrpcCall(
      GrpcConnection connection,
      ChannelHandlerContext context,
      Http2Stream stream,
      MethodDescriptor<InputStream, R> method,
      Decompressor decompressor) {
    this.connection = connection;
    this.context = context;
    this.stream = stream;
    this.method = method;
    this.decompressor = decompressor;
    this.state = connection.account().reservation(Use.STATE);
    this.input = connection.account().reservation(Use.INPUT);
  }

  /** Charges the stream to the budget; false if there is no memory for it. */
  final boolean admit(int headerBytes) {
    stateBytes = STREAM_BYTES + headerBytes;
    return state.set(stateBytes);
  }

  @Override
  public final long retainedBytes() {
    return stateBytes;
  }

  final void open(Listener<InputStream> opened) {
    listener = opened;
  }

  /** As {@link #open}, for a call whose request may have arrived already. */
  final void openLate(Supplier<Listener<InputStream>> start) {
    if (isOver()) {
      return;
    }
    reading = true; // no message may be delivered before there is a listener
    try {
      listener = start.get();
    } finally {
      reading = false;
    }
    if (halfClosed) {
      listener.onHalfClose();
    }
    request(0);
  }

  /** The start of the first message of a call that is not open yet. */
  final ByteBuffer peekRequest(int maxBytes) {
    int arrived = unread.readableBytes() - MESSAGE_HEADER_BYTES;
    if (arrived < 0) {
      return ByteBuffer.allocate(0);
    }
    int length = (int) Math.min(peekRequestBytes(), Math.min(arrived, maxBytes));
    return unread.nioBuffer(unread.readerIndex() + MESSAGE_HEADER_BYTES, length);
  }

  /** The size that this message announces. */
  final long peekRequestBytes() {
    return unread.isReadable(MESSAGE_HEADER_BYTES)
        ? unread.getUnsignedInt(unread.readerIndex() + 1)
        : 0;
  }

  final void answered() {
    unansweredPolls = -1;
  }

  /** How often this was called while a message has had no response. */
  final int pollUnanswered() {
    return unansweredPolls < 0 ? 0 : ++unansweredPolls;
  }

  // From the client

  /** Takes a DATA frame; returns how many of its bytes the client may send anew. */
  final int receive(ByteBuf data, boolean last) {
    inputEnded |= last;
    int size = data.readableBytes();
    if (!unread.isReadable()) {
      readFrom(data);
    }
    if (isOver() || !data.isReadable()) {
      chargeInput();
      return size;
    }
    int kept = data.readableBytes();
    if (!unread.isReadable()) {
      unread = Unpooled.buffer(kept);
    }
    unread.discardSomeReadBytes();
    unread.writeBytes(data); // a copy: a slice would keep all that was read of the socket with it
    chargeInput();
    return size - kept;
  }

  private void chargeInput() {
    if (!input.setRequest(reader.reservedBytes() + unread.capacity()) && !isOver()) {
      refuse(outOfMemory());
    }
  }

  /** A unary call has not begun, and its client may safely retry. A stream's client reconnects. */
  final Status outOfMemory() {
    var error =
        method.getType() == MethodDescriptor.MethodType.UNARY
            ? EtcdError.REQUEST_TOO_MANY_REQUESTS
            : EtcdError.BUSY;
    return Status.fromCodeValue(error.code().number()).withDescription(error.message());
  }

  final void inputEnded() {
    inputEnded = true;
    readFrom(unread);
  }

  @Override
  public final void request(int count) {
    requested += count;
    if (reading || !unread.isReadable()) {
      return; // the reader sees it
    }
    int before = unread.readableBytes();
    readFrom(unread);
    if (!isOver()) {
      connection.allow(context, stream, before - unread.readableBytes());
    }
    if (isOver() || !unread.isReadable()) {
      forgetUnread();
    }
    chargeInput();
  }

  private void forgetUnread() {
    unread.release();
    unread = Unpooled.EMPTY_BUFFER;
  }

  /** Tells the call the messages that it has asked for, and then of their end. */
  private void readFrom(ByteBuf source) {
    reading = true;
    try {
      while (requested > 0 && source.isReadable() && !isOver()) {
        readMessage(source);
      }
    } finally {
      reading = false;
    }
    if (inputEnded && !source.isReadable() && !isOver() && !halfClosed) {
      halfClosed = true;
      if (reader.heldBytes() > 0) {
        refuse(Status.INTERNAL.withDescription("unexpected EOF"));
      } else {
        listener.onHalfClose();
      }
    }
  }

  private void readMessage(ByteBuf data) {
    if (reader.read(data, connection.maxMessageBytes())) {
      input.setRequest(unread.capacity()); // the listener charges the message
      tell(reader.format(), reader.take());
    } else if (reader.announcedBytes() > connection.maxMessageBytes()) {
      var text =
          RequestChecks.messageTooLarge(reader.announcedBytes(), connection.maxMessageBytes());
      refuse(Status.RESOURCE_EXHAUSTED.withDescription(text));
    }
  }

  private void tell(int format, byte[] message) {
    if (format > 1) {
      refuse(Status.INTERNAL.withDescription("grpc: received unexpected payload format " + format));
      return;
    }
    boolean compressed = format == 1;
    if (compressed && decompressor.equals(Codec.Identity.NONE)) {
      var text = "grpc: compressed flag set with identity or empty encoding";
      refuse(Status.INTERNAL.withDescription(text));
      return;
    }
    requested--;
    unansweredPolls = Math.max(0, unansweredPolls);
    // Closing frees the native memory of a decompressor.
    try (var bytes = compressed ? decompressed(message) : new MessageBytes(message)) {
      listener.onMessage(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException("failed to close an in-memory message", e);
    }
  }

  private InputStream decompressed(byte[] bytes) {
    try {
      return decompressor.decompress(new ByteArrayInputStream(bytes));
    } catch (IOException e) {
      return new BrokenMessage(e);
    }
  }

  /** Ends the call and gives up what it has of the message. */
  final void refuse(Status status) {
    reader.forget();
    breakOff(status);
  }

  // To the client

  /** A buffer for responses. Very large values stay off the heap, which has their other copies. */
  final ByteBuf responseBuffer(int bytes) {
    boolean direct =
        connection.account().memoryBudget().hasDirectMemory()
            || Math.min(bytes, connection.maxMessageBytes()) > LargeValueTurn.VERY_LARGE_BYTES;
    return direct ? context.alloc().directBuffer(bytes) : Unpooled.buffer(bytes);
  }

  /** Writes what is ready; on the connection's thread. */
  abstract void write();

  /** Sends the status in place of any answer that is not on its way yet. */
  void end(Status status) {
    writeStatus(status, new Metadata());
    connection.flush(context);
  }

  /** Nothing may be written any more. */
  final boolean isOver() {
    return ending || over;
  }

  /** Writes messages or a part of one, after the response headers if they are still due. */
  final ChannelFuture writeData(ByteBuf frame, boolean endsWithinMessage) {
    var encoder = connection.encoder();
    if (!headersSent) {
      headersSent = true;
      var unused =
          encoder.writeHeaders(
              context, stream.id(), GrpcHeaders.FIRST, 0, false, context.newPromise());
    }
    var sent = encoder.writeData(context, stream.id(), frame, 0, false, context.newPromise());
    incomplete = endsWithinMessage ? sent : null;
    return sent;
  }

  final boolean hasBegunResponse() {
    return headersSent;
  }

  /** Ends the stream with a status, after everything that was written (MEM-stream). */
  final void writeStatus(Status status, Metadata trailers) {
    if (incomplete != null && needsReset) {
      ending = true;
      incomplete.addListener(
          (ChannelFuture sent) ->
              (sent.isSuccess() ? reset(resetCode(status)) : sent).addListener(this));
    } else {
      writeEnd(
          headersSent ? GrpcHeaders.last(status, trailers) : GrpcHeaders.alone(status, trailers));
    }
  }

  /**
   * The code that grpc-go maps to this status. It retries a call after REFUSED_STREAM, which is
   * safe because only the responses of reads and watches are sent in parts.
   */
  private static Http2Error resetCode(Status status) {
    return switch (status.getCode()) {
      case DEADLINE_EXCEEDED -> Http2Error.CANCEL; // the client's own deadline has passed too
      case UNAVAILABLE -> Http2Error.REFUSED_STREAM;
      case RESOURCE_EXHAUSTED -> Http2Error.ENHANCE_YOUR_CALM;
      default -> Http2Error.INTERNAL_ERROR;
    };
  }

  private ChannelFuture reset(Http2Error error) {
    var sent =
        connection
            .encoder()
            .writeRstStream(context, stream.id(), error.code(), context.newPromise());
    context.flush();
    return sent;
  }

  /** Writes the end of the stream. */
  final void writeEnd(Http2Headers trailers) {
    ending = true;
    var sent =
        connection
            .encoder()
            .writeHeaders(context, stream.id(), trailers, 0, true, context.newPromise());
    sent.addListener(this);
  }

  /** The end of the stream is written by somebody else, who tells this call. */
  final void ending() {
    ending = true;
  }

  @Override
  public final void operationComplete(ChannelFuture sent) {
    if (stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL) {
      // What the client still sends is of no use (RFC 9113, section 8.1).
      var unused = reset(Http2Error.NO_ERROR);
    }
    if (sent.isSuccess()) {
      finish();
    } else {
      cancelled();
    }
  }

  private void finish() {
    if (!over) {
      over = true;
      listener.onComplete();
    }
  }

  final void tellReady() {
    listener.onReady();
  }

  // The end

  /** The stream is gone: after its end was written, or because the client or connection is. */
  final void streamClosed() {
    state.close();
    input.close();
    reader.forget();
    if (!reading) {
      forgetUnread();
    }
    if (!ending) {
      cancelled();
    }
  }

  /** Answers in place of the call, which is told first: nothing of it may follow. */
  private void breakOff(Status status) {
    interruption = status;
    cancelled();
    end(status);
  }

  @Override
  public final Status interruption() {
    return interruption;
  }

  private void cancelled() {
    if (!over) {
      over = true;
      cancelled = true;
      listener.onCancel();
    }
  }

  final void expiresAt(long nanos) {
    deadlineNanos = nanos;
  }

  final long deadlineNanos() {
    return over ? Deadlines.NEVER : deadlineNanos;
  }

  /** The client waits no longer. */
  final void expire() {
    if (!isOver()) {
      breakOff(Status.DEADLINE_EXCEEDED.withDescription("context deadline exceeded"));
    }
  }

  @Override
  public final boolean isCancelled() {
    return cancelled;
  }

  @Override
  public final Attributes getAttributes() {
    return connection.client();
  }

  @Override
  public final MethodDescriptor<InputStream, R> getMethodDescriptor() {
    return method;
  }

  /** Calls send no metadata of their own before their answers. */
  @Override
  public void sendHeaders(Metadata headers) {}

  /** A compressed message whose first bytes already make no sense. */
  private static final class BrokenMessage extends InputStream {
    private final IOException cause;

    BrokenMessage(IOException cause) {
      this.cause = cause;
    }

    @Override
    public int read() throws IOException {
      throw cause;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      throw cause;
    }
  }
}
