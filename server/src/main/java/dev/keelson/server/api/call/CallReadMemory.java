package dev.keelson.server.api.call;

import dev.keelson.api.status.EtcdError;
import dev.keelson.server.state.apply.AnswerTooLargeException;
import dev.keelson.storage.mvcc.ReadMemory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;

/**
 * What one range read has taken of the memory for answers (MEM-bound). Belongs to the reading
 * thread; closed, by any thread, when the answer has been handed on.
 */
final class CallReadMemory implements ReadMemory, AutoCloseable {
  /** Taken at once, so that threads seldom meet at the count. */
  private static final long STEP_BYTES = 1 << 20;

  private final MemoryBudget memoryBudget;
  private final LongPredicate beyondShare;
  private final AtomicLong unreleased = new AtomicLong();
  private long admitted;
  private long used;

  /**
   * Takes nothing yet.
   *
   * @param beyondShare whether a read of this size may exceed the share of responses
   */
  CallReadMemory(MemoryBudget memoryBudget, LongPredicate beyondShare) {
    this.memoryBudget = memoryBudget;
    this.beyondShare = beyondShare;
  }

  /**
   * @throws AnswerTooLargeException if there is no room, for now or at all
   */
  @Override
  public void take(long bytes) {
    used += bytes;
    if (used <= ClientAccount.SMALL_BYTES) {
      return; // like a point read, it is charged when it is sent
    }
    while (used > admitted) {
      long wanted = admitted + STEP_BYTES;
      if (wanted > memoryBudget.maxOutboundBytes()) {
        throw new AnswerTooLargeException(EtcdError.ANSWER_TOO_LARGE);
      }
      if (!memoryBudget.admitAnswerPart(STEP_BYTES, beyondShare.test(wanted))) {
        throw new AnswerTooLargeException(EtcdError.REQUEST_TOO_MANY_REQUESTS);
      }
      admitted = wanted;
      unreleased.addAndGet(STEP_BYTES);
    }
  }

  /** After a refusal and {@link #close}: whether another attempt would get further. */
  boolean mayRetry() {
    long wanted = admitted + STEP_BYTES;
    return (beyondShare.test(wanted) || memoryBudget.hasOutboundMemory(wanted))
        && memoryBudget.admitsGrowth(true);
  }

  /** The same memory for a read that fails above a size, instead of shortening its page. */
  ReadMemory below(long maxBytes) {
    return bytes -> {
      if (used + bytes > maxBytes) {
        throw new AnswerTooLargeException(EtcdError.ANSWER_TOO_LARGE);
      }
      take(bytes);
    };
  }

  @Override
  public boolean couldTake(long bytes) {
    long steps = (used + bytes + STEP_BYTES - 1) / STEP_BYTES;
    return steps * STEP_BYTES <= memoryBudget.maxOutboundBytes();
  }

  @Override
  public void close() {
    long bytes = unreleased.getAndSet(0);
    if (bytes > 0) {
      memoryBudget.releaseAnswerPart(bytes);
    }
  }
}
