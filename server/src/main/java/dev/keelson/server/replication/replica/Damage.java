package dev.keelson.server.replication.replica;

import dev.keelson.api.status.EtcdError;
import dev.keelson.machine.disk.Disk;
import dev.keelson.raft.InvariantViolation;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.wal.WalException;

/**
 * Tells what a single call may fail with from what a member must not outlive: an engine that cannot
 * read what it wrote, or a state that cannot be (DK-stop, DV-hash).
 */
public final class Damage {
  private Damage() {}

  /** Whether a file of the member is corrupt, missing or unreadable, so that a new copy helps. */
  public static boolean isRepairable(Throwable failure) {
    for (var cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof WalException.Corrupt
          || cause instanceof WalException.SegmentMissing
          || cause instanceof Disk.ReadException
          || (cause instanceof EngineException engine
              && (engine.isDamage() || engine.isReadError()))) {
        return true;
      }
    }
    return false;
  }

  /** The error for a call that has failed unexpectedly. */
  public static EtcdError errorOf(Throwable failure) {
    return isRepairable(failure) ? EtcdError.MEMBER_CORRUPT : EtcdError.INTERNAL_ERROR;
  }

  public static boolean isShownBy(Throwable cause) {
    return cause instanceof EngineException || cause instanceof InvariantViolation;
  }
}
