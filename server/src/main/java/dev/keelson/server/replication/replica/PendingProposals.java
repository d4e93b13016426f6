package dev.keelson.server.replication.replica;

import dev.keelson.api.status.EtcdError;
import dev.keelson.machine.time.Clock;
import dev.keelson.server.state.apply.ApplyResult;
import dev.keelson.server.support.measure.Distribution;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The clients that wait for a command to be applied, by request id. Clients' threads add, the apply
 * thread completes, the replica thread expires; the thread that removes an entry answers it, so
 * that each is answered once. Bounded.
 */
public final class PendingProposals {
  private final int limit;
  private final ConcurrentHashMap<Long, Waiter> waiters = new ConcurrentHashMap<>();
  private final ConcurrentLinkedQueue<Deadline> byDeadline = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<Long> endless = new ConcurrentLinkedQueue<>();
  private final AtomicInteger count = new AtomicInteger();
  private final LongAdder failed = new LongAdder();
  private final Distribution durations = newDurations();
  private final Clock clock;

  /**
   * An empty table.
   *
   * @param limit most clients that may wait at once
   */
  public PendingProposals(int limit, Clock clock) {
    this.limit = limit;
    this.clock = clock;
  }

  /** An empty histogram with the buckets of {@link #durations}, from 0.1 ms to 9 s. */
  public static Distribution newDurations() {
    return Distribution.ofSeconds(0.0001, Math.sqrt(2), 34);
  }

  /** Seconds from a proposal of this member to its result. */
  public Distribution durations() {
    return durations;
  }

  /** False when full: nothing was added. */
  boolean add(long requestId, Completion<ApplyResult> completion, long deadlineNanos) {
    boolean added = enter(requestId, completion);
    if (added) {
      byDeadline.add(new Deadline(requestId, deadlineNanos));
    }
    return added;
  }

  /** As {@link #add}, for a command that waits for as long as its client does. */
  boolean addForever(long requestId, Completion<ApplyResult> completion) {
    boolean added = enter(requestId, completion);
    if (added) {
      endless.add(requestId);
    }
    return added;
  }

  private boolean enter(long requestId, Completion<ApplyResult> completion) {
    if (count.incrementAndGet() > limit) {
      count.decrementAndGet();
      failed.increment();
      return false;
    }
    waiters.put(requestId, new Waiter(requestId, completion, clock.nanoTime()));
    return true;
  }

  /** Whether a client of this member waits for the result of this command. */
  public boolean isAwaited(long requestId) {
    return waiters.containsKey(requestId);
  }

  /** Answers the client, if it is connected to this member and still waits. */
  public void complete(long requestId, ApplyResult result) {
    var waiter = remove(requestId);
    if (waiter != null) {
      durations.record(clock.nanoTime() - waiter.startNanos);
      waiter.completion.complete(new Outcome.Success<>(result));
    }
  }

  public void fail(long requestId, EtcdError error) {
    var waiter = remove(requestId);
    if (waiter != null) {
      failed.increment();
      waiter.completion.complete(new Outcome.Failure<>(error));
    }
  }

  /** Ends the wait of a client that has gone; what was not proposed by then is not to be. */
  boolean dropIfCancelled(long requestId) {
    var waiter = waiters.get(requestId);
    if (waiter == null || !waiter.completion.isCancelled()) {
      return false;
    }
    fail(requestId, EtcdError.CANCELED);
    return true;
  }

  /** Marks what the node took in this term; called by the replica thread before the step. */
  void handedOver(long requestId, long term) {
    mark(requestId, term, term);
  }

  /** As {@link #handedOver}, but {@link HeldProposals} decides its fate in a later term. */
  void forwarded(long requestId, long term) {
    mark(requestId, term, Waiter.NEVER);
  }

  private void mark(long requestId, long term, long failsAfterTerm) {
    var waiter = waiters.get(requestId);
    if (waiter != null) {
      waiter.failsAfterTerm = failsAfterTerm;
      waiter.term = term;
    }
  }

  boolean allowsResend(long requestId) {
    var waiter = waiters.get(requestId);
    return waiter != null && waiter.completion.allowsResend();
  }

  /** Whether the latest attempt to propose this command was made in the term. */
  boolean isProposedIn(long requestId, long term) {
    var waiter = waiters.get(requestId);
    return waiter != null && waiter.term == term;
  }

  /** Marks what the node gave back untouched. */
  void takenBack(long requestId) {
    mark(requestId, Waiter.NOT_PROPOSED, Waiter.NEVER);
  }

  /**
   * A leader of this term has committed, and all before its first entry is applied: what was
   * proposed in an earlier term and is not among it will never be. Forwarded commands are left to
   * {@link HeldProposals}.
   */
  public void failOlderThan(long term) {
    for (var waiter : waiters.values()) {
      if (waiter.failsAfterTerm < term) {
        fail(waiter.requestId, EtcdError.TIMEOUT_DUE_TO_LEADER_FAIL);
      }
    }
  }

  /** Answers proposals whose time is over. Deadlines rise with the order of adding. */
  void expire(long nowNanos) {
    // Lost on its way to the leader, such a one would stay until another leads.
    if (!endless.isEmpty()) {
      endless.removeIf(id -> !waiters.containsKey(id) || dropIfCancelled(id));
    }
    for (var next = byDeadline.peek(); next != null; next = byDeadline.peek()) {
      var waiter = waiters.get(next.requestId);
      if (waiter != null && next.nanos - nowNanos > 0) {
        return;
      }
      byDeadline.poll();
      if (waiter != null) {
        fail(
            waiter.requestId,
            waiter.term == Waiter.NOT_PROPOSED ? EtcdError.DEADLINE_EXCEEDED : EtcdError.TIMEOUT);
      }
    }
  }

  void failAll(EtcdError error) {
    for (var requestId : waiters.keySet()) {
      fail(requestId, error);
    }
  }

  /** Clients that wait now. */
  public int size() {
    return count.get();
  }

  /** Answers that a command failed, or may have; not those it refused. */
  public long failed() {
    return failed.sum();
  }

  private @Nullable Waiter remove(long requestId) {
    var waiter = waiters.remove(requestId);
    if (waiter != null) {
      count.decrementAndGet();
    }
    return waiter;
  }

  /** Holds no reference to the client: one slow proposal keeps many of these alive behind it. */
  private record Deadline(long requestId, long nanos) {}

  private static final class Waiter {
    static final long NOT_PROPOSED = -1;
    static final long NEVER = Long.MAX_VALUE;

    final long requestId;
    final Completion<ApplyResult> completion;
    final long startNanos;
    volatile long failsAfterTerm = NEVER;

    /** Replica thread only. */
    long term = NOT_PROPOSED;

    Waiter(long requestId, Completion<ApplyResult> completion, long startNanos) {
      this.startNanos = startNanos;
      this.requestId = requestId;
      this.completion = completion;
    }
  }
}
