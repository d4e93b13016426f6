package dev.keelson.client.recipe;

import static java.util.Objects.requireNonNull;

import dev.keelson.client.Attempt;
import dev.keelson.client.Bytes;
import dev.keelson.client.Claim;
import dev.keelson.client.Deadline;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeptLease;
import dev.keelson.client.NotFoundException;
import dev.keelson.client.OwnershipLostException;
import java.time.Duration;
import java.util.Optional;

/** Queues with a lease of its own, and again if that lease or its key is lost while it waits. */
final class Contender {
  static final Duration DEFAULT_TTL = Duration.ofSeconds(15);

  private final KeelsonClient client;
  private final QueuedSession.Kind kind;
  private final Duration ttl;

  Contender(KeelsonClient client, QueuedSession.Kind kind, Duration ttl) {
    this.client = requireNonNull(client, "client");
    this.kind = kind;
    this.ttl = checkTtl(ttl);
  }

  static Duration checkTtl(Duration ttl) {
    if (requireNonNull(ttl, "the TTL is null").isNegative() || ttl.isZero()) {
      throw new IllegalArgumentException("lease TTL must be positive: " + ttl);
    }
    return ttl;
  }

  Optional<Ownership> enter(Deadline deadline) throws InterruptedException {
    return enter(Bytes.EMPTY, deadline).map(Ownership::new);
  }

  /** Returns empty if the deadline passes first. */
  Optional<Claim> enter(Bytes value, Deadline deadline) throws InterruptedException {
    return client
        .coordination()
        .await(
            kind.prefix().toString(), deadline, attempt -> withNewLease(attempt, value, deadline));
  }

  /** Returns a claim that owns its lease, or empty if there is no claim or the lease was lost. */
  private Optional<Claim> withNewLease(Attempt attempt, Bytes value, Deadline deadline)
      throws InterruptedException {
    KeptLease lease = null;
    Optional<Claim> claim = Optional.empty();
    try {
      lease = attempt.client().leases().keep(ttl);
      claim = new QueuedSession(client, lease, kind).enter(value, deadline, true);
      return claim;
    } catch (OwnershipLostException | NotFoundException e) {
      attempt.retryNow();
      return Optional.empty();
    } finally {
      if (lease != null && claim.isEmpty()) {
        lease.close();
      }
    }
  }
}
