package dev.keelson.etcd.store;

import dev.keelson.api.authpb.Role;
import dev.keelson.api.authpb.User;
import dev.keelson.api.etcdserverpb.AlarmMember;
import dev.keelson.api.quota.QuotaRule;
import java.util.List;

/**
 * All that a store holds besides its keys.
 *
 * @param compactedRevision of the last compaction; 0 if there was none
 * @param leases in any order, as all lists here
 * @param quotas the quotas by prefix, a Keelson extension
 */
public record StoreState(
    long compactedRevision,
    List<EtcdLease> leases,
    boolean authEnabled,
    long authRevision,
    List<User> users,
    List<Role> roles,
    List<AlarmMember> alarms,
    List<QuotaRule> quotas) {
  public StoreState {
    leases = List.copyOf(leases);
    users = List.copyOf(users);
    roles = List.copyOf(roles);
    alarms = List.copyOf(alarms);
    quotas = List.copyOf(quotas);
  }
}
