package dev.keelson.server.bootstrap;

import dev.keelson.server.health.StorageError;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Recent reports of corruption after which the store passed verification. That covers only the
 * checksums of table files, so a read that keeps failing must still lead to a repair. Owned by the
 * repair's worker.
 */
final class RefutedErrors {
  private static final long FORGET_NANOS = Duration.ofMinutes(10).toNanos();

  /** The message of a lasting fault can vary, as with the name of a temporary directory. */
  private static final int MAX_DIFFERENT = 2;

  private final Set<String> messages = new HashSet<>();
  private long refutedNanos;

  /** Returns true if the error is a repetition, or one too many. Otherwise records it. */
  boolean condemnsOrRecords(Throwable error, long reportedNanos, long nowNanos) {
    if (StorageError.of(error) != StorageError.CORRUPT) {
      return false;
    }
    if (reportedNanos - refutedNanos >= FORGET_NANOS) {
      clear();
    }
    if (messages.size() == MAX_DIFFERENT || !messages.add(String.valueOf(error.getMessage()))) {
      return true;
    }
    refutedNanos = nowNanos;
    return false;
  }

  void clear() {
    messages.clear();
  }
}
