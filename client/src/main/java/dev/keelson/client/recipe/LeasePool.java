package dev.keelson.client.recipe;

import dev.keelson.client.Attempt;
import dev.keelson.client.Deadline;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeptLease;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the leases of finished deliveries for the next ones. A lease has one user at a time, so
 * closing it is a safe response to any unknown outcome. Thread-safe.
 */
final class LeasePool {
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(15);

  private final KeelsonClient client;
  private final Duration ttl;

  /** The most recently used comes first. */
  private final Deque<Idle> idle = new ConcurrentLinkedDeque<>();

  private final AtomicBoolean sweeping = new AtomicBoolean();

  private record Idle(KeptLease lease, Deadline end) {}

  LeasePool(KeelsonClient client, Duration ttl) {
    this.client = client;
    this.ttl = ttl;
  }

  /** The lease of one call of {@code take}, which is granted only when needed. Not thread-safe. */
  final class Loan implements AutoCloseable {
    private @Nullable KeptLease lease;

    /** Call this before a scan, which may find that the lease is in use. */
    void borrow() {
      if (lease == null) {
        Idle last = idle.pollFirst();
        lease = last == null ? null : last.lease;
      }
    }

    KeptLease lease(Attempt attempt) {
      if (lease == null || !lease.isAlive()) {
        discard();
        lease = attempt.client().leases().keep(ttl);
      }
      return lease;
    }

    /** After a restore or an undo, the lease can hold an element that nobody processes. */
    void discardIfUsed(long leaseInUse) {
      if (lease != null && lease.id() == leaseInUse) {
        discard();
      }
    }

    void discard() {
      if (lease != null) {
        revoke(lease);
        lease = null;
      }
    }

    /** Leaves the lease to a delivery or a withdrawal. */
    void detach() {
      lease = null;
    }

    void giveBack() {
      if (lease != null) {
        add(lease);
        lease = null;
      }
    }

    @Override
    public void close() {
      giveBack();
    }
  }

  Loan newLoan() {
    return new Loan();
  }

  void add(KeptLease lease) {
    idle.addFirst(new Idle(lease, Deadline.in(IDLE_TIMEOUT)));
    scheduleSweep();
  }

  private void scheduleSweep() {
    if (!idle.isEmpty() && !sweeping.getAndSet(true)) {
      client.coordination().schedule(IDLE_TIMEOUT, this::sweep);
    }
  }

  private void sweep() {
    for (Idle one : List.copyOf(idle)) {
      if (one.end.isOver() && idle.remove(one)) {
        revoke(one.lease);
      }
    }
    sweeping.set(false);
    scheduleSweep();
  }

  private void revoke(KeptLease lease) {
    var unused = client.coordination().retryInBackground("close a lease", lease::close);
  }
}
