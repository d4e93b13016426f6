package dev.keelson.server.api.grpc;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.util.function.IntFunction;

/**
 * The good answer of a call with one answer, as the three frames that it is: headers, a message,
 * and the status. Its headers never change, so that they need no encoder; and one buffer is one
 * write.
 */
final class WholeAnswer {
  private static final int FRAME_HEAD_BYTES = 9;
  private static final int END_HEADERS = 4;
  private static final int END_HEADERS_AND_STREAM = 5;

  /**
   * HPACK (RFC 7541): entry 8 of the static table is a status of 200, 31 the name content-type. The
   * rest is literal, and enters no table.
   */
  private static final byte[] HEADERS = block(new int[] {0x88, 0x0f, 0x10}, "application/grpc");

  private static final byte[] STATUS = block(new int[] {0}, "grpc-status", "0");

  private static final int BEFORE_BYTES = FRAME_HEAD_BYTES + HEADERS.length + FRAME_HEAD_BYTES;
  private static final int AFTER_BYTES = FRAME_HEAD_BYTES + STATUS.length;

  private WholeAnswer() {}

  private static byte[] block(int[] start, String... literals) {
    var block = new java.io.ByteArrayOutputStream();
    for (int value : start) {
      block.write(value);
    }
    for (var literal : literals) {
      block.write(literal.length());
      block.writeBytes(literal.getBytes(US_ASCII));
    }
    return block.toByteArray();
  }

  static ByteBuf of(Object message, int stream, IntFunction<ByteBuf> allocator) {
    int size = AnswerBytes.sizeOf(message);
    int data = AnswerBytes.PREFIX_BYTES + size;
    var answer = allocator.apply(BEFORE_BYTES + data + AFTER_BYTES);
    writeHead(answer, HEADERS.length, Http2FrameTypes.HEADERS, END_HEADERS, stream);
    answer.writeBytes(HEADERS);
    writeHead(answer, data, Http2FrameTypes.DATA, 0, stream);
    try {
      AnswerBytes.write(message, size, answer);
    } catch (RuntimeException e) {
      answer.release();
      throw e;
    }
    writeHead(answer, STATUS.length, Http2FrameTypes.HEADERS, END_HEADERS_AND_STREAM, stream);
    return answer.writeBytes(STATUS);
  }

  private static void writeHead(ByteBuf target, int length, int type, int flags, int stream) {
    target.writeMedium(length).writeByte(type).writeByte(flags).writeInt(stream);
  }

  /** The bytes that count against the client's windows. */
  static int dataBytes(ByteBuf answer) {
    return answer.readableBytes() - BEFORE_BYTES - AFTER_BYTES;
  }

  /** The same buffer with the message alone, for an answer whose frames somebody else makes. */
  static ByteBuf messageOf(ByteBuf answer) {
    int start = answer.readerIndex() + BEFORE_BYTES;
    return answer.setIndex(start, start + dataBytes(answer));
  }
}
