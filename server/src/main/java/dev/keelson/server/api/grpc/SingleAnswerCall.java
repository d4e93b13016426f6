package dev.keelson.server.api.grpc;

import dev.keelson.server.api.call.AnswerPart;
import dev.keelson.server.api.call.ClientAccount.Use;
import io.grpc.Decompressor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.io.InputStream;

/** A call with one answer, which may come from any thread; its parts, from the connection's. */
final class SingleAnswerCall<R> extends GrpcCall<R> {
  /** These three are handed over to the connection's thread with the call. */
  private ByteBuf answer = Unpooled.EMPTY_BUFFER;

  private boolean failed;
  private Http2Headers end = GrpcHeaders.OK;

  /** Whether the headers and a part of the answer were written. */
  private boolean inParts;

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
    var encoder = connection.encoder();
    if (!inParts) {
      inParts = true;
      var unused =
          encoder.writeHeaders(
              context, stream.id(), GrpcHeaders.FIRST, 0, false, context.newPromise());
    }
    var frame = AnswerBytes.append(part, Unpooled.EMPTY_BUFFER, 0, this::responseBuffer);
    var output = connection.account().reservation(Use.OUTPUT);
    output.set(frame.capacity());
    unsentParts++;
    encoder
        .writeData(context, stream.id(), frame, 0, false, context.newPromise())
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

  private Http2Headers trailers(Status status, Metadata trailers) {
    return inParts ? GrpcHeaders.last(status, trailers) : GrpcHeaders.alone(status, trailers);
  }

  @Override
  public void close(Status status, Metadata trailers) {
    if (!status.isOk()) {
      failed = true;
      end = trailers(status, trailers);
    }
    connection.ready(this);
  }

  @Override
  void write() {
    if (isOver()) {
      answer.release();
    } else if (failed || inParts) {
      answer.release();
      writeEnd(end);
    } else if (connection.hasRoomFor(context, stream, answer)) {
      ending();
      connection.writeWhole(context, stream, answer, this);
    } else {
      var encoder = connection.encoder();
      int id = stream.id();
      var unused =
          encoder.writeHeaders(context, id, GrpcHeaders.FIRST, 0, false, context.newPromise());
      var ignored =
          encoder.writeData(
              context, id, WholeAnswer.messageOf(answer), 0, false, context.newPromise());
      writeEnd(end);
    }
  }

  @Override
  void end(Status refusal) {
    writeEnd(trailers(refusal, new Metadata()));
    connection.flush(context);
  }
}
