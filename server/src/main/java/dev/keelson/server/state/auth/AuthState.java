package dev.keelson.server.state.auth;

import dev.keelson.api.status.EtcdError;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The users, roles and permissions as of one entry of the log. Immutable but for a cache of each
 * user's permissions. Thread-safe.
 */
public final class AuthState {
  /** The state of a new store. The revision of users and roles begins at 1 (AU3). */
  public static final AuthState INITIAL =
      new AuthState(false, 1, 0, new TreeMap<>(Names.ORDER), new TreeMap<>(Names.ORDER));

  private final boolean enabled;
  private final long revision;
  private final long version;
  private final NavigableMap<String, User> users;
  private final NavigableMap<String, Role> roles;
  private final Map<String, Rights> rights = new ConcurrentHashMap<>();
  private final AuthSession anonymous = new AuthSession(this, new Caller.Anonymous());

  /** Takes ownership of the maps: the caller must not change them any more. */
  AuthState(
      boolean enabled,
      long revision,
      long version,
      NavigableMap<String, User> users,
      NavigableMap<String, Role> roles) {
    this.enabled = enabled;
    this.revision = revision;
    this.version = version;
    this.users = Collections.unmodifiableNavigableMap(users);
    this.roles = Collections.unmodifiableNavigableMap(roles);
  }

  public boolean enabled() {
    return enabled;
  }

  /** The revision that clients see; each change raises it (AU3). */
  public long revision() {
    return revision;
  }

  /** The index of the entry that made this state: unique within a log. */
  public long version() {
    return version;
  }

  /** By name, ascending (AU14). */
  public NavigableMap<String, User> users() {
    return users;
  }

  /** By name, ascending (AU14). */
  public NavigableMap<String, Role> roles() {
    return roles;
  }

  /** Whether this is the role that allows everything, whatever its record says. */
  public static boolean isRootRole(String name) {
    return name.equals(Names.ROOT);
  }

  /** The session of a call without credentials. */
  public AuthSession anonymous() {
    return anonymous;
  }

  /** The caller's permissions on keys (AU34). */
  public KeyPermissions keyPermissions(Caller caller) {
    if (!enabled) {
      return KeyPermissions.EVERYTHING;
    }
    return switch (caller) {
      case Caller.Member() -> KeyPermissions.EVERYTHING;
      case Caller.Anonymous() -> KeyPermissions.nothing(EtcdError.USER_EMPTY);
      case Caller.User(var name, var foundAt) -> ofUser(name, foundAt);
    };
  }

  private KeyPermissions ofUser(String name, long foundAt) {
    if (foundAt < revision) {
      // etcd treats revision 0 as a call without a user.
      return KeyPermissions.nothing(
          foundAt == 0 ? EtcdError.USER_EMPTY : EtcdError.AUTH_OLD_REVISION);
    }
    var user = users.get(name);
    return user == null
        ? KeyPermissions.nothing(EtcdError.PERMISSION_DENIED)
        : KeyPermissions.of(rightsOf(user));
  }

  /**
   * Why the caller is no administrator; empty if it is one. The revision in its token does not
   * matter (AU31, AU35).
   */
  public Optional<EtcdError> adminRefusal(Caller caller) {
    if (!enabled) {
      return Optional.empty();
    }
    return switch (caller) {
      case Caller.Member() -> Optional.empty();
      case Caller.Anonymous() -> Optional.of(EtcdError.USER_EMPTY);
      case Caller.User(var name, var unused) -> {
        if (name.isEmpty()) {
          yield Optional.of(EtcdError.USER_EMPTY);
        }
        var user = users.get(name);
        if (user == null) {
          yield Optional.of(EtcdError.USER_NOT_FOUND);
        }
        yield user.holds(Names.ROOT) ? Optional.empty() : Optional.of(EtcdError.PERMISSION_DENIED);
      }
    };
  }

  /** Refuses a call without credentials. A user with an empty name passes (AU24). */
  public Optional<EtcdError> anonymousRefusal(Caller caller) {
    return enabled && caller instanceof Caller.Anonymous
        ? Optional.of(EtcdError.USER_EMPTY)
        : Optional.empty();
  }

  /** Whether a user exists, and has the same password, roles and permissions in another state. */
  public boolean hasSameAccount(String name, AuthState other) {
    var user = users.get(name);
    return user != null
        && user.equals(other.users.get(name))
        && user.roles().stream()
            .allMatch(role -> Objects.equals(roles.get(role), other.roles.get(role)));
  }

  /** Whether the caller has this name or holds this role. */
  boolean isOrHolds(Caller caller, String userName, String roleName) {
    if (!(caller instanceof Caller.User(var name, var unused))) {
      return false;
    }
    var user = users.get(name);
    return user != null && (name.equals(userName) || user.holds(roleName));
  }

  private Rights rightsOf(User user) {
    return rights.computeIfAbsent(user.name(), unused -> computeRights(user));
  }

  private Rights computeRights(User user) {
    var permissions = new ArrayList<Permission>();
    for (var name : user.roles()) {
      var role = roles.get(name);
      permissions.addAll(role == null ? List.of() : role.permissions());
    }
    return Rights.of(user.holds(Names.ROOT), permissions);
  }
}
