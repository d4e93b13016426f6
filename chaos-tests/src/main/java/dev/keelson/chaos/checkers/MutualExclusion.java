package dev.keelson.chaos.checkers;

import dev.keelson.chaos.history.Operation;
import dev.keelson.chaos.history.Request;
import dev.keelson.raft.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * LK-mutex: two clients whose leases are alive never own a lock at the same time. A client owns it
 * from the response to its call until it begins to release it. Its lease was alive all that time if
 * a later revocation has found the lease.
 */
public final class MutualExclusion implements Checker {
  private record Ownership(Operation grant, Request.Lock lock, long untilNanos) {}

  @Override
  public boolean needsLog() {
    return false;
  }

  @Override
  public void check(Ledger ledger, Findings findings) {
    List<Ownership> ownerships = ownerships(ledger.history().operations());
    ownerships.sort(Comparator.comparingLong(one -> one.grant().returnNanos()));
    Map<Bytes, Ownership> latest = new HashMap<>();
    for (Ownership next : ownerships) {
      Ownership before = latest.put(next.lock().name(), next);
      if (before != null && before.untilNanos() > next.grant().returnNanos()) {
        findings.violation("LK-mutex", "two clients owned the lock", before.grant(), next.grant());
      }
    }
    findings.checked("exclusive ownerships", ownerships.size());
  }

  /** The calls with one lease are sequential, so their order in the history is their real order. */
  private static List<Ownership> ownerships(List<Operation> operations) {
    Map<Bytes, Operation> held = new HashMap<>();
    List<Ownership> released = new ArrayList<>();
    Set<Long> revoked = new HashSet<>();
    for (Operation operation : operations) {
      if (operation.request() instanceof Request.Lock lock && operation.isOk()) {
        held.put(Writes.lockKey(lock), operation);
      } else if (operation.request() instanceof Request.Unlock(Bytes key)) {
        Operation grant = held.remove(key);
        if (grant != null) {
          released.add(new Ownership(grant, (Request.Lock) grant.request(), operation.callNanos()));
        }
      } else if (operation.request() instanceof Request.LeaseRevoke(long lease)
          && operation.isOk()) {
        revoked.add(lease);
      }
    }
    released.removeIf(one -> !revoked.contains(one.lock().lease()));
    return released;
  }
}
