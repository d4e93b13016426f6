package dev.keelson.server.api.audit;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Appends lines to a file, and opens it again after it was renamed or deleted. */
final class AuditFile implements AuditOutput {
  private static final Logger log = LoggerFactory.getLogger(AuditFile.class);

  private final Path path;
  private @Nullable FileChannel channel;
  private Optional<Object> identity = Optional.empty();

  private AuditFile(Path path) {
    this.path = path;
  }

  /** Opens or creates the file. A named pipe is opened later, because that waits for a reader. */
  static AuditFile open(Path path) throws IOException {
    var file = new AuditFile(path);
    if (file.attributes().filter(BasicFileAttributes::isOther).isEmpty()) {
      file.prepare();
    } else if (!Files.isWritable(path)) {
      throw new AccessDeniedException(path.toString());
    }
    return file;
  }

  @Override
  public void prepare() throws IOException {
    if (!identity.equals(attributes().map(BasicFileAttributes::fileKey))) {
      close();
    }
    var unused = channel();
  }

  @Override
  public void write(byte[] line) throws IOException {
    var open = channel();
    var rest = ByteBuffer.wrap(line);
    try {
      while (rest.hasRemaining()) {
        open.write(rest);
      }
    } catch (IOException e) {
      // A full disk may have taken part of the line, which would not be valid JSON.
      try (open) {
        channel = null;
        if (rest.position() > 0 && open.size() >= rest.position()) {
          open.truncate(open.size() - rest.position());
        }
      } catch (IOException next) {
        e.addSuppressed(next);
      }
      throw e;
    }
  }

  private FileChannel channel() throws IOException {
    if (channel == null) {
      var ownerOnly = PosixFilePermissions.fromString("rw-------");
      var opened =
          FileChannel.open(
              path, Set.of(CREATE, APPEND), PosixFilePermissions.asFileAttribute(ownerOnly));
      channel = opened;
      identity = attributes().map(BasicFileAttributes::fileKey);
      if (endsWithinLine()) {
        opened.write(ByteBuffer.wrap(new byte[] {'\n'}));
      }
    }
    return channel;
  }

  /** A power failure may have left an incomplete line. */
  private boolean endsWithinLine() throws IOException {
    if (!Files.isRegularFile(path) || !Files.isReadable(path)) {
      return false;
    }
    try (var reader = FileChannel.open(path)) {
      var last = ByteBuffer.allocate(1);
      long size = reader.size();
      return size > 0 && reader.read(last, size - 1) == 1 && last.get(0) != '\n';
    }
  }

  private Optional<BasicFileAttributes> attributes() throws IOException {
    try {
      return Optional.of(Files.readAttributes(path, BasicFileAttributes.class));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    var open = channel;
    channel = null;
    try {
      if (open != null) {
        open.close();
      }
    } catch (IOException e) {
      log.warn("failed to close the audit log {}: {}", path, e.toString());
    }
  }
}
