package dev.keelson.storage.mvcc.engine;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.PinnedDirectory;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.disk.StoredFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Classifies RocksDB's errors. A message has the form {@code operation: file: reason}. The C
 * library may translate the reason, so only RocksDB's own words are matched.
 */
final class RocksErrors {
  private static final Pattern READ =
      Pattern.compile(
          "(?i)while (pread|reading|prefetching|f?stat|doing stat|opendir|readdir"
              + "|open(ing)? (a )?file for (random|sequentially) read|open for IsDirectory)"
              + "|accessing file"
              // RocksDB's wrong guesses after a failed open of CURRENT, or stat of the directory.
              + "|Direct I/O is not supported|exists but is not a directory");

  /** How an I/O error starts within the message of another status, such as Corruption. */
  private static final String WRAPPED = "IO error: ";

  private static final Pattern COMPACTION_ERROR = Pattern.compile("Compaction error: (.+)");

  private RocksErrors() {}

  /**
   * Describes and classifies a failure.
   *
   * @param operation the start of the message
   */
  static EngineException of(String operation, RocksDBException e, PinnedDirectory store) {
    String text = String.valueOf(e.getMessage());
    String message = operation + ": " + store.readable(text);
    if (has(e, Status.Code.InvalidArgument) && text.contains("does not exist")) {
      // RocksDB also says that after other errors, such as a missing permission.
      return probe(store.path().resolve(RocksManifest.CURRENT))
          .map(failure -> of(message, failure))
          .orElseGet(() -> EngineException.unreadable(message, e));
    }
    boolean isRead = READ.matcher(text).find();
    if ((isRead || isLinkError(e)) && isMissingFile(e)) {
      return EngineException.damaged(message, e);
    }
    if (isRead) {
      return StoredFiles.lacksResources(text) || isDenied(text, store.path())
          ? new EngineException(message, e)
          : EngineException.unreadable(message, e);
    }
    boolean isCorrupt = has(e, Status.Code.Corruption) && !text.contains(WRAPPED);
    return isCorrupt || text.contains("Column family not found")
        ? EngineException.damaged(message, e)
        : new EngineException(message, e);
  }

  /** For a file that must exist. */
  static EngineException of(String message, IOException failure) {
    return failure instanceof NoSuchFileException
        ? EngineException.damaged(message, failure)
        : new EngineException(message, failure);
  }

  /** A compaction that lacked disk space fails no later write, so only the file LOG names it. */
  static String loggedCause(PinnedDirectory store) {
    String unknown = "see the file LOG in that directory for the cause";
    try (var lines = Files.lines(store.path().resolve("LOG"), StandardCharsets.ISO_8859_1)) {
      return lines
          .flatMap(line -> COMPACTION_ERROR.matcher(line).results())
          .map(match -> store.readable(match.group(1)))
          .reduce(unknown, (earlier, later) -> later);
    } catch (IOException | UncheckedIOException e) {
      return unknown;
    }
  }

  static boolean has(RocksDBException e, Status.Code code) {
    return e.getStatus() != null && e.getStatus().getCode() == code;
  }

  static boolean isLinkError(RocksDBException e) {
    return String.valueOf(e.getMessage()).contains("while link file");
  }

  /** The Java API lacks the subcode PathNotFound. A wrapping status has RocksDB's name for it. */
  static boolean isMissingFile(RocksDBException e) {
    return (has(e, Status.Code.IOError) && e.getStatus().getSubCode() == Status.SubCode.Undefined)
        || String.valueOf(e.getMessage()).contains(WRAPPED + "No such file or directory");
  }

  private static boolean isDenied(String text, Path store) {
    var file = Pattern.compile(Pattern.quote(store.toString()) + "/+([\\w.-]+)").matcher(text);
    return probe(file.find() ? store.resolve(file.group(1)) : store)
        .filter(AccessDeniedException.class::isInstance)
        .isPresent();
  }

  private static Optional<IOException> probe(Path file) {
    try {
      new PosixDisk().open(file, Disk.Mode.READ).close();
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(e);
    }
  }
}
