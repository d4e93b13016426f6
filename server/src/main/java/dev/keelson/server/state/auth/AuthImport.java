package dev.keelson.server.state.auth;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/** Users and roles as etcd stores them, made into a state of ours. */
public final class AuthImport {
  private AuthImport() {}

  /**
   * The state that was stored.
   *
   * @param revision that clients see
   * @param index of the entry that stands for all before it
   */
  public static AuthState of(
      boolean enabled,
      long revision,
      long index,
      List<dev.keelson.api.authpb.User> users,
      List<dev.keelson.api.authpb.Role> roles) {
    var usersByName = new TreeMap<String, User>(Names.ORDER);
    users.stream().map(AuthImport::user).forEach(user -> usersByName.put(user.name(), user));
    var rolesByName = new TreeMap<String, Role>(Names.ORDER);
    roles.stream().map(AuthImport::role).forEach(role -> rolesByName.put(role.name(), role));
    return new AuthState(enabled, revision, index, usersByName, rolesByName);
  }

  private static User user(dev.keelson.api.authpb.User stored) {
    var roles = new TreeSet<>(Names.ORDER);
    roles.addAll(stored.getRolesList());
    return new User(
        stored.getName().toStringUtf8(),
        stored.getPassword().toString(StandardCharsets.ISO_8859_1),
        stored.getOptions().getNoPassword(),
        List.copyOf(roles));
  }

  private static Role role(dev.keelson.api.authpb.Role stored) {
    var role = new Role(stored.getName().toStringUtf8(), List.of());
    for (var permission : stored.getKeyPermissionList()) {
      role = role.granting(AuthCodec.permissionOf(permission));
    }
    return role;
  }
}
