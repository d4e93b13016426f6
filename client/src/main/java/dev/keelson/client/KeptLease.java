package dev.keelson.client;

import java.time.Duration;
import java.util.List;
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
  private final ClaimedKeys claims;
  private final long id;
  private final long ttlNanos;
  private final CompletableFuture<End> end = new CompletableFuture<>();

  /** As {@link #end}, but completed by the thread that ends the lease. */
  private final CompletableFuture<End> lost = new CompletableFuture<>();

  private final AtomicBoolean releasing = new AtomicBoolean();
  private final CompletableFuture<Void> revoked = new CompletableFuture<>();
  private volatile long deadline;
  private final AtomicBoolean ended = new AtomicBoolean();

  // Confined to the loop.
  private long asked;
  private boolean waitsForAnswer;
  private long due;

  /** Whether the store may have been replaced since the last renewal. */
  private boolean reconnected = true;

  KeptLease(LeaseKeepAlives keepAlives, Leases leases, LeaseGrant grant, long askedAt) {
    this.keepAlives = keepAlives;
    this.leases = leases;
    this.claims = new ClaimedKeys(leases.calls(), this);
    this.id = grant.id();
    this.ttlNanos = grant.ttl().toNanos();
    this.deadline = askedAt + ttlNanos;
    this.due = askedAt + interval();
  }

  /** Returns the lease ID, for use with {@link Put#withLease}. */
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
   * Revokes the lease, which deletes its keys, and waits up to three seconds for the response.
   * During an outage, the revocation continues in the background until the client is closed. A
   * lease that was not renewed in time is also revoked, because a restarted cluster extends all
   * leases. A timeout throws no exception, and an interrupt does not end the wait.
   */
  @Override
  public void close() {
    boolean unused = leases.calls().connection().awaitRelease(release());
  }

  /** As {@link #close}, without waiting. */
  CompletableFuture<Void> release() {
    if (!releasing.getAndSet(true)) {
      keepAlives.forget(this, End.CLOSED);
      End how = lost.getNow(End.CLOSED);
      if (how == End.GONE || how == End.CLIENT_CLOSED) {
        revoked.complete(null);
      } else {
        var unused =
            leases
                .release(id, Deadline.in(ttl()))
                .whenComplete((result, failure) -> revoked.complete(null));
      }
    }
    return revoked;
  }

  /** As {@link #endedOr}, but independent of the executor. Dependent actions must not block. */
  CompletableFuture<?> lostOr(CompletableFuture<?> other) {
    return CompletableFuture.anyOf(other, lost);
  }

  /** Whether the lease and its keys are gone, or about to be. */
  boolean isRevoked() {
    return releasing.get() || lost.getNow(End.CLOSED) == End.GONE;
  }

  ClaimedKeys claims() {
    return claims;
  }

  /** The keys that the store has for this lease, including their namespaces. */
  List<Bytes> storedKeys() {
    return leases.withoutNamespace().find(id).map(LeaseState::keys).orElse(List.of());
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
    reconnected = true;
  }

  void renewed(long seconds) {
    waitsForAnswer = false;
    deadline = asked + Duration.ofSeconds(seconds).toNanos();
    if (reconnected) {
      reconnected = false;
      claims.removeRestored();
    }
  }

  boolean hasEnded() {
    return ended.get();
  }

  /** Ends the lease; false if it had ended before. */
  boolean end(End how) {
    // A call of close and the loss of the lease may coincide: it ends once.
    boolean first = ended.compareAndSet(false, true);
    if (first) {
      lost.complete(how);
      keepAlives.tell(end, how);
    }
    return first;
  }
}
