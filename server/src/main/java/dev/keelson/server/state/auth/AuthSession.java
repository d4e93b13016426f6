package dev.keelson.server.state.auth;

import dev.keelson.api.status.EtcdError;
import java.util.Optional;

/** A caller and the state of users and roles that its permissions are checked against. */
public record AuthSession(AuthState state, Caller caller) {
  public KeyPermissions keyPermissions() {
    return state.keyPermissions(caller);
  }

  public Optional<EtcdError> adminRefusal() {
    return state.adminRefusal(caller);
  }

  public Optional<EtcdError> anonymousRefusal() {
    return state.anonymousRefusal(caller);
  }

  /** Whether the caller is an administrator, so that the keys of a lease need no check. */
  public boolean isAdmin() {
    return adminRefusal().isEmpty();
  }

  /** UserGet is open to administrators and to the user itself. */
  public Optional<EtcdError> userRefusal(String name) {
    return state.isOrHolds(caller, name, "") ? Optional.empty() : adminRefusal();
  }

  /** RoleGet is open to administrators and to users that hold the role. */
  public Optional<EtcdError> roleRefusal(String name) {
    return state.isOrHolds(caller, "", name) ? Optional.empty() : adminRefusal();
  }
}
