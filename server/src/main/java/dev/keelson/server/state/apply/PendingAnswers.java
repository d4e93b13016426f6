package dev.keelson.server.state.apply;

import dev.keelson.api.status.EtcdError;
import dev.keelson.storage.mvcc.ReadMemory;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The results of a batch until it is written, within a bound of memory. A command is applied whole
 * on every member; if its result does not fit, only the answer to the client becomes an error.
 * Confined to the apply thread.
 */
final class PendingAnswers implements ReadMemory {
  /**
   * Results may take this fraction of the heap: each value is there once, and again in the message
   * sent.
   */
  private static final int HEAP_SHARE = 8;

  private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

  /**
   * The most keys in the ranges of one command. They take some seconds, in which nothing else is
   * applied.
   */
  static final long MAX_KEYS = 10_000_000;

  private final long maxBytes;
  private long bytes;
  private long ofCommand;
  private long keysOfCommand;
  private boolean overflown;

  PendingAnswers(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  static PendingAnswers fittingTheHeap() {
    return new PendingAnswers(HEAP_BYTES / HEAP_SHARE);
  }

  /** Bytes of all results since the last {@link #clear}. */
  long bytes() {
    return bytes;
  }

  void beginCommand() {
    ofCommand = 0;
    keysOfCommand = 0;
    overflown = false;
  }

  /** Reads something for the answer; empty once the answer has become too large. */
  <T> Optional<T> read(Supplier<T> reading) {
    if (overflown) {
      return Optional.empty();
    }
    try {
      return Optional.of(reading.get());
    } catch (AnswerTooLargeException e) {
      overflown = true;
      return Optional.empty();
    }
  }

  @Override
  public void take(long added) {
    ofCommand += added;
    bytes += added;
    if (ofCommand > maxBytes) {
      throw new AnswerTooLargeException(EtcdError.ANSWER_TOO_LARGE);
    }
  }

  /** Counts keys that a read has examined, whether or not it keeps them. */
  void looked(long keys) {
    keysOfCommand += keys;
    if (keysOfCommand > MAX_KEYS) {
      throw new AnswerTooLargeException(EtcdError.ANSWER_TOO_LARGE);
    }
  }

  /**
   * The result for the client of a command that has run: an error if the answer became too large.
   */
  ApplyResult judged(ApplyResult result) {
    if (!overflown || result instanceof ApplyResult.Refused) {
      return result;
    }
    return new ApplyResult.Refused(
        result instanceof ApplyResult.TxnDone done
            ? AnswerTooLargeException.errorFor(done.response()) // it may have only read
            : EtcdError.APPLIED_ANSWER_TOO_LARGE);
  }

  void clear() {
    bytes = 0;
  }
}
