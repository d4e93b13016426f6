package dev.keelson.server.health;

import dev.keelson.api.status.EtcdError;
import dev.keelson.machine.disk.Disk;
import dev.keelson.raft.InvariantViolation;
import dev.keelson.server.datadir.CorruptFileException;
import dev.keelson.server.state.apply.DivergedException;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.snapshot.SnapshotException;
import dev.keelson.storage.wal.WalException;
import java.io.IOException;
import java.util.Comparator;
import java.util.Objects;
import java.util.stream.Stream;

/** What a failure says about a member's data. Of several causes, the earliest constant applies. */
public enum StorageError {
  /** A file is missing, or is not what was written. */
  CORRUPT(72),
  /** The disk has failed to read a file. That may pass. */
  UNREADABLE(70),
  /** All files are intact, but the scrub has found that their contents do not match. */
  INCONSISTENT(72),
  /** The state differs from that of the other members (DV-hash). */
  DIVERGED(73),
  /** Another disk operation has failed (DK-stop). */
  IO(70),
  /** The failure is not caused by storage. */
  NONE(71);

  private final int exitCode;

  StorageError(int exitCode) {
    this.exitCode = exitCode;
  }

  public static StorageError of(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .map(StorageError::ofOne)
        .min(Comparator.naturalOrder())
        .orElse(NONE);
  }

  /** During a start, a snapshot can only be the member's own store, and not one in transfer. */
  public static StorageError atStart(Throwable failure) {
    return failure instanceof SnapshotException ? CORRUPT : of(failure);
  }

  private static StorageError ofOne(Throwable cause) {
    return switch (cause) {
      case WalException.Corrupt unused -> CORRUPT;
      case WalException.SegmentMissing unused -> CORRUPT;
      case WalException.SegmentMisplaced unused -> CORRUPT;
      case CorruptFileException unused -> CORRUPT;
      case EngineException engine ->
          engine.isDamage() ? CORRUPT : engine.isReadError() ? UNREADABLE : IO;
      case Disk.ReadException unused -> UNREADABLE;
      case DamageFoundException unused -> INCONSISTENT;
      case DivergedException unused -> DIVERGED;
      case IOException unused -> IO;
      default -> NONE;
    };
  }

  /** Whether only reads of that file fail, and the next start can verify it. */
  public boolean isBadFile() {
    return this == CORRUPT || this == UNREADABLE;
  }

  /** Of a member that stops because of it. */
  public int exitCode() {
    return exitCode;
  }

  /** For a call that has failed unexpectedly. */
  public EtcdError callError() {
    return isBadFile() ? EtcdError.MEMBER_CORRUPT : EtcdError.INTERNAL_ERROR;
  }

  /** Whether the failure of a call concerns the whole member. */
  public static boolean concernsMember(Throwable cause) {
    return cause instanceof EngineException || cause instanceof InvariantViolation;
  }
}
