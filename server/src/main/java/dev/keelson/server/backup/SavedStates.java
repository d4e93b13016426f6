package dev.keelson.server.backup;

import dev.keelson.api.backup.SavedLease;
import dev.keelson.api.backup.SavedState;
import dev.keelson.etcd.store.EtcdLease;
import dev.keelson.etcd.store.StoreState;

/** What a store has beside its keys, as it is written among the changes. */
final class SavedStates {
  private SavedStates() {}

  static SavedState encode(StoreState state) {
    var saved =
        SavedState.newBuilder()
            .setAuthEnabled(state.authEnabled())
            .setAuthRevision(state.authRevision())
            .addAllUsers(state.users())
            .addAllRoles(state.roles())
            .addAllAlarms(state.alarms())
            .addAllQuotas(state.quotas());
    for (var lease : state.leases()) {
      saved.addLeases(
          SavedLease.newBuilder()
              .setId(lease.id())
              .setTtlSeconds(lease.ttl())
              .setRemainingSeconds(lease.remainingTtl()));
    }
    return saved.build();
  }

  /**
   * The state again.
   *
   * @param compactedRevision is not among the changes, as no compaction removes any of them
   */
  static StoreState decode(SavedState saved, long compactedRevision) {
    return new StoreState(
        compactedRevision,
        saved.getLeasesList().stream().map(SavedStates::decode).toList(),
        saved.getAuthEnabled(),
        saved.getAuthRevision(),
        saved.getUsersList(),
        saved.getRolesList(),
        saved.getAlarmsList(),
        saved.getQuotasList());
  }

  private static EtcdLease decode(SavedLease lease) {
    return new EtcdLease(lease.getId(), lease.getTtlSeconds(), lease.getRemainingSeconds());
  }
}
