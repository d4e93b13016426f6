package dev.keelson.server.backup;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/** Tells how much was read. */
public final class ListenedInput extends FilterInputStream {
  private final ReadListener listener;

  public ListenedInput(InputStream in, ReadListener listener) {
    super(in);
    this.listener = listener;
  }

  @Override
  public int read() throws IOException {
    int value = in.read();
    if (value >= 0) {
      listener.read(1);
    }
    return value;
  }

  @Override
  public int read(byte[] target, int from, int length) throws IOException {
    int read = in.read(target, from, length);
    if (read > 0) {
      listener.read(read);
    }
    return read;
  }
}
