package dev.keelson.server.api.call;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A part of an encoded response that is too large to hold in memory. The parts of a response are
 * sent in order and without other responses between them, and reach the client as one message.
 *
 * <p>The response to a write must never be sent in parts, because clients retry a call whose
 * response is cut short (MEM-stream).
 */
public final class AnswerPart implements EncodedAnswer {
  private final byte[] bytes;
  private final int length;
  private final boolean borrowed;
  private final int offset;
  private final int messageSize;

  /**
   * Takes the array over without a copy.
   *
   * @param offset of this part in the message
   */
  public AnswerPart(byte[] bytes, int offset, int messageSize) {
    this(bytes, bytes.length, false, offset, messageSize);
  }

  private AnswerPart(byte[] bytes, int length, boolean borrowed, int offset, int messageSize) {
    if ((long) offset + length > messageSize) {
      throw new IllegalStateException(
          "a response exceeds its announced size of " + messageSize + " bytes");
    }
    this.bytes = bytes;
    this.length = length;
    this.borrowed = borrowed;
    this.offset = offset;
    this.messageSize = messageSize;
  }

  /** Encodes the content now, into an array that {@link #release} makes available again. */
  public static AnswerPart of(EncodedAnswer content, int offset, int messageSize) {
    byte[] buffer = PartBuffers.take(content.size());
    content.writeTo(ByteBuffer.wrap(buffer));
    return new AnswerPart(buffer, content.size(), true, offset, messageSize);
  }

  /** Called once, after the part was sent. */
  public void release() {
    if (borrowed) {
      PartBuffers.release(bytes);
    }
  }

  /** The same part, for a transport that keeps it after the call that sends it. */
  public AnswerPart retain() {
    return borrowed ? new AnswerPart(toArray(), offset, messageSize) : this;
  }

  public boolean isFirst() {
    return offset == 0;
  }

  public boolean isLast() {
    return offset + length == messageSize;
  }

  /** The size of all parts together. */
  public int messageSize() {
    return messageSize;
  }

  @Override
  public int size() {
    return length;
  }

  @Override
  public void writeTo(ByteBuffer target) {
    target.put(bytes, 0, length);
  }

  @Override
  public byte[] toArray() {
    return borrowed ? Arrays.copyOf(bytes, length) : bytes;
  }
}
