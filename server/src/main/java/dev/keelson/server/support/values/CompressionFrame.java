package dev.keelson.server.support.values;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * The frame in which Kubernetes 1.38 and later can store an object (KEP-6264). The header has four
 * magic bytes, the algorithm, and a little-endian CRC32C of all other bytes of the frame. The body
 * is either the object, or its length as a varint and a raw DEFLATE stream.
 */
final class CompressionFrame {
  private static final ByteString MAGIC = ByteString.copyFromUtf8("\0k8s");
  private static final int CHECKSUM_OFFSET = 5;
  private static final int HEADER_BYTES = 9;
  private static final int STORED = 0;
  private static final int DEFLATE = 1;

  /** Kubernetes' own limit. A small frame thus costs no more than a value of the default limit. */
  private static final int MAX_INFLATED_BYTES = 1472 << 10;

  private CompressionFrame() {}

  static boolean resembles(ByteString value) {
    return value.startsWith(MAGIC);
  }

  /** Returns the content of a frame, which is never a frame. Returns any other value unchanged. */
  static ByteString unpack(ByteString value) throws UndecodableException {
    if (!resembles(value)) {
      return value;
    }
    if (value.size() < HEADER_BYTES || !hasValidChecksum(value)) {
      throw new UndecodableException("its compression frame is truncated or corrupt");
    }
    var body = value.substring(HEADER_BYTES);
    var content =
        switch (value.byteAt(MAGIC.size())) {
          case STORED -> body;
          case DEFLATE -> inflate(body);
          default -> throw new UndecodableException("its compression algorithm is unknown");
        };
    if (resembles(content)) {
      throw new UndecodableException("its compression frame contains another frame");
    }
    return content;
  }

  private static boolean hasValidChecksum(ByteString frame) {
    var checksum = new CRC32C();
    checksum.update(frame.substring(0, CHECKSUM_OFFSET).toByteArray());
    frame.substring(HEADER_BYTES).asReadOnlyByteBufferList().forEach(checksum::update);
    var stored = frame.substring(CHECKSUM_OFFSET, HEADER_BYTES).asReadOnlyByteBuffer();
    return stored.order(ByteOrder.LITTLE_ENDIAN).getInt() == (int) checksum.getValue();
  }

  private static ByteString inflate(ByteString body) throws UndecodableException {
    var inflater = new Inflater(true);
    try {
      var prefix = body.newCodedInput();
      long length = prefix.readRawVarint64();
      if (length < 0 || length > MAX_INFLATED_BYTES) {
        throw new UndecodableException("it is larger than 1,472 KiB when decompressed");
      }
      inflater.setInput(body.substring(prefix.getTotalBytesRead()).asReadOnlyByteBuffer());
      byte[] content = new byte[(int) length + 1]; // one more, to detect a longer stream
      // Bytes after the stream would appear in a hex dump without having been examined.
      if (inflater.inflate(content) == length
          && inflater.finished()
          && inflater.getRemaining() == 0) {
        return UnsafeByteOperations.unsafeWrap(content, 0, (int) length);
      }
    } catch (UndecodableException e) {
      throw e;
    } catch (IOException | DataFormatException e) {
      // Reported below.
    } finally {
      inflater.end();
    }
    throw new UndecodableException("its compressed data is invalid");
  }
}
