package dev.keelson.server.backup;

import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import dev.keelson.api.authpb.Role;
import dev.keelson.api.authpb.User;
import dev.keelson.api.backup.AuthDelta;
import dev.keelson.api.backup.SavedLease;
import dev.keelson.api.backup.SavedState;
import dev.keelson.api.backup.StateChange;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.api.quota.QuotaRuleSet;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Leases, users, roles, alarms and quotas while changes are replayed. */
final class ReplayedState {
  static final String LEASES = "leases";

  private final Map<Long, SavedLease> leases = new LinkedHashMap<>();
  private final Map<ByteString, User> users =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());
  private final Map<ByteString, Role> roles =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());
  private boolean authEnabled;
  private long authRevision;
  private SavedState alarms;
  private List<QuotaRule> quotas;

  ReplayedState(SavedState state) {
    state.getLeasesList().forEach(lease -> leases.put(lease.getId(), lease));
    replaceAuth(state);
    this.quotas = state.getQuotasList();
    this.alarms = SavedState.newBuilder().addAllAlarms(state.getAlarmsList()).build();
  }

  void apply(StateChange change) {
    switch (change.getChangeCase()) {
      case GRANTED -> leases.put(change.getGranted().getId(), change.getGranted());
      case REVOKED -> leases.remove(change.getRevoked());
      case AUTH -> replaceAuth(change.getAuth());
      case AUTH_DELTA -> changeAuth(change.getAuthDelta());
      case ALARMS -> alarms = change.getAlarms();
      case QUOTAS -> quotas = change.getQuotas().getRulesList();
      case CHANGE_NOT_SET -> {}
    }
  }

  private void replaceAuth(SavedState state) {
    users.clear();
    roles.clear();
    changeAuth(
        AuthDelta.newBuilder()
            .setEnabled(state.getAuthEnabled())
            .setRevision(state.getAuthRevision())
            .addAllUsers(state.getUsersList())
            .addAllRoles(state.getRolesList())
            .build());
  }

  private void changeAuth(AuthDelta delta) {
    authEnabled = delta.getEnabled();
    authRevision = delta.getRevision();
    delta.getDeletedUsersList().forEach(users::remove);
    delta.getDeletedRolesList().forEach(roles::remove);
    delta.getUsersList().forEach(user -> users.put(user.getName(), user));
    delta.getRolesList().forEach(role -> roles.put(role.getName(), role));
  }

  /** The changes that turn this state into the next one. */
  List<StateChange> changesTo(ReplayedState next) {
    var changes = new ArrayList<StateChange.Builder>();
    Sets.difference(leases.keySet(), next.leases.keySet())
        .forEach(id -> changes.add(StateChange.newBuilder().setRevoked(id)));
    changed(leases, next.leases)
        .forEach(lease -> changes.add(StateChange.newBuilder().setGranted(lease)));
    if (hasOtherAuthThan(next)) {
      changes.add(StateChange.newBuilder().setAuthDelta(authDeltaTo(next)));
    }
    if (!alarms.equals(next.alarms)) {
      changes.add(StateChange.newBuilder().setAlarms(next.alarms));
    }
    if (!quotas.equals(next.quotas)) {
      changes.add(
          StateChange.newBuilder().setQuotas(QuotaRuleSet.newBuilder().addAllRules(next.quotas)));
    }
    return changes.stream().map(StateChange.Builder::build).toList();
  }

  AuthDelta authDeltaTo(ReplayedState next) {
    return AuthDelta.newBuilder()
        .setEnabled(next.authEnabled)
        .setRevision(next.authRevision)
        .addAllUsers(changed(users, next.users))
        .addAllRoles(changed(roles, next.roles))
        .addAllDeletedUsers(Sets.difference(users.keySet(), next.users.keySet()))
        .addAllDeletedRoles(Sets.difference(roles.keySet(), next.roles.keySet()))
        .build();
  }

  private static <K, V> List<V> changed(Map<K, V> before, Map<K, V> after) {
    return after.entrySet().stream()
        .filter(entry -> !entry.getValue().equals(before.get(entry.getKey())))
        .map(Map.Entry::getValue)
        .toList();
  }

  private boolean hasOtherAuthThan(ReplayedState other) {
    return authEnabled != other.authEnabled || authRevision != other.authRevision;
  }

  boolean hasLease(long id) {
    return leases.containsKey(id);
  }

  /** Names the kinds of data in which the states differ. */
  List<String> differences(ReplayedState other) {
    var kinds = new ArrayList<String>();
    if (hasOtherAuthThan(other)) {
      kinds.add("authentication settings");
    }
    if (!Set.copyOf(alarms.getAlarmsList()).equals(Set.copyOf(other.alarms.getAlarmsList()))) {
      kinds.add("alarms");
    }
    if (!Set.copyOf(quotas).equals(Set.copyOf(other.quotas))) {
      kinds.add("quotas");
    }
    if (!leases.equals(other.leases)) {
      kinds.add(LEASES);
    }
    return kinds;
  }

  SavedState saved() {
    return SavedState.newBuilder()
        .setAuthEnabled(authEnabled)
        .setAuthRevision(authRevision)
        .addAllUsers(users.values())
        .addAllRoles(roles.values())
        .addAllAlarms(alarms.getAlarmsList())
        .addAllQuotas(quotas)
        .addAllLeases(leases.values())
        .build();
  }
}
