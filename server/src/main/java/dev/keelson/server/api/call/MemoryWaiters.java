package dev.keelson.server.api.call;

import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * The calls that wait for memory or for the read queue, oldest first. The budget limits their
 * number, because each stays charged. Time is counted in ticks, so a pause of this process fails no
 * call. Thread-safe.
 */
final class MemoryWaiters {
  /**
   * Releases within this time cause one pass over the queue, because a retry can repeat a long
   * scan.
   */
  private static final long BATCH_MILLIS = 50;

  private final ConcurrentSkipListMap<Long, Waiter> queue = new ConcurrentSkipListMap<>();
  private final AtomicLong positions = new AtomicLong();
  private final AtomicLong ticks = new AtomicLong();
  private final AtomicInteger size = new AtomicInteger();
  private final AtomicBoolean scheduled = new AtomicBoolean();

  /** A call that must wait again keeps its position and its deadline. */
  record Ticket(long position, long deadlineTick) {}

  private record Waiter(
      Ticket ticket, CallExecutor executor, BooleanSupplier isReady, Runnable retry) {}

  /** With a timeout of 0, the ticket has already expired. */
  Ticket ticket(long timeoutMillis) {
    long wholeTicks = Math.ceilDiv(timeoutMillis, MemoryBudget.TICK_MILLIS);
    return new Ticket(
        positions.incrementAndGet(), ticks.get() + wholeTicks + Long.signum(wholeTicks));
  }

  boolean hasExpired(Ticket ticket) {
    return ticks.get() >= ticket.deadlineTick;
  }

  /**
   * Runs the retry on the executor once the condition holds, or at the deadline.
   *
   * @param isReady called on any thread
   */
  void add(Ticket ticket, CallExecutor executor, BooleanSupplier isReady, Runnable retry) {
    size.incrementAndGet();
    queue.put(ticket.position, new Waiter(ticket, executor, isReady, retry));
    signal(); // memory may have been released since the attempt
  }

  /** Something was released. Takes no lock, and runs no call. */
  void signal() {
    var first = size.get() == 0 || scheduled.get() ? null : queue.firstEntry();
    if (first != null && scheduled.compareAndSet(false, true)) {
      first
          .getValue()
          .executor
          .schedule(
              BATCH_MILLIS,
              () -> {
                scheduled.set(false);
                wake();
              });
    }
  }

  /** Checking the conditions also tells the budget that memory is still wanted. */
  void tick() {
    ticks.incrementAndGet();
    wake();
  }

  private void wake() {
    for (var waiter : queue.headMap(positions.get(), true).values()) {
      if ((hasExpired(waiter.ticket) || waiter.isReady.getAsBoolean())
          && queue.remove(waiter.ticket.position, waiter)) {
        size.decrementAndGet();
        waiter.executor.execute(waiter.retry);
      }
    }
  }

  int size() {
    return size.get();
  }
}
