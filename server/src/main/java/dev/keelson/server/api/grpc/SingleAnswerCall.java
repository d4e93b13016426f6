package dev.keelson.server.api.grpc;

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

/** A call with one answer, which may come from any thread. */
final class SingleAnswerCall<R> extends GrpcCall<R> {
  /** These three are handed over to the connection's thread with the call. */
  private ByteBuf answer = Unpooled.EMPTY_BUFFER;

  private boolean failed;
  private Http2Headers end = GrpcHeaders.OK;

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
    answer = WholeAnswer.of(message, stream.id(), context.alloc());
  }

  @Override
  public void close(Status status, Metadata trailers) {
    if (!status.isOk()) {
      failed = true;
      end = GrpcHeaders.alone(status, trailers);
    }
    connection.ready(this);
  }

  @Override
  void write() {
    if (isOver()) {
      answer.release();
    } else if (failed) {
      answer.release();
      writeEnd(end);
    } else if (connection.hasRoomFor(context, stream, answer)) {
      ending();
      connection.writeWhole(context, stream, answer, this);
    } else {
      var encoder = connection.encoder();
      int id = stream.id();
      var _ = encoder.writeHeaders(context, id, GrpcHeaders.FIRST, 0, false, context.newPromise());
      var _ =
          encoder.writeData(
              context, id, WholeAnswer.messageOf(answer), 0, false, context.newPromise());
      writeEnd(end);
    }
  }

  @Override
  void end(Status refusal) {
    writeEnd(GrpcHeaders.alone(refusal, new Metadata()));
    connection.flush(context);
  }
}
