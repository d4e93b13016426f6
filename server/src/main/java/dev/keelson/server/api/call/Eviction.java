package dev.keelson.server.api.call;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the connections to close when the client memory budget runs out. Time is counted in ticks
 * of {@link MemoryBudget#TICK_MILLIS}, so a pause of this process makes no client look stalled.
 * Thread-safe.
 */
final class Eviction {
  private static final Logger log = LoggerFactory.getLogger(Eviction.class);

  /** When memory runs out, a backlog without progress for this long is the first to go. */
  private static final int STALL_TICKS = 2;

  private static final int STALL_WEIGHT = 256;
  private static final int MAX_IDLE_WEIGHT = 4;

  /** While other calls only wait, a client has this long to resume reading or sending. */
  private static final int UNREAD_TICKS = 12;

  private static final int LOG_TICKS = 4;

  private final MemoryBudget memoryBudget;

  /** With the order in which they were opened, which decides between equal scores. */
  private final Map<ClientAccount, Long> accounts = new ConcurrentHashMap<>();

  private final AtomicLong opened = new AtomicLong();
  private final AtomicLong ticks = new AtomicLong();

  // Guarded by this.
  private long count;
  private long loggedCount;
  private long nextLogTick;

  /** The score is fixed, because accounts change while they are sorted. */
  private record Candidate(ClientAccount account, long score, long order) {}

  Eviction(MemoryBudget memoryBudget) {
    this.memoryBudget = memoryBudget;
  }

  void add(ClientAccount account) {
    accounts.put(account, opened.incrementAndGet());
  }

  void remove(ClientAccount account) {
    accounts.remove(account);
  }

  long now() {
    return ticks.get();
  }

  void tick() {
    ticks.incrementAndGet();
  }

  synchronized long count() {
    return count;
  }

  /** Closes connections until the rest fits into the budget with some space to spare. */
  synchronized void freeMemory() {
    if (!memoryBudget.needsEviction()) {
      return; // another thread was first
    }
    for (var candidate : ranked(Eviction::score)) {
      if (memoryBudget.hasEvictedEnough()) {
        return;
      }
      evict(candidate.account, "the client memory budget is exhausted");
    }
  }

  /** Stalled connections rank first, then large ones; among equals, idle ones. */
  private static long score(ClientAccount account) {
    long stalled = account.stalledInputBytes(STALL_TICKS) + account.stalledOutputBytes(STALL_TICKS);
    return STALL_WEIGHT * stalled
        + Math.min(1 + account.idleTicks(), MAX_IDLE_WEIGHT) * account.heldBytes();
  }

  /** Reads wait for the share of responses: closes the connections that block it by not reading. */
  synchronized void freeResponses(long shareBytes) {
    var stalled = ranked(account -> account.stalledOutputBytes(UNREAD_TICKS));
    long left = stalled.stream().mapToLong(Candidate::score).sum();
    for (var candidate : stalled) {
      if (left <= shareBytes / 16) {
        return; // too little to be the cause
      }
      evict(candidate.account, "its unread responses block other reads");
      left -= candidate.score;
    }
  }

  /** Very large requests are refused: closes the connections that do not finish theirs. */
  synchronized void freeVeryLargeShare() {
    for (var account : accounts.keySet()) {
      if (account.hasVeryLargeInput() && account.stalledInputBytes(UNREAD_TICKS) > 0) {
        evict(account, "its unfinished request blocks other large requests");
      }
    }
  }

  private List<Candidate> ranked(ToLongFunction<ClientAccount> score) {
    return accounts.entrySet().stream()
        .map(
            entry ->
                new Candidate(entry.getKey(), score.applyAsLong(entry.getKey()), entry.getValue()))
        .sorted(
            Comparator.comparingLong(Candidate::score)
                .reversed()
                .thenComparingLong(Candidate::order))
        .toList();
  }

  private void evict(ClientAccount account, String reason) {
    long heldBytes = account.heldBytes();
    if (!account.evict()) {
      return;
    }
    count++;
    if (now() >= nextLogTick) {
      nextLogTick = now() + LOG_TICKS;
      log.warn(
          "closed a client connection to free memory remote={} reason=\"{}\" held_bytes={}"
              + " limit_bytes={} suppressed={}",
          account.client(),
          reason,
          heldBytes,
          memoryBudget.limitBytes(),
          count - loggedCount - 1);
      loggedCount = count;
    }
  }
}
