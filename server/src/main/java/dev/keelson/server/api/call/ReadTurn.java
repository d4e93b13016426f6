package dev.keelson.server.api.call;

import dev.keelson.storage.mvcc.ReadMemory;
import java.util.function.BooleanSupplier;

/**
 * Measures one read on a read thread, and notices when a short read becomes a long one. Belongs to
 * that thread.
 */
final class ReadTurn implements ReadMemory {
  private static final int SHORT_KEYS = 1_024;
  private static final long SHORT_BYTES = 2 << 20;

  private static final int BYTES_PER_SCANNED_KEY = 64;

  private final BooleanSupplier mayContinue;
  private long keys;
  private long bytes;
  private boolean exceeded;

  /** Abandons a read, which starts again when it is the turn of its flow. */
  static final class PostponedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    PostponedException() {
      super("the read is too long for its turn", null, false, false);
    }
  }

  /**
   * Starts at zero.
   *
   * @param mayContinue asked once, when the read exceeds the limits of a short one
   */
  ReadTurn(BooleanSupplier mayContinue) {
    this.mayContinue = mayContinue;
  }

  void keyScanned() {
    if (++keys > SHORT_KEYS) {
      exceed();
    }
  }

  @Override
  public void take(long taken) {
    bytes += taken;
    if (bytes > SHORT_BYTES) {
      exceed();
    }
  }

  private void exceed() {
    if (!exceeded) {
      exceeded = true;
      if (!mayContinue.getAsBoolean()) {
        throw new PostponedException();
      }
    }
  }

  /** What the scanned keys cost against a read rate. */
  long scanBytes() {
    return keys * BYTES_PER_SCANNED_KEY;
  }

  boolean wasLong() {
    return exceeded;
  }
}
