package dev.keelson.etcd.bolt;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * An open file that several readers can share. It may be unlinked. Readers do not close it.
 *
 * @param name for messages only, because the content may be a copy of that file
 */
public record OpenFile(Path name, FileChannel channel) implements Closeable {
  public static OpenFile of(Path file) throws IOException {
    return new OpenFile(file, FileChannel.open(file, StandardOpenOption.READ));
  }

  public long size() throws IOException {
    return channel.size();
  }

  /** Reads from the start, independently of other readers. The stream need not be closed. */
  public InputStream content() {
    return content(channel, 0);
  }

  /** The same for any channel, from an offset. */
  public static InputStream content(FileChannel channel, long offset) {
    return new InputStream() {
      private long position = offset;

      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
      }

      @Override
      public int read(byte[] target, int from, int length) throws IOException {
        int count = channel.read(ByteBuffer.wrap(target, from, length), position);
        position += Math.max(count, 0);
        return count;
      }
    };
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
