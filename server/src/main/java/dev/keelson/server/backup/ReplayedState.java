package dev.keelson.server.backup;

import dev.keelson.api.backup.SavedLease;
import dev.keelson.api.backup.SavedState;
import dev.keelson.api.backup.StateChange;
import dev.keelson.api.quota.QuotaRule;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Leases, users, roles, alarms and quotas while changes are replayed. */
final class ReplayedState {
  static final String LEASES = "leases";

  private final Map<Long, SavedLease> leases = new LinkedHashMap<>();
  private SavedState auth;
  private SavedState alarms;
  private List<QuotaRule> quotas;

  ReplayedState(SavedState state) {
    state.getLeasesList().forEach(lease -> leases.put(lease.getId(), lease));
    this.auth = state.toBuilder().clearLeases().clearAlarms().clearQuotas().build();
    this.quotas = state.getQuotasList();
    this.alarms = SavedState.newBuilder().addAllAlarms(state.getAlarmsList()).build();
  }

  void apply(StateChange change) {
    switch (change.getChangeCase()) {
      case GRANTED -> leases.put(change.getGranted().getId(), change.getGranted());
      case REVOKED -> leases.remove(change.getRevoked());
      case AUTH -> auth = change.getAuth();
      case ALARMS -> alarms = change.getAlarms();
      case QUOTAS -> quotas = change.getQuotas().getRulesList();
      case CHANGE_NOT_SET -> {}
    }
  }

  boolean hasLease(long id) {
    return leases.containsKey(id);
  }

  /** Names the kinds of data in which the states differ. */
  List<String> differences(ReplayedState other) {
    var kinds = new ArrayList<String>();
    if (auth.getAuthEnabled() != other.auth.getAuthEnabled()
        || auth.getAuthRevision() != other.auth.getAuthRevision()) {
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
    return auth.toBuilder()
        .addAllAlarms(alarms.getAlarmsList())
        .addAllQuotas(quotas)
        .addAllLeases(leases.values())
        .build();
  }
}
