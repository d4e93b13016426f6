package dev.keelson.server.state.auth;

import dev.keelson.raft.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;

/** States for tests. */
public final class TestStates {
  private TestStates() {}

  public static AuthState state(long version, boolean enabled) {
    return new AuthState(
        enabled, version, version, new TreeMap<>(Names.ORDER), new TreeMap<>(Names.ORDER));
  }

  /** A state with authentication enabled and these users. */
  public static AuthState ofUsers(long version, User... users) {
    var byName = new TreeMap<String, User>(Names.ORDER);
    for (var user : users) {
      byName.put(user.name(), user);
    }
    return new AuthState(true, version, version, byName, new TreeMap<>(Names.ORDER));
  }

  /** The session of a user that has these permissions. */
  public static AuthSession sessionWith(List<Permission> permissions) {
    var users = new TreeMap<String, User>(Names.ORDER);
    var roles = new TreeMap<String, Role>(Names.ORDER);
    users.put("user", new User("user", "", true, List.of("role")));
    roles.put("role", new Role("role", permissions));
    return new AuthSession(new AuthState(true, 1, 1, users, roles), new Caller.User("user", 1));
  }

  /** Authentication is enabled, and each of these users may read the key of its name. */
  public static AuthState whereEachReadsItsKey(long version, String... names) {
    var users = new TreeMap<String, User>(Names.ORDER);
    var roles = new TreeMap<String, Role>(Names.ORDER);
    for (var name : names) {
      var key = Bytes.wrap(name.getBytes(StandardCharsets.UTF_8));
      users.put(name, new User(name, "", true, List.of(name)));
      roles.put(
          name, new Role(name, List.of(new Permission(Permission.Kind.READ, key, Bytes.EMPTY))));
    }
    return new AuthState(true, version, version, users, roles);
  }
}
