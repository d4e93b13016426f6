package dev.keelson.client;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * The keys that claims have created on one lease. While the lease lives, nothing else would delete
 * them, so each removal is retried until it is certain. A restore can bring back a released key
 * with its lease, so released keys are remembered and removed again. Keys include their namespace.
 * Thread-safe.
 */
final class ClaimedKeys {
  /** For a key whose creation has an unknown outcome. */
  static final long UNKNOWN_TOKEN = Long.MAX_VALUE - 1;

  private static final int MAX_RELEASED = 10_000;

  private final Calls calls;
  private final KeptLease lease;
  private final Set<Bytes> reserved = new HashSet<>();
  private final Map<Bytes, CompletableFuture<Void>> removals = new HashMap<>();

  /** The oldest release first. */
  private final Map<Bytes, Released> released = new LinkedHashMap<>();

  /** The last token of a key, and the client that has claimed it, which may not be the lease's. */
  private record Released(long token, Calls owner) {}

  ClaimedKeys(Calls calls, KeptLease lease) {
    this.calls = calls;
    this.lease = lease;
  }

  static IllegalStateException inUse(KeptLease lease) {
    return new IllegalStateException(
        "session "
            + Long.toHexString(lease.id())
            + " already holds or is waiting for this lock, permit or leadership");
  }

  /** Reserves a key for one claim. Returns false if its last removal outlasts the deadline. */
  boolean reserve(Coordination coordination, Bytes key, Deadline deadline)
      throws InterruptedException {
    while (true) {
      CompletableFuture<Void> removal;
      synchronized (this) {
        removals.values().removeIf(CompletableFuture::isDone);
        removal = removals.get(key);
        if (removal == null) {
          if (!reserved.add(key)) {
            throw inUse(lease);
          }
          return true;
        }
      }
      var over = new Semaphore(0);
      var unused = lease.lostOr(removal).whenComplete((result, failure) -> over.release());
      if (!coordination.acquire(over, deadline)) {
        return false;
      }
      if (lease.hasEnded()) {
        throw new OwnershipLostException("session " + Long.toHexString(lease.id()) + " was lost");
      }
    }
  }

  /** Ends the reservation of a key that was not created. */
  synchronized void cancel(Bytes key) {
    reserved.remove(key);
  }

  synchronized boolean wasReleased(Bytes key, KeyValue found) {
    var last = released.get(key);
    return last != null && found.createRevision() <= last.token;
  }

  /**
   * Deletes the key, or an older one of that name on this lease, and ends its reservation.
   *
   * @param value identifies the key if its token is unknown
   */
  synchronized CompletableFuture<Void> remove(
      Calls owner, Bytes key, long token, @Nullable Bytes value) {
    reserved.remove(key);
    released.remove(key);
    released.put(key, new Released(token, owner));
    if (released.size() > MAX_RELEASED) {
      released.remove(released.keySet().iterator().next());
    }
    var kv = new Kv(owner, new Requests(Namespace.NONE, owner.config().timing().call()));
    Runnable delete =
        token == UNKNOWN_TOKEN ? () -> findAndDelete(kv, key, value) : () -> delete(kv, key, token);
    var removal = owner.background().retry(() -> "delete " + key, delete, () -> !lease.hasEnded());
    removals.put(key, removal);
    return removal;
  }

  private void delete(Kv kv, Bytes key, long token) {
    Txn own = Txn.when(key).leaseIs(lease.id()).and(key).createRevisionIsLess(token + 1);
    TxnResult unused = kv.runRepeatable(own.then(Delete.key(key)));
  }

  /** A deletion without a token could be applied late, and delete the key of the next claim. */
  private void findAndDelete(Kv kv, Bytes key, @Nullable Bytes value) {
    Get get = Get.key(key);
    // A write that changes nothing, because a read could overtake the creation of the key.
    TxnResult result = kv.runRepeatable(Txn.when(key).isAbsent().then(Delete.key(key)).orElse(get));
    if (!result.succeeded()) {
      result
          .of(get)
          .first()
          .filter(found -> value == null || found.value().equals(value))
          .ifPresent(found -> delete(kv, key, found.createRevision()));
    }
  }

  /** Removes the released keys that exist again. Called when a restore may have happened. */
  synchronized void removeRestored() {
    if (!released.isEmpty() && !lease.hasEnded()) {
      var unused =
          calls
              .background()
              .retry(
                  () -> "list the keys of lease " + Long.toHexString(lease.id()),
                  () -> lease.storedKeys().forEach(this::removeIfReleased),
                  () -> !lease.hasEnded());
    }
  }

  private synchronized void removeIfReleased(Bytes key) {
    var last = released.get(key);
    var earlier = removals.get(key);
    if (last != null && !reserved.contains(key) && (earlier == null || earlier.isDone())) {
      var unused = remove(last.owner, key, last.token, null);
    }
  }
}
