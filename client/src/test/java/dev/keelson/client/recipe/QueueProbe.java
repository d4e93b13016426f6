package dev.keelson.client.recipe;

import dev.keelson.client.ClientObserver;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Counts requests, and acts at the moment when a consumer sends its claim. */
final class QueueProbe implements ClientObserver {
  private record Trap(Thread consumer, Runnable action) {}

  /** A consumer reads on its own thread, and claims and acknowledges on others. */
  final Set<Thread> consumers = ConcurrentHashMap.newKeySet();

  final AtomicInteger transactionsOfOtherThreads = new AtomicInteger();
  final AtomicInteger revocations = new AtomicInteger();
  private final AtomicReference<@Nullable Trap> trap = new AtomicReference<>();

  void beforeClaimOfThisThread(Runnable action) {
    trap.set(new Trap(Thread.currentThread(), action));
  }

  @Override
  public Observation callStarted(String method) {
    if (method.endsWith("/Txn") && !consumers.contains(Thread.currentThread())) {
      transactionsOfOtherThreads.incrementAndGet();
    }
    if (method.endsWith("/LeaseRevoke")) {
      revocations.incrementAndGet();
    }
    Trap set = trap.get();
    if (set != null
        && method.endsWith("/Txn")
        && !set.consumer.equals(Thread.currentThread())
        && trap.compareAndSet(set, null)) {
      set.action.run();
    }
    return report -> {};
  }
}
