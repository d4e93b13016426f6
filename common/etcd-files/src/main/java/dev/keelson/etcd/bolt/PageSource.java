package dev.keelson.etcd.bolt;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/** Reads pages of a file in which a valid meta page was found. */
final class PageSource implements Closeable {
  private static final int SMALLEST_PAGE = 1024;
  private static final int LARGEST_PAGE = 65_536;

  /** Read at once of a page that runs on; items behind it are read one by one. */
  private static final int READ_AHEAD = 64 * 1024;

  private final Path file;
  private final FileChannel channel;
  private final MetaPage meta;
  private final Closeable owned;

  private PageSource(Path file, FileChannel channel, MetaPage meta, Closeable owned) {
    this.owned = owned;
    this.file = file;
    this.channel = channel;
    this.meta = meta;
  }

  static PageSource open(Path file) throws IOException {
    var opened = OpenFile.of(file);
    return open(opened, opened);
  }

  /** Closes {@code owned} when it fails or is closed. */
  static PageSource open(OpenFile opened, Closeable owned) throws IOException {
    Path file = opened.name();
    FileChannel channel = opened.channel();
    try {
      MetaPage meta =
          newest(channel)
              .orElseThrow(
                  () ->
                      new BoltException(file, "start", "no valid meta page: not an etcd database"));
      check(meta, file, channel.size());
      return new PageSource(file, channel, meta, owned);
    } catch (IOException | RuntimeException e) {
      owned.close();
      throw e;
    }
  }

  /** The valid meta page with the higher transaction. */
  private static Optional<MetaPage> newest(FileChannel channel) throws IOException {
    Optional<MetaPage> first = meta(channel, 0);
    // The second lies a page after the first, whose size is unknown if the first is damaged.
    for (int size = SMALLEST_PAGE; size <= LARGEST_PAGE; size *= 2) {
      int expected = size;
      Optional<MetaPage> second = meta(channel, size).filter(page -> page.pageSize() == expected);
      if (second.isPresent()) {
        long transaction = second.get().transaction();
        return first.filter(page -> page.transaction() >= transaction).or(() -> second);
      }
    }
    return first;
  }

  private static Optional<MetaPage> meta(FileChannel channel, long at) throws IOException {
    return MetaPage.read(read(channel, at, Layout.HEADER + MetaPage.BYTES), Layout.HEADER);
  }

  private static void check(MetaPage meta, Path file, long length) throws BoltException {
    int size = meta.pageSize();
    if (size < SMALLEST_PAGE || size > LARGEST_PAGE || Integer.bitCount(size) != 1) {
      throw new BoltException(
          file, "meta page", "invalid page size of " + Integer.toUnsignedString(size) + " bytes");
    }
    if (meta.end() < 0 || meta.end() > Integer.MAX_VALUE) {
      throw new BoltException(
          file, "meta page", Long.toUnsignedString(meta.end()) + " pages exceed the limit");
    }
    long expected = meta.end() * size;
    if (expected > length) {
      throw new BoltException(
          file, "end", "the file is truncated: found %d of %d bytes".formatted(length, expected));
    }
  }

  /** Reads this many bytes, or fewer at the end of the file. */
  private static byte[] read(FileChannel channel, long from, int bytes) throws IOException {
    var buffer = ByteBuffer.allocate(bytes);
    while (buffer.hasRemaining() && channel.read(buffer, from + buffer.position()) >= 0) {
      // Most reads take one turn.
    }
    return buffer.hasRemaining()
        ? Arrays.copyOf(buffer.array(), buffer.position())
        : buffer.array();
  }

  MetaPage meta() {
    return meta;
  }

  byte[] read(long from, int bytes) throws IOException {
    byte[] read = read(channel, from, bytes);
    if (read.length < bytes) {
      throw new BoltException(file, "end", "the file was truncated while it was read");
    }
    return read;
  }

  /** Reads the page of this number, and some of what it runs on over. */
  Page page(long id) throws IOException {
    String place = "page " + Long.toUnsignedString(id);
    if (id < 2 || id >= meta.end()) {
      throw broken(place, "out of range: the file has pages 2 to " + (meta.end() - 1));
    }
    int size = meta.pageSize();
    var page = new Page(this, place, read(id * size, size), id * size, size);
    if (page.id() != id) {
      throw broken(place, "the header belongs to page " + Long.toUnsignedString(page.id()));
    }
    long overflow = page.overflow();
    if (overflow == 0) {
      return page;
    }
    if (overflow >= meta.end() - id) {
      throw broken(place, "an overflow of " + overflow + " pages extends past the end of the file");
    }
    long length = (overflow + 1) * size;
    int ahead = (int) Math.min(length, Math.max(READ_AHEAD, page.tableEnd()));
    return new Page(this, place, read(id * size, ahead), id * size, length);
  }

  /** The page that the directory holds in the value of a small bucket's entry. */
  Page inline(String place, byte[] image) throws BoltException {
    if (image.length < Layout.HEADER) {
      throw broken(place, "invalid inline page of " + image.length + " bytes");
    }
    return new Page(this, place, image, 0, image.length);
  }

  BoltException broken(String place, String reason) {
    return new BoltException(file, place, reason);
  }

  @Override
  public void close() throws IOException {
    owned.close();
  }
}
