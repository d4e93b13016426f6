package dev.keelson.server.api.call;

import dev.keelson.server.support.LargeValueTurn;
import io.grpc.KnownLength;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;

/** A message whose size can be asked before it is read, and which is read without a copy. */
public final class MessageBytes extends ByteArrayInputStream implements KnownLength {
  /** Takes the array over. */
  public MessageBytes(byte[] bytes) {
    super(bytes);
  }

  /** Reads up to this many bytes of a message, which may be compressed and very large. */
  static byte[] read(InputStream message, int maxBytes) throws IOException {
    try (var turn = new LargeValueTurn()) {
      turn.take(message instanceof MessageBytes ? 0 : maxBytes);
      return message.readNBytes(maxBytes);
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
