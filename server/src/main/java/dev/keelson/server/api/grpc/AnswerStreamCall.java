package dev.keelson.server.api.grpc;

import dev.keelson.server.api.call.AnswerPart;
import dev.keelson.server.api.call.ClientAccount;
import dev.keelson.server.api.call.ClientAccount.Use;
import dev.keelson.server.api.call.MemoryReservation;
import io.grpc.Decompressor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Stream;
import java.io.InputStream;

/**
 * A call with any number of answers, all of them from the connection's thread. Those that are made
 * in one turn of that thread go out as one frame.
 */
final class AnswerStreamCall<R> extends GrpcCall<R> {
  /** What may wait for the client before the sender pauses. */
  private static final int MAX_UNSENT_BYTES = 64 << 10;

  /** Netty's objects for a frame that waits for the client's window. */
  private static final int FRAME_BYTES = 256;

  /** The buffers of {@link #answers} and of the frames that are not sent yet. */
  private final MemoryReservation output;

  private ByteBuf answers = Unpooled.EMPTY_BUFFER;
  private int unsentBytes;

  /** A stream that was busy in one turn is so in the next: its buffer need not grow by steps. */
  private int lastFrameBytes;

  private boolean announced;
  private boolean endsWithinMessage;
  private boolean closed;
  private Status status = Status.OK;
  private Metadata trailers = new Metadata();

  AnswerStreamCall(
      GrpcConnection connection,
      ChannelHandlerContext context,
      Http2Stream stream,
      MethodDescriptor<InputStream, R> method,
      Decompressor decompressor) {
    super(connection, context, stream, method, decompressor);
    this.output = connection.account().reservation(Use.OUTPUT);
  }

  @Override
  public boolean isReady() {
    return !closed && !isOver() && unsentBytes < MAX_UNSENT_BYTES;
  }

  @Override
  public void sendMessage(R message) {
    if (isOver()) {
      return;
    }
    int size = AnswerBytes.sizeOf(message);
    if (!output.add(size) && size > ClientAccount.SMALL_BYTES) {
      output.add(-size);
      refuse(connection.account().memoryBudget().exhausted());
      return;
    }
    int before = answers.readableBytes();
    int capacity = answers.capacity();
    try {
      answers = AnswerBytes.append(message, answers, lastFrameBytes, this::responseBuffer);
    } finally {
      output.add((long) answers.capacity() - capacity - size);
    }
    unsentBytes += answers.readableBytes() - before;
    endsWithinMessage = message instanceof AnswerPart part && !part.isLast();
    announce();
  }

  @Override
  public void close(Status end, Metadata last) {
    closed = true;
    status = end;
    trailers = last;
    announce();
  }

  private void announce() {
    if (!announced) {
      announced = true;
      connection.ready(this);
    }
  }

  @Override
  void write() {
    announced = false;
    var frame = answers;
    answers = Unpooled.EMPTY_BUFFER;
    if (isOver()) {
      drop(frame);
      return;
    }
    if (frame.isReadable()) {
      lastFrameBytes = Math.min(frame.readableBytes(), MAX_UNSENT_BYTES);
      writeFrame(frame);
    }
    if (closed) {
      writeStatus(status, trailers);
    }
  }

  private void writeFrame(ByteBuf frame) {
    int size = frame.readableBytes();
    int heldBytes = FRAME_BYTES + frame.capacity();
    output.add(FRAME_BYTES);
    writeData(frame, endsWithinMessage)
        .addListener(
            unused -> {
              output.add(-heldBytes);
              taken(size);
            });
  }

  private void drop(ByteBuf frame) {
    output.add(-frame.capacity());
    frame.release();
  }

  private void taken(int size) {
    boolean waited = unsentBytes >= MAX_UNSENT_BYTES;
    unsentBytes -= size;

    if (waited && isReady()) {
      tellReady();
    }
  }

  @Override
  void end(Status refusal) {
    drop(answers);
    answers = Unpooled.EMPTY_BUFFER;
    super.end(refusal);
  }
}
