package dev.keelson.etcd.store;

import dev.keelson.api.authpb.Role;
import dev.keelson.api.authpb.User;
import dev.keelson.api.etcdserverpb.AlarmMember;
import java.util.List;

/**
 * All that a store holds besides its keys.
 *
 * @param compactedRevision of the last compaction; 0 if there was none
 * @param leases in any order, as all lists here
 */
public record StoreState(
    long compactedRevision,
    List<EtcdLease> leases,
    boolean authEnabled,
    long authRevision,
    List<User> users,
    List<Role> roles,
    List<AlarmMember> alarms) {
  public StoreState {
    leases = List.copyOf(leases);
    users = List.copyOf(users);
    roles = List.copyOf(roles);
    alarms = List.copyOf(alarms);
  }
}
