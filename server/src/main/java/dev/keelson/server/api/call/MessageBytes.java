package dev.keelson.server.api.call;

import dev.keelson.server.support.LargeValueTurn;
import io.grpc.KnownLength;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;

/** A message whose size can be asked before it is read, and which is read without a copy. */
public final class MessageBytes extends ByteArrayInputStream implements KnownLength {
  /** Takes the array over. */
  public MessageBytes(byte[] bytes) {
    super(bytes);
  }

  /** Reads up to this many bytes of a message, which may be compressed and very large. */
  static byte[] read(InputStream message, int maxBytes) throws IOException {
    if (message instanceof MessageBytes || maxBytes <= LargeValueTurn.VERY_LARGE_BYTES) {
      return message.readNBytes(maxBytes);
    }
    // This is an event loop, which must not wait for a turn because of a small message.
    byte[] head = message.readNBytes(LargeValueTurn.VERY_LARGE_BYTES);
    if (head.length < LargeValueTurn.VERY_LARGE_BYTES) {
      return head;
    }
    try (var turn = new LargeValueTurn()) {
      turn.take(maxBytes);
      return new SequenceInputStream(new ByteArrayInputStream(head), message).readNBytes(maxBytes);
    }
  }

  @Override
  public synchronized byte[] readNBytes(int length) throws IOException {
    return pos == 0 && length >= count ? readAllBytes() : super.readNBytes(length);
  }

  @Override
  public synchronized byte[] readAllBytes() {
    if (pos > 0) {
      return super.readAllBytes();
    }
    pos = count;
    return buf;
  }
}
