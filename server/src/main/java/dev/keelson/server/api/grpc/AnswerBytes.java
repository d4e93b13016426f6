package dev.keelson.server.api.grpc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import dev.keelson.server.api.call.AnswerPart;
import dev.keelson.server.api.call.EncodedAnswer;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.IntFunction;

/** Writes answers as gRPC sends them: a flag, the length, and the message, copied once. */
final class AnswerBytes {
  static final int PREFIX_BYTES = 5;

  /** A second answer is often followed by more. */
  private static final int ROOM_FOR_MORE_BYTES = 8 << 10;

  private AnswerBytes() {}

  static int sizeOf(Object message) {
    return switch (message) {
      case MessageLite protobuf -> protobuf.getSerializedSize(); // kept in the message
      case EncodedAnswer encoded -> encoded.size();
      default ->
          throw new IllegalArgumentException("unsupported response type: " + message.getClass());
    };
  }

  /** Writes a message of that size, in a buffer that has the room. */
  static void write(Object message, int size, ByteBuf target) {
    if (!(message instanceof AnswerPart part)) {
      target.writeByte(0).writeInt(size);
    } else if (part.isFirst()) {
      target.writeByte(0).writeInt(part.messageSize());
    }
    int start = target.writerIndex();
    var room = target.internalNioBuffer(start, size);
    switch (message) {
      case MessageLite protobuf -> write(protobuf, CodedOutputStream.newInstance(room));
      case EncodedAnswer encoded -> encoded.writeTo(room);
      default ->
          throw new IllegalArgumentException("unsupported response type: " + message.getClass());
    }
    target.writerIndex(start + size);
  }

  private static void write(MessageLite message, CodedOutputStream target) {
    try {
      message.writeTo(target);
      target.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(
          "failed to serialize a response into a buffer of its computed size", e);
    }
  }

  /**
   * Adds a message to others, perhaps in a new buffer; the old one is this method's then.
   *
   * @param expectedBytes of all messages that will share the buffer
   */
  static ByteBuf append(
      Object message, ByteBuf others, int expectedBytes, IntFunction<ByteBuf> allocator) {
    int size = sizeOf(message);
    int needed = PREFIX_BYTES + size;
    var target = others;
    if (others.writableBytes() < needed) {
      int held = others.readableBytes();
      int more = Math.max(expectedBytes, ROOM_FOR_MORE_BYTES);
      int room = held == 0 ? needed : Math.max(2 * held, more) + needed;
      target = allocator.apply(room);
      target.writeBytes(others);
      others.release();
    }
    write(message, size, target);
    return target;
  }
}
