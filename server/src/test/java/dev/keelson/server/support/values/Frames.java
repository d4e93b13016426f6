package dev.keelson.server.support.values;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import java.util.zip.Deflater;

/** Builds Kubernetes' compression frames, with valid checksums. */
public final class Frames {
  private Frames() {}

  public static ByteString stored(ByteString content) {
    return of(0, content);
  }

  public static ByteString deflated(ByteString content) {
    return of(1, varint(content.size()).concat(deflate(content, Deflater.BEST_SPEED)));
  }

  static ByteString of(int algorithm, ByteString body) {
    var start = ByteString.copyFrom(new byte[] {0, 'k', '8', 's', (byte) algorithm});
    var checksum = new CRC32C();
    checksum.update(start.concat(body).toByteArray());
    var field = ByteBuffer.allocate(4).order(ByteOrder.LITTLE_ENDIAN);
    return start
        .concat(ByteString.copyFrom(field.putInt((int) checksum.getValue()).array()))
        .concat(body);
  }

  static ByteString varint(long number) {
    var bytes = new ByteArrayOutputStream();
    long rest = number;
    for (; rest >>> 7 != 0; rest >>>= 7) {
      bytes.write((int) rest | 0x80);
    }
    bytes.write((int) rest);
    return ByteString.copyFrom(bytes.toByteArray());
  }

  static ByteString deflate(ByteString content, int level) {
    try (var deflater = new Deflater(level, true)) {
      deflater.setInput(content.toByteArray());
      deflater.finish();
      var stream = new ByteArrayOutputStream();
      byte[] buffer = new byte[8192];
      while (!deflater.finished()) {
        stream.write(buffer, 0, deflater.deflate(buffer));
      }
      return ByteString.copyFrom(stream.toByteArray());
    }
  }
}
