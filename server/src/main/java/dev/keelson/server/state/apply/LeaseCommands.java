package dev.keelson.server.state.apply;

import dev.keelson.api.command.LeaseCheckpoints;
import dev.keelson.api.command.LeaseGrant;
import dev.keelson.api.command.LeaseRevocation;
import dev.keelson.api.status.EtcdError;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.storage.mvcc.Attachments;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.StoredLease;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies commands about leases. Whether a lease has expired was decided before the proposal: there
 * is no clock here.
 */
final class LeaseCommands implements LeaseDirectory {
  private final MvccStore store;
  private final List<LeaseChange> changes = new ArrayList<>();

  LeaseCommands(MvccStore store) {
    this.store = store;
  }

  /** A put is refused if its lease is unknown (U5). */
  @Override
  public boolean exists(long id) {
    return store.lease(id).isPresent();
  }

  @Override
  public Attachments attachments(long id) {
    return store.attachments(id);
  }

  @Override
  public boolean isAttached(Bytes key, long id) {
    return store.isAttached(key, id);
  }

  ApplyResult grant(LeaseGrant request, LogPosition entry) {
    if (exists(request.getLeaseId())) {
      // L3: the id of a living lease is refused
      return new ApplyResult.Refused(EtcdError.LEASE_EXIST);
    }
    put(new StoredLease(request.getLeaseId(), request.getTtlSeconds(), 0, entry.index()));
    return new ApplyResult.LeaseDone(store.begin().commit());
  }

  ApplyResult revoke(LeaseRevocation request, LogPosition entry) {
    var lease = store.lease(request.getLeaseId());
    if (lease.isEmpty()) {
      return new ApplyResult.Refused(EtcdError.LEASE_NOT_FOUND); // L4: it was revoked before
    }
    if (request.hasExpiry() && !isInForce(request.getExpiry(), lease.get(), entry)) {
      return new ApplyResult.LeaseDone(store.begin().commit());
    }
    var txn = store.begin();
    txn.deleteAttached(lease.get().id());
    store.deleteLease(lease.get());
    changes.add(new LeaseChange.Removed(lease.get().id()));
    return new ApplyResult.LeaseDone(txn.commit());
  }

  /**
   * Whether an expiry still counts: no other leader has come since it was decided, and the lease
   * was not renewed (LE-epoch).
   */
  private static boolean isInForce(
      LeaseRevocation.Expiry expiry, StoredLease lease, LogPosition entry) {
    return expiry.getTerm() == entry.term() && expiry.getEpoch() == lease.epoch();
  }

  ApplyResult checkpoint(LeaseCheckpoints request, LogPosition entry) {
    if (request.getTerm() == entry.term()) {
      for (var checkpoint : request.getCheckpointsList()) {
        store.lease(checkpoint.getLeaseId()).ifPresent(old -> checkpoint(checkpoint, old, entry));
      }
    }
    return new ApplyResult.LeaseDone(store.begin().commit());
  }

  /**
   * Sets or clears a checkpoint. A renewal clears any checkpoint. A new checkpoint has no effect if
   * the lease was renewed since it was decided.
   */
  private void checkpoint(
      LeaseCheckpoints.Checkpoint checkpoint, StoredLease old, LogPosition entry) {
    long remaining = checkpoint.getRemainingSeconds();
    if (remaining == 0 || checkpoint.getEpoch() == old.epoch()) {
      put(new StoredLease(old.id(), old.ttlSeconds(), remaining, entry.index()));
    }
  }

  private void put(StoredLease lease) {
    store.putLease(lease);
    changes.add(new LeaseChange.Put(lease));
  }

  /** Changes since the last call. */
  List<LeaseChange> takeChanges() {
    if (changes.isEmpty()) {
      return List.of();
    }
    var taken = List.copyOf(changes);
    changes.clear();
    return taken;
  }
}
