package dev.keelson.client;

import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseLeasesRequest;
import dev.keelson.api.etcdserverpb.LeaseRevokeRequest;
import dev.keelson.api.etcdserverpb.LeaseStatus;
import dev.keelson.api.etcdserverpb.LeaseTimeToLiveRequest;
import dev.keelson.api.etcdserverpb.LeaseTimeToLiveResponse;
import dev.keelson.api.status.EtcdError;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Grants, renews and revokes leases. Keys attached to a lease are deleted when the lease expires or
 * is revoked. This class is thread-safe.
 *
 * <p>The client renews all of its leases over one stream. It generates lease IDs itself, so that it
 * can safely retry a grant or a revocation.
 */
public final class Leases {
  private final Calls calls;
  private final LeaseKeepAlives keepAlives;
  private final Coordination coordination;
  private final Namespace namespace;
  private final Duration timeout;

  Leases(
      Calls calls,
      LeaseKeepAlives keepAlives,
      Coordination coordination,
      Namespace namespace,
      Duration timeout) {
    this.timeout = timeout;
    this.calls = calls;
    this.keepAlives = keepAlives;
    this.coordination = coordination;
    this.namespace = namespace;
  }

  /**
   * Grants a lease that the client does not renew. The lease expires after its TTL.
   *
   * @param ttl the time to live, which is rounded up to whole seconds
   * @throws IllegalArgumentException if {@code ttl} is not positive
   * @throws KeelsonException on a timeout or an interrupt. If a lease was granted, it expires after
   *     its TTL
   */
  public LeaseGrant grant(Duration ttl) {
    long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    try {
      return calls.await(
          new Call<>(
              LeaseGrpc.getLeaseGrantMethod(),
              LeaseGrantRequest.newBuilder().setTTL(seconds(ttl)).setID(id).build(),
              CallKind.REPEATABLE_WRITE,
              timeout,
              null,
              response -> new LeaseGrant(response.getID(), Duration.ofSeconds(response.getTTL()))));
    } catch (InvalidRequestException e) {
      if (!EtcdError.LEASE_EXIST.message().equals(e.getMessage())) {
        throw e;
      }
      // An earlier attempt at this grant succeeded: no other client would draw the same id.
      // The lease may have expired since, which is no fault of the request.
      return find(id).map(state -> new LeaseGrant(id, state.ttl())).orElseThrow(() -> notFound(id));
    }
  }

  /**
   * Grants a lease and keeps it alive until it is closed or lost.
   *
   * @throws KeelsonException on a timeout or an interrupt. If a lease was granted, it expires after
   *     its TTL
   */
  public KeptLease keep(Duration ttl) {
    long asked = keepAlives.now();
    LeaseGrant granted = grant(ttl);
    var lease = new KeptLease(keepAlives, this, granted, asked);
    if (!lease.isAlive()) {
      // the answer took long: its time is counted from a new request
      return keepExisting(granted.id());
    }
    keepAlives.keep(lease);
    return lease;
  }

  /**
   * Keeps an existing lease alive until it is closed or lost.
   *
   * @throws NotFoundException if the lease does not exist
   * @throws UnavailableException on a timeout or an interrupt
   */
  public KeptLease keepExisting(long id) {
    long asked = keepAlives.now();
    LeaseState state = find(id).orElseThrow(() -> notFound(id));
    // Until the first renewal only its remaining time is certain.
    var lease =
        new KeptLease(
            keepAlives,
            this,
            new LeaseGrant(id, state.ttl()),
            asked - state.ttl().minus(state.remaining()).toNanos());
    keepAlives.keep(lease);
    return lease;
  }

  /**
   * Creates a key that exists until the result is closed or this process exits. The client keeps
   * the key's lease alive, and replaces the lease if it is lost.
   *
   * @throws KeelsonException on a timeout or an interrupt. If the key was written, it is deleted by
   *     revoking its lease
   */
  public LeasedKey keepKey(Bytes key, Bytes value, Duration ttl) {
    return LeasedKey.register(coordination, key, value, ttl);
  }

  /**
   * Revokes a lease and deletes its keys atomically, at one revision.
   *
   * @return {@code false} if the lease does not exist
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public boolean revoke(long id) {
    try {
      return calls.await(revocation(id, timeout));
    } catch (NotFoundException e) {
      return false;
    }
  }

  /**
   * Revokes a lease that is being closed. During an outage, the call continues in the background.
   */
  CompletableFuture<Void> release(long id, Deadline expiry) {
    return calls
        .background()
        .retry(
            () -> "revoke lease " + Long.toHexString(id),
            () -> withoutNamespace().revoke(id),
            () -> !expiry.isOver());
  }

  /** A view for background work, with the client's own timeout. */
  Leases withoutNamespace() {
    Duration limit = calls.config().timing().call();
    return new Leases(calls, keepAlives, coordination, Namespace.NONE, limit);
  }

  Calls calls() {
    return calls;
  }

  private static Call<?, ?, Boolean> revocation(long id, Duration limit) {
    return new Call<>(
        LeaseGrpc.getLeaseRevokeMethod(),
        LeaseRevokeRequest.newBuilder().setID(id).build(),
        CallKind.REPEATABLE_WRITE,
        limit,
        null,
        response -> true);
  }

  /**
   * Returns the state and keys of a lease, or an empty optional if the lease does not exist.
   *
   * @throws UnavailableException on a timeout or an interrupt
   */
  public Optional<LeaseState> find(long id) {
    return calls.await(
        new Call<>(
            LeaseGrpc.getLeaseTimeToLiveMethod(),
            LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build(),
            CallKind.LINEARIZABLE_READ,
            timeout,
            null,
            this::state));
  }

  /**
   * Returns the IDs of all leases known to the member that handles the request.
   *
   * @throws UnavailableException on a timeout or an interrupt
   */
  public List<Long> list() {
    return calls.await(
        new Call<>(
            LeaseGrpc.getLeaseLeasesMethod(),
            LeaseLeasesRequest.getDefaultInstance(),
            CallKind.LOCAL_READ,
            timeout,
            null,
            response -> response.getLeasesList().stream().map(LeaseStatus::getID).toList()));
  }

  private Optional<LeaseState> state(LeaseTimeToLiveResponse response) {
    if (response.getTTL() < 0) {
      return Optional.empty();
    }
    List<Bytes> keys =
        response.getKeysList().stream()
            .filter(namespace::holds)
            .map(namespace::inward)
            .sorted()
            .toList();
    return Optional.of(
        new LeaseState(
            response.getID(),
            Duration.ofSeconds(response.getGrantedTTL()),
            Duration.ofSeconds(response.getTTL()),
            keys));
  }

  private static long seconds(Duration ttl) {
    long seconds = ttl.plusNanos(999_999_999).toSeconds();
    if (seconds < 1) {
      throw new IllegalArgumentException("lease TTL must be positive: " + ttl);
    }
    return seconds;
  }

  private static NotFoundException notFound(long id) {
    return new NotFoundException(
        dev.keelson.api.status.StatusCode.NOT_FOUND, "lease not found: " + Long.toHexString(id));
  }
}
