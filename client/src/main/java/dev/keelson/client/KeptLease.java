package dev.keelson.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A lease that the client keeps alive until the lease is closed or lost. Keys attached to the lease
 * are deleted when it expires or is revoked. This class is thread-safe.
 */
public final class KeptLease implements AutoCloseable {
  /** The reason why the client stopped keeping a lease alive. */
  public enum End {
    /** The lease was closed with {@link KeptLease#close}, which revokes it. */
    CLOSED,
    /** The lease no longer exists in the cluster, because it was revoked or has expired. */
    GONE,
    /**
     * No renewal succeeded for a whole TTL, or the user lacks permission to renew the lease. The
     * lease may exist for a short time longer, but you must not rely on it.
     */
    NOT_RENEWED,
    /** The client was closed. The lease expires after its TTL. */
    CLIENT_CLOSED
  }

  private final LeaseKeepAlives keepAlives;
  private final Leases leases;
  private final long id;
  private final long ttlNanos;
  private final CompletableFuture<End> end = new CompletableFuture<>();
  private volatile long deadline;
  private final AtomicBoolean ended = new AtomicBoolean();

  // Confined to the loop.
  private long asked;
  private boolean waitsForAnswer;
  private long due;

  KeptLease(LeaseKeepAlives keepAlives, Leases leases, LeaseGrant grant, long askedAt) {
    this.keepAlives = keepAlives;
    this.leases = leases;
    this.id = grant.id();
    this.ttlNanos = grant.ttl().toNanos();
    this.deadline = askedAt + ttlNanos;
    this.due = askedAt + interval();
  }

  public long id() {
    return id;
  }

  /** Returns the time to live (TTL): how long the lease lasts without a renewal. */
  public Duration ttl() {
    return Duration.ofNanos(ttlNanos);
  }

  /**
   * Returns whether the lease is known to exist, according to the local clock. The TTL is measured
   * from the time each renewal was requested, so this method returns {@code false} before the lease
   * expires in the cluster.
   */
  public boolean isAlive() {
    return !ended.get() && deadline - keepAlives.now() > 0;
  }

  /**
   * Returns how long {@link #isAlive} remains {@code true} without a renewal, or zero if it is
   * already {@code false}.
   */
  public Duration remaining() {
    long left = ended.get() ? 0 : deadline - keepAlives.now();
    return Duration.ofNanos(Math.max(0, left));
  }

  /**
   * Returns a stage that completes on the client's executor when the lease is closed or lost. The
   * stage never completes exceptionally.
   */
  public CompletionStage<End> ended() {
    return end.minimalCompletionStage();
  }

  /**
   * Returns a future that completes when the lease is closed or lost, or when {@code other}
   * completes. The future then removes its callbacks from the lease, so you can wait repeatedly on
   * a long-lived lease without leaking memory.
   */
  public CompletableFuture<?> endedOr(CompletableFuture<?> other) {
    return CompletableFuture.anyOf(other, end);
  }

  /**
   * Revokes the lease, which deletes its keys, and waits up to three seconds for the response. The
   * revocation then continues in the background. If it fails, the lease expires after its TTL.
   */
  @Override
  public void close() {
    if (!ended.get()) {
      keepAlives.forget(this, End.CLOSED);
      leases.release(id);
    }
  }

  // ---- on the loop, for the renewals

  long interval() {
    return ttlNanos / 3;
  }

  /** When the lease next needs a renewal or a check. */
  long due() {
    return due;
  }

  void dueAgain(long now) {
    due = Math.min(now + interval(), Math.max(deadline, now + 1));
  }

  boolean isPastDeadline(long now) {
    return now - deadline >= 0;
  }

  /** Whether the last renewal is so old that the next should be under way. */
  boolean wantsRenewal(long now) {
    return deadline - now < ttlNanos - interval();
  }

  boolean waitsForAnswer() {
    return waitsForAnswer;
  }

  long asked() {
    return asked;
  }

  void asked(long now) {
    asked = now;
    waitsForAnswer = true;
  }

  void unanswered() {
    waitsForAnswer = false;
  }

  void renewed(long seconds) {
    waitsForAnswer = false;
    deadline = asked + Duration.ofSeconds(seconds).toNanos();
  }

  boolean hasEnded() {
    return ended.get();
  }

  /** Ends the lease; false if it had ended before. */
  boolean end(End how) {
    // A call of close and the loss of the lease may coincide: it ends once.
    boolean first = ended.compareAndSet(false, true);
    if (first) {
      keepAlives.tell(end, how);
    }
    return first;
  }
}
