package dev.keelson.chaos.workload;

import dev.keelson.chaos.history.Request;
import dev.keelson.chaos.history.Response;
import dev.keelson.client.Get;
import dev.keelson.client.GetResult;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeptLease;
import dev.keelson.client.recipe.Election;
import dev.keelson.client.recipe.FencedMutex;
import dev.keelson.client.recipe.Leadership;
import dev.keelson.client.recipe.Ownership;
import dev.keelson.raft.Bytes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Locks through the mutex and the election of Keelson's client, in the same queue as clients of the
 * server's Lock service. Used by one thread.
 */
final class ClientLocks {
  private final KeelsonClient client;
  private final Map<Long, KeptLease> sessions = new HashMap<>();
  private final Map<Bytes, Ownership> owned = new HashMap<>();

  ClientLocks(KeelsonClient client) {
    this.client = client;
  }

  /**
   * Keeps the lease alive from now on, until {@link #end}.
   *
   * @return empty if the client gave up waiting
   */
  Optional<Response.Lock> lock(Request.Lock lock, Duration patience) {
    KeptLease session = sessions.computeIfAbsent(lock.lease(), client.leases()::keepExisting);
    // The response to an earlier call may have failed after the lock was acquired.
    List.copyOf(owned.keySet()).forEach(this::unlock);
    String name = Wire.bytes(lock.name()).toStringUtf8();
    try {
      return lock.campaign()
          ? new Election(client, name)
              .tryCampaign(session, dev.keelson.client.Bytes.EMPTY, patience)
              .map(Leadership::ownership)
              .map(leader -> new Response.Lock(leader.token(), remember(leader)))
          : new FencedMutex(client, session, name).tryLock(patience).flatMap(this::held);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  /**
   * The mutex does not report the revision at which it got the lock: the lock is held at this one.
   */
  private Optional<Response.Lock> held(Ownership ownership) {
    Bytes key = remember(ownership);
    GetResult own = client.kv().run(Get.key(ownership.key()));
    return own.first().map(_ -> new Response.Lock(own.revision(), key));
  }

  private Bytes remember(Ownership ownership) {
    Bytes key = Wire.bytes(ownership.key().toByteString());
    owned.put(key, ownership);
    return key;
  }

  void unlock(Bytes key) {
    Optional.ofNullable(owned.remove(key)).ifPresent(Ownership::close);
  }

  /** Revokes the lease, if it was kept alive for a lock. */
  void end(long lease) {
    Optional.ofNullable(sessions.remove(lease)).ifPresent(KeptLease::close);
  }
}
