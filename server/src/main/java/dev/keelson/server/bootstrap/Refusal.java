package dev.keelson.server.bootstrap;

import static java.util.Objects.requireNonNull;

import dev.keelson.machine.disk.Disk;
import dev.keelson.server.RemovedException;
import dev.keelson.server.StartException;
import dev.keelson.server.bootstrap.StartupPlan.Refuse;
import dev.keelson.server.datadir.RecoveryException;
import dev.keelson.server.health.StorageError;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;

/** Why a member does not start. The manual's table of startup decisions describes each reason. */
public enum Refusal {
  OTHER_FILES(1),
  UNUSABLE_DATA(1),
  INTERRUPTED_RESTORE(1),
  AMBIGUOUS_ETCD_DATA(1),
  ADDRESS_MISMATCH(1),
  CANNOT_JOIN(1),
  ID_ALREADY_USED(1),
  BACKUPS_EXIST(1),
  CANNOT_FORCE(1),
  CANNOT_REJOIN_YET(1),
  WOULD_SPLIT_CLUSTER(1),
  DATA_OF_ANOTHER_MEMBER(1),
  READ_ERROR(1),
  REMOVED(0),
  CANNOT_REPAIR_YET(72),
  CORRUPT(72),
  DIVERGED(72),
  WAL_DIR_CHANGED(72),
  WAL_LOST(72),
  VOLUME_MISSING(72),
  EXCLUDED(72);

  static final String REPLACE_MEMBER =
      "; keep this data. If a majority of the other members is healthy, move the data directory"
          + " aside and replace the member. Otherwise run keelson recover on an intact member,"
          + " restore a backup, or save the readable keys with keelson snapshot salvage";

  private final int exitCode;

  Refusal(int exitCode) {
    this.exitCode = exitCode;
  }

  public int exitCode() {
    return exitCode;
  }

  /** Refuses with one line for the operator, which is formatted with these values. */
  Refuse because(String message, Object... values) {
    String line = message.formatted(values);
    return new Refuse(
        this,
        switch (exitCode) {
          case 0 -> new RemovedException(line);
          case CorruptDataException.EXIT_CODE -> new CorruptDataException(line);
          default -> new StartException(line);
        });
  }

  /** Refuses because the data in this directory could not be read or written. */
  public static Refuse of(Exception cause, Path directory) {
    if (cause instanceof UncheckedIOException unchecked) {
      return of(requireNonNull(unchecked.getCause()), directory);
    }
    String line = describe(cause, directory);
    if (cause instanceof RecoveryException || StorageError.atStart(cause) != StorageError.CORRUPT) {
      return new Refuse(
          cause instanceof RecoveryException ? CANNOT_FORCE : UNUSABLE_DATA,
          new StartException(line, cause));
    }
    return new Refuse(CORRUPT, new CorruptDataException(line + REPLACE_MEMBER, cause));
  }

  private static String describe(Exception cause, Path directory) {
    return switch (cause) {
      case Disk.DirectoryLockedException locked ->
          locked.getMessage() + "; stop that process, or use a different --data-dir or --wal-dir";
      case AccessDeniedException denied ->
          "cannot use the data directory %s: permission denied for %s;"
                  .formatted(directory, denied.getFile())
              + " give the member's user access, for example with chown -R, and check the parent"
              + " directories";
      case FileSystemException failed when failed.getReason() != null ->
          "cannot use the data directory %s: %s: %s"
              .formatted(directory, failed.getFile(), failed.getReason());
      default -> String.valueOf(cause.getMessage());
    };
  }
}
