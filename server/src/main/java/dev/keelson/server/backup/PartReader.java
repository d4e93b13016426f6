package dev.keelson.server.backup;

import dev.keelson.api.backup.PartContent;
import dev.keelson.api.backup.PartHead;
import dev.keelson.server.support.age.Identities;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads the parts of a change file, up to its end or to a part that is truncated or corrupt. */
final class PartReader implements Closeable {
  /** Far above any head. */
  private static final int MAX_HEAD_BYTES = 1 << 16;

  private final String name;
  private final InputStream in;

  /** Empty if encrypted parts are returned without their content. */
  private final Optional<Identities> identities;

  private long position;
  private long partStart;
  private int contentBytes;
  private Stop stop = Stop.END;

  /** Why {@link #next} returned no part. */
  enum Stop {
    END,
    /** The file ends inside a part, as after a crash of its writer. */
    TRUNCATED,
    /** A checksum is wrong. The next call continues behind this part. */
    CORRUPT_PART,
    /** There is no header where a part should begin. */
    CORRUPT_HEADER
  }

  /** A part. */
  record Part(PartHead head, PartContent content) {}

  private PartReader(String name, InputStream in, Optional<Identities> identities) {
    this.identities = identities;
    this.name = name;
    this.in = in;
  }

  static PartReader open(BackupPlace place, ChangesFile file) throws IOException {
    return new PartReader(
        place + "/" + file.name(), place.read(file.name()), Optional.of(place.identities()));
  }

  /** Checks all checksums, but needs no key: encrypted parts have an empty content. */
  static PartReader openWithoutKeys(BackupPlace place, ChangesFile file) throws IOException {
    return new PartReader(place + "/" + file.name(), place.read(file.name()), Optional.empty());
  }

  /** The next part; if there is none, {@link #stop} says why. */
  Optional<Part> next() throws IOException {
    return next(true);
  }

  /** A head, and the offset at which its part ends. */
  record Head(PartHead head, long end) {}

  /** The heads from an offset on, up to any damage. Skips the content, and so does not check it. */
  static List<Head> heads(BackupPlace place, ChangesFile file, long offset) throws IOException {
    var heads = new ArrayList<Head>();
    try (var parts = openWithoutKeys(place, file)) {
      parts.skip(offset);
      for (var part = parts.next(false); part.isPresent(); part = parts.next(false)) {
        parts.skip(parts.contentBytes);
        heads.add(new Head(part.get().head(), parts.position));
      }
    } catch (EOFException ignored) {
      // The last part is truncated, or still being written.
    }
    return heads;
  }

  static Optional<PartHead> firstHead(BackupPlace place, ChangesFile file) throws IOException {
    try (var parts = openWithoutKeys(place, file)) {
      return parts.next(false).map(Part::head);
    }
  }

  private void skip(long bytes) throws IOException {
    in.skipNBytes(bytes);
    position += bytes;
  }

  private Optional<Part> next(boolean withContent) throws IOException {
    partStart = position;
    byte[] header = read(Parts.HEADER_BYTES);
    if (header.length < Parts.HEADER_BYTES) {
      return stopped(header.length == 0 && partStart > 0 ? Stop.END : Stop.TRUNCATED);
    }
    var numbers = ByteBuffer.wrap(header);
    if (numbers.getInt() != Parts.MAGIC) {
      return stopped(Stop.CORRUPT_HEADER);
    }
    int format = numbers.getInt();
    int headBytes = numbers.getInt();
    contentBytes = numbers.getInt();
    int headCrc = numbers.getInt();
    int contentCrc = numbers.getInt();
    if (headBytes <= 0 || headBytes > MAX_HEAD_BYTES || contentBytes < 0) {
      return stopped(Stop.CORRUPT_HEADER);
    }
    // Takes no more memory than the file has bytes, whatever the numbers say.
    byte[] encoded = read(headBytes);
    byte[] content = withContent ? read(contentBytes) : new byte[0];
    if (encoded.length < headBytes || (withContent && content.length < contentBytes)) {
      return stopped(Stop.TRUNCATED);
    }
    if (Parts.crc(encoded, 0, headBytes) != headCrc) {
      return stopped(Stop.CORRUPT_PART);
    }
    var head = PartHead.parseFrom(encoded);
    if (head.getFormat() > 0
        && head.getHeaderCrc() != Parts.headerCrc(format, contentBytes, contentCrc)) {
      return stopped(Stop.CORRUPT_PART);
    }
    if (head.getFormat() > Parts.FORMAT && format > Parts.ENCRYPTED_FORMAT) {
      throw new IOException(
          "%s has format %d, but this version reads format %d: use the version that wrote it"
              .formatted(name, head.getFormat(), Parts.FORMAT));
    }
    if (format != (head.getRecipientsId() == 0 ? Parts.PLAIN_FORMAT : Parts.ENCRYPTED_FORMAT)
        || (withContent && Parts.crc(content, 0, contentBytes) != contentCrc)) {
      return stopped(Stop.CORRUPT_PART);
    }
    return Optional.of(new Part(head, Parts.withoutGuard(parse(format, content))));
  }

  private PartContent parse(int format, byte[] content) throws IOException {
    if (format == Parts.PLAIN_FORMAT) {
      return PartContent.parseFrom(content);
    }
    return identities.isEmpty()
        ? PartContent.getDefaultInstance()
        : PartContent.parseFrom(identities.get().decrypt(name, new ByteArrayInputStream(content)));
  }

  private byte[] read(int bytes) throws IOException {
    byte[] read = in.readNBytes(bytes);
    position += read.length;
    return read;
  }

  private Optional<Part> stopped(Stop why) {
    stop = why;
    return Optional.empty();
  }

  Stop stop() {
    return stop;
  }

  /** The offset at which the last call of {@link #next} began. */
  long partStart() {
    return partStart;
  }

  /** The number of bytes read. */
  long position() {
    return position;
  }

  /**
   * Searches the rest of a file for the heads of parts. They show that a restore stops short. They
   * are never restored, because a stored value can look like a part.
   */
  static List<PartHead> headsAfter(BackupPlace place, ChangesFile file, long offset)
      throws IOException {
    var heads = new ArrayList<PartHead>();
    try (var in = new BufferedInputStream(place.read(file.name()))) {
      in.skipNBytes(offset);
      var unused = in.read();
      int window = 0;
      for (int next = in.read(); next >= 0; next = in.read()) {
        window = window << Byte.SIZE | next;
        if (window == Parts.MAGIC) {
          in.mark(Parts.HEADER_BYTES + MAX_HEAD_BYTES);
          headAfterMagic(in).ifPresent(heads::add);
          in.reset();
        }
      }
    }
    return heads;
  }

  private static Optional<PartHead> headAfterMagic(InputStream in) throws IOException {
    var numbers = ByteBuffer.wrap(in.readNBytes(Parts.HEADER_BYTES - Integer.BYTES));
    if (numbers.remaining() < Parts.HEADER_BYTES - Integer.BYTES) {
      return Optional.empty();
    }
    int headBytes = numbers.getInt(Integer.BYTES);
    if (headBytes <= 0 || headBytes > MAX_HEAD_BYTES) {
      return Optional.empty();
    }
    byte[] head = in.readNBytes(headBytes);
    return Parts.crc(head, 0, head.length) == numbers.getInt(3 * Integer.BYTES)
        ? Optional.of(PartHead.parseFrom(head))
        : Optional.empty();
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
