package dev.keelson.server.bootstrap;

import dev.keelson.server.StartException;
import dev.keelson.server.cluster.DamagedFileException;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.snapshot.SnapshotException;
import dev.keelson.storage.wal.WalException;

/**
 * The member's data is damaged, or a part of it is gone (DK-stop): a human must replace it.
 * Starting again does not help.
 */
final class CorruptDataException extends StartException {
  private static final long serialVersionUID = 1L;
  private static final int DAMAGED = 72;
  private static final String WAY_OUT =
      "; remove this member from the cluster and add it again with an empty data directory";

  CorruptDataException(String message) {
    super(message + WAY_OUT);
  }

  /**
   * A part of the data is elsewhere, or lost.
   *
   * @param way what the operator can do
   */
  CorruptDataException(String missing, String way) {
    super(missing + ": " + way);
  }

  private CorruptDataException(String message, Throwable cause) {
    super(message, cause);
  }

  /** Whether a failure to open the data means that. */
  static boolean isTold(Exception e) {
    return switch (e) {
      case WalException.Corrupt unused -> true;
      case WalException.SegmentMissing unused -> true;
      case WalException.SegmentMisplaced unused -> true;
      case SnapshotException unused -> true;
      case DamagedFileException unused -> true;
      case EngineException engine -> engine.isDamage();
      default -> false;
    };
  }

  static CorruptDataException of(Exception e, String message) {
    // A log tells the ways out itself.
    return new CorruptDataException(e instanceof WalException ? message : message + WAY_OUT, e);
  }

  @Override
  public int exitCode() {
    return DAMAGED;
  }
}
