package dev.keelson.client.recipe;

import dev.keelson.client.ClientObserver;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Counts requests, and acts at the moment when a consumer sends its claim. */
final class QueueProbe implements ClientObserver {
  private record Trap(AtomicInteger skipped, Runnable action) {}

  /** The threads that have sent a transaction to claim or reserve an element. */
  final Queue<Thread> claims = new ConcurrentLinkedQueue<>();

  final AtomicInteger revocations = new AtomicInteger();
  private final AtomicReference<@Nullable Trap> trap = new AtomicReference<>();

  /** Under a full quota, a refused claim and a read precede the transaction that reserves. */
  void beforeClaim(boolean isFull, Runnable action) {
    trap.set(new Trap(new AtomicInteger(isFull ? 2 : 0), action));
  }

  @Override
  public Observation callStarted(String method) {
    if (method.endsWith("/LeaseRevoke")) {
      revocations.incrementAndGet();
    }
    if (method.endsWith("/Txn") && isClaiming()) {
      claims.add(Thread.currentThread());
      Trap set = trap.get();
      if (set != null && set.skipped.getAndDecrement() == 0) {
        set.action.run();
      }
    }
    return report -> {};
  }

  private static boolean isClaiming() {
    return StackWalker.getInstance()
        .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("claimOrReserve")));
  }
}
