package dev.keelson.server.state.auth;

import dev.keelson.raft.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A role.
 *
 * @param permissions by key; no two are for the same keys
 */
public record Role(String name, List<Permission> permissions) {
  public Role {
    permissions = List.copyOf(permissions);
  }

  /** Adds a permission, or replaces the one for the same keys. */
  Role granting(Permission permission) {
    var next = new ArrayList<>(permissions);
    next.removeIf(old -> old.hasKeysOf(permission.key(), permission.rangeEnd()));
    next.add(permission);
    next.sort(Permission.ORDER);
    return new Role(name, next);
  }

  /** Removes a permission; empty if none is for exactly these keys (AU19). */
  Optional<Role> revoking(Bytes key, Bytes rangeEnd) {
    var next = new ArrayList<>(permissions);
    return next.removeIf(old -> old.hasKeysOf(key, rangeEnd))
        ? Optional.of(new Role(name, next))
        : Optional.empty();
  }
}
