package dev.keelson.cli.migrate;

import dev.keelson.api.authpb.Permission;
import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.AuthRoleGetRequest;
import dev.keelson.api.etcdserverpb.AuthRoleListRequest;
import dev.keelson.api.etcdserverpb.AuthStatusRequest;
import dev.keelson.api.etcdserverpb.AuthUserGetRequest;
import dev.keelson.api.etcdserverpb.AuthUserListRequest;
import dev.keelson.api.etcdserverpb.AuthenticateRequest;
import dev.keelson.api.net.ClientSelectors;
import dev.keelson.api.quota.QuotaGrpc;
import dev.keelson.api.quota.QuotaListRequest;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.api.quota.QuotaStatus;
import dev.keelson.api.status.EtcdError;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * The users, roles and quotas of a cluster. Watches do not report their changes, and the API
 * returns no passwords.
 *
 * @param enabled whether authentication is on
 * @param changes the count of all changes, including passwords; unknown before etcd 3.5
 * @param users with their roles
 * @param quotas those in force, by name; empty if the cluster does not support quotas
 */
record Access(
    boolean enabled,
    OptionalLong changes,
    Map<String, Set<String>> users,
    Map<String, Set<Permission>> roles,
    Optional<Map<String, QuotaRule>> quotas) {
  static Access of(Cluster cluster) throws InterruptedException {
    var users = new TreeMap<String, Set<String>>();
    var allUsers = AuthUserListRequest.getDefaultInstance();
    for (String name :
        Calls.await(cluster.read(AuthGrpc.getUserListMethod(), allUsers)).getUsersList()) {
      var request = AuthUserGetRequest.newBuilder().setName(name).build();
      var user = Calls.await(cluster.read(AuthGrpc.getUserGetMethod(), request));
      users.put(name, Set.copyOf(user.getRolesList()));
    }
    var roles = new TreeMap<String, Set<Permission>>();
    var allRoles = AuthRoleListRequest.getDefaultInstance();
    for (String name :
        Calls.await(cluster.read(AuthGrpc.getRoleListMethod(), allRoles)).getRolesList()) {
      var request = AuthRoleGetRequest.newBuilder().setRole(name).build();
      var role = Calls.await(cluster.read(AuthGrpc.getRoleGetMethod(), request));
      roles.put(name, Set.copyOf(role.getPermList()));
    }
    var quotas = quotasOf(cluster);
    var request = AuthStatusRequest.getDefaultInstance();
    try {
      var status = Calls.await(cluster.read(AuthGrpc.getAuthStatusMethod(), request));
      return new Access(
          status.getEnabled(), OptionalLong.of(status.getAuthRevision()), users, roles, quotas);
    } catch (CallFailedException e) {
      if (e.isPassing()) {
        throw e;
      }
      return new Access(asksForLogin(cluster), OptionalLong.empty(), users, roles, quotas);
    }
  }

  private static Optional<Map<String, QuotaRule>> quotasOf(Cluster cluster)
      throws InterruptedException {
    try {
      var list =
          Calls.await(
              cluster.read(
                  QuotaGrpc.getListMethod(),
                  QuotaListRequest.newBuilder().setMaxPrefixes(1).build()));
      var rules = new TreeMap<String, QuotaRule>();
      list.getQuotasList()
          .forEach(quota -> rules.put(quota.getRule().getPattern(), quota.getRule()));
      // The same command gives each cluster other times.
      list.getClientQuotasList().stream()
          .filter(quota -> !quota.getExpired())
          .map(QuotaStatus::getRule)
          .forEach(
              rule ->
                  rules.put(
                      "of client " + ClientSelectors.text(rule.getClient()),
                      rule.toBuilder()
                          .clearSetMillis()
                          .setExpiresMillis(Long.signum(rule.getExpiresMillis()))
                          .build()));
      return Optional.of(rules);
    } catch (CallFailedException e) {
      if (e.isUnsupported()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** etcd 3.4 has no call for the status, but its error for a login without a name shows it. */
  private static boolean asksForLogin(Cluster cluster) throws InterruptedException {
    var nobody = AuthenticateRequest.getDefaultInstance();
    try {
      var _ = Calls.await(cluster.read(AuthGrpc.getAuthenticateMethod(), nobody));
      return true;
    } catch (CallFailedException e) {
      if (e.isPassing()) {
        throw e;
      }
      return !e.reason().contains(EtcdError.AUTH_NOT_ENABLED.message());
    }
  }

  /** Names what differs, except for {@link Passwords}; empty if nothing does. */
  String difference(Access other) {
    var names = new HashSet<String>();
    differing(users, other.users).forEach(name -> names.add("user " + name));
    differing(roles, other.roles).forEach(name -> names.add("role " + name));
    if (quotas.isPresent() && other.quotas.isPresent()) {
      differing(quotas.get(), other.quotas.get()).forEach(name -> names.add("quota " + name));
    }
    if (!names.isEmpty()) {
      return String.join(", ", names.stream().sorted().toList());
    }

    return enabled != other.enabled
        ? "authentication is "
            + state()
            + " in the old cluster, and "
            + other.state()
            + " in the new cluster"
        : "";
  }

  /** 0 if either cluster does not count its changes. */
  long changesAheadOf(Access other) {
    return changes.isPresent() && other.changes.isPresent()
        ? changes.getAsLong() - other.changes.getAsLong()
        : 0;
  }

  static String advice(String difference) {
    return "users, roles or quotas have changed since the snapshot ("
        + difference
        + "): make the same changes in the new cluster before you cut over";
  }

  private String state() {
    return enabled ? "on" : "off";
  }

  private static <T> Set<String> differing(Map<String, T> one, Map<String, T> other) {
    var names = new HashSet<>(one.keySet());
    names.addAll(other.keySet());
    names.removeIf(
        name ->
            one.containsKey(name)
                && other.containsKey(name)
                && one.get(name).equals(other.get(name)));
    return names;
  }
}
