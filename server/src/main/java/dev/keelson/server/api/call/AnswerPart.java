package dev.keelson.server.api.call;

import java.nio.ByteBuffer;

/**
 * A part of an encoded response that is too large to hold in memory. The parts of a response are
 * sent in order and without other responses between them, and reach the client as one message.
 */
public final class AnswerPart implements EncodedAnswer {
  private final byte[] bytes;
  private final int offset;
  private final int messageSize;

  /**
   * Takes the array over without a copy.
   *
   * @param offset of this part in the message
   */
  public AnswerPart(byte[] bytes, int offset, int messageSize) {
    if ((long) offset + bytes.length > messageSize) {
      throw new IllegalStateException(
          "a response exceeds its announced size of " + messageSize + " bytes");
    }
    this.bytes = bytes;
    this.offset = offset;
    this.messageSize = messageSize;
  }

  public boolean isFirst() {
    return offset == 0;
  }

  public boolean isLast() {
    return offset + bytes.length == messageSize;
  }

  /** The size of all parts together. */
  public int messageSize() {
    return messageSize;
  }

  @Override
  public int size() {
    return bytes.length;
  }

  @Override
  public void writeTo(ByteBuffer target) {
    target.put(bytes);
  }

  @Override
  public byte[] toArray() {
    return bytes;
  }
}
