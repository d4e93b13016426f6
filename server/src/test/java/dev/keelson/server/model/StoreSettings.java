package dev.keelson.server.model;

import dev.keelson.api.authpb.Permission;
import dev.keelson.api.etcdserverpb.AlarmMember;
import java.util.Map;
import java.util.Set;

/**
 * Everything that a store holds other than keys, in a form that can be compared.
 *
 * @param leases the granted time to live by id
 */
public record StoreSettings(Map<Long, Long> leases, Set<AlarmMember> alarms, Auth auth) {
  /** Users and roles by name. */
  public record Auth(
      boolean enabled,
      long revision,
      Map<String, User> users,
      Map<String, Set<Permission>> roles) {}

  /** The password is in plain text. */
  public record User(String password, Set<String> roles) {}
}
