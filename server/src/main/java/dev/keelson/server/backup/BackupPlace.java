package dev.keelson.server.backup;

import dev.keelson.server.support.age.Identities;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Where backups are kept. Used by one thread. */
public interface BackupPlace extends AutoCloseable {
  /**
   * A file as it is listed.
   *
   * @param written when it was last added to, by the place's own clock
   */
  record Stored(String name, long bytes, Instant written) {}

  /**
   * How often a place is used.
   *
   * @param lookSeconds from one look of a follower to the next
   * @param changesSeconds from one addition of changes to the next
   */
  record Pace(long lookSeconds, long changesSeconds) {}

  /** A write has failed for lack of disk space or quota, so deleting files may help. */
  final class FullException extends IOException {
    private static final long serialVersionUID = 1L;

    public FullException(String message) {
      super(message);
    }
  }

  Pace pace();

  /** The files whose names begin so, in any order; none if the place is not there yet. */
  List<Stored> list(String prefix) throws IOException;

  /** The names of the folders in this place that begin so. "FOLDER/NAME" names a file in one. */
  List<String> folders(String prefix) throws IOException;

  /**
   * Writes a snapshot file. It has its name once it is durable and was read back without a fault.
   *
   * @param reading is told while it is read back
   */
  void save(String name, EtcdImage image, ReadListener reading) throws IOException;

  /** Whether {@link #append} makes files longer; where not, each part needs a name of its own. */
  boolean filesGrow();

  /**
   * Adds a part to the file that was used last, or makes a new one; durable when this returns.
   * After a failure the file must not be used again.
   */
  void append(String name, byte[] part) throws IOException;

  /**
   * Checks that the file which {@link #append} used last still has everything that was added to it.
   *
   * @throws IOException if it was deleted, replaced or truncated
   */
  default void checkGrowingFile() throws IOException {}

  InputStream read(String name) throws IOException;

  /** Announces the change files that will be read next, in order. */
  default void readAhead(Stream<String> names) {}

  /** The keys with which encrypted files are read. Members have none. */
  default Identities identities() {
    return Identities.NONE;
  }

  /** The file itself, if it is on this machine. */
  Optional<Path> local(String name);

  void delete(String name) throws IOException;

  @Override
  void close() throws IOException;
}
