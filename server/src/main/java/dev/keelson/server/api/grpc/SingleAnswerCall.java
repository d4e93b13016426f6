package dev.keelson.server.api.grpc;

import static java.util.Objects.requireNonNull;

import dev.keelson.server.api.call.AnswerPart;
import dev.keelson.server.api.call.ClientAccount.Use;
import io.grpc.Decompressor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Stream;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** A call with one answer, which may come from any thread; its parts, from the connection's. */
final class SingleAnswerCall<R> extends GrpcCall<R> {
  /** These three are handed over to the connection's thread with the call. */
  private ByteBuf answer = Unpooled.EMPTY_BUFFER;

  private Status status = Status.OK;
  private @Nullable Metadata trailers;

  private int unsentParts;

  SingleAnswerCall(
      GrpcConnection connection,
      ChannelHandlerContext context,
      Http2Stream stream,
      MethodDescriptor<InputStream, R> method,
      Decompressor decompressor) {
    super(connection, context, stream, method, decompressor);
  }

  @Override
  public void sendMessage(R message) {
    if (message instanceof AnswerPart part) {
      writePart(part);
    } else {
      answer = WholeAnswer.of(message, stream.id(), this::responseBuffer);
    }
  }

  /** The next part is read while the socket takes this one. */
  @Override
  public boolean isReady() {
    return !isOver() && unsentParts < 2;
  }

  private void writePart(AnswerPart part) {
    if (isOver()) {
      return;
    }
    var frame = AnswerBytes.append(part, Unpooled.EMPTY_BUFFER, 0, this::responseBuffer);
    var output = connection.account().reservation(Use.OUTPUT);
    output.set(frame.capacity());
    unsentParts++;
    writeData(frame, !part.isLast())
        .addListener(
            unused -> {
              output.close();
              unsentParts--;
              if (isReady()) {
                tellReady();
              }
            });
    connection.flush(context);
  }

  @Override
  public void close(Status end, Metadata last) {
    status = end;
    trailers = last;
    connection.ready(this);
  }

  @Override
  void write() {
    if (isOver()) {
      answer.release();
    } else if (!status.isOk()) {
      answer.release();
      writeStatus(status, requireNonNull(trailers));
    } else if (hasBegunResponse()) {
      writeEnd(GrpcHeaders.OK);
    } else if (connection.hasRoomFor(context, stream, answer)) {
      ending();
      connection.writeWhole(context, stream, answer, this);
    } else {
      var unused = writeData(WholeAnswer.messageOf(answer), false);
      writeEnd(GrpcHeaders.OK);
    }
  }
}
