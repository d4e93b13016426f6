package dev.keelson.server.api.call;

import io.grpc.KnownLength;
import java.io.ByteArrayInputStream;
import java.io.IOException;

/** A message whose size can be asked before it is read, and which is read without a copy. */
public final class MessageBytes extends ByteArrayInputStream implements KnownLength {
  /** Takes the array over. */
  public MessageBytes(byte[] bytes) {
    super(bytes);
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
