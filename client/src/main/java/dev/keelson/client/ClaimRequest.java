package dev.keelson.client;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Creates the key of a {@link Claim}, although responses may be lost. Used once, by one thread. */
final class ClaimRequest {
  private final Coordination coordination;
  private final KeptLease lease;
  private final Bytes key;
  private final Bytes fullKey;
  private final Bytes value;
  private final Get existing;
  private final Txn create;

  /** A lease that ends with the claim also removes the key of a duplicate that arrives late. */
  private final boolean ownsLease;

  /** Whether a request with an unknown outcome may have created the key. */
  private boolean mayExist;

  ClaimRequest(
      Coordination coordination,
      KeptLease lease,
      Bytes key,
      Bytes value,
      List<Condition> required,
      boolean ownsLease) {
    this.ownsLease = ownsLease;
    this.coordination = coordination;
    this.lease = lease;
    this.key = key;
    this.fullKey = coordination.namespace().outward(key);
    this.value = value;
    this.existing = Get.key(key);
    this.create =
        Txn.when(required.toArray(Condition[]::new))
            .and(key)
            .isAbsent()
            .then(Put.of(key, value).withLease(lease.id()))
            .orElse(existing);
  }

  /** A client that is closed during the request waits until the key is removed. */
  Optional<Claim> send(Deadline deadline) throws InterruptedException {
    var background = coordination.calls().background();
    var settled = new CompletableFuture<Void>();
    var unused = settled.thenRun(background.onClose(() -> settled));
    Optional<Claim> claim = Optional.empty();
    try {
      claim = request(deadline);
      return claim;
    } finally {
      if (claim.isPresent() && background.isClosing()) {
        var unusedToo = claim.get().loseAndRelease().thenRun(() -> settled.complete(null));
      } else {
        settled.complete(null);
      }
    }
  }

  private Optional<Claim> request(Deadline deadline) throws InterruptedException {
    if (!lease.claims().reserve(coordination, fullKey, deadline)) {
      return Optional.empty();
    }
    long token = 0;
    try {
      token = coordination.await(key.toString(), deadline, this::attempt).orElse(0L);
    } finally {
      if (token == 0 && mayExist) {
        // Others would wait for the key for as long as the lease lives.
        var removal =
            lease.claims().remove(coordination.calls(), fullKey, ClaimedKeys.UNKNOWN_TOKEN, value);
        boolean unused = coordination.calls().connection().awaitRelease(removal);
      } else if (token == 0) {
        lease.claims().cancel(fullKey);
      }
    }
    return token == 0
        ? Optional.empty()
        : Optional.of(Claim.start(coordination, lease, key, token, lease.id()));
  }

  /** Returns the create revision of the key, or 0 if it cannot be claimed. */
  private Optional<Long> attempt(Attempt attempt) {
    Kv kv = attempt.client().kv();
    while (true) {
      TxnResult result = create(kv);
      if (result.succeeded()) {
        return Optional.of(result.revision());
      }
      KeyValue found = result.of(existing).first().orElse(null);
      boolean isOnLease = found != null && found.lease() == lease.id();
      if (found != null && isOnLease && lease.claims().wasReleased(fullKey, found)) {
        boolean unused = kv.deleteIfUnchanged(found); // a restore has brought it back
        continue;
      }
      if (found != null && isOnLease && (mayExist || ownsLease) && found.value().equals(value)) {
        return Optional.of(found.createRevision());
      }
      mayExist = false;
      if (isOnLease) {
        throw ClaimedKeys.inUse(lease);
      }
      return Optional.of(0L);
    }
  }

  private TxnResult create(Kv kv) {
    try {
      return ownsLease ? kv.runRepeatable(create) : kv.run(create);
    } catch (KeelsonException e) {
      mayExist |= e instanceof IndefiniteException;
      if (Failures.isTemporary(e) && !lease.isAlive()) {
        throw new OwnershipLostException(
            "session " + Long.toHexString(lease.id()) + " was lost while requesting " + key);
      }
      throw e;
    }
  }
}
