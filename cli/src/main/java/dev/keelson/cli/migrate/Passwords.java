package dev.keelson.cli.migrate;

import dev.keelson.api.authpb.User;
import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.AuthUserChangePasswordRequest;
import dev.keelson.api.status.EtcdError;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Compares the password hashes of both clusters, and copies those that differ. Setting the same
 * password in both would not make them equal, because each hash has its own salt.
 */
record Passwords(Cluster source, Cluster target) {
  private static final int ATTEMPTS = 3;

  /**
   * The users of the old cluster whose password is not that in the new one. Both have the same
   * users.
   */
  List<User> differing() throws InterruptedException, MigrationException {
    return differing(usersOf(source));
  }

  private List<User> differing(List<User> wanted) throws InterruptedException, MigrationException {
    var present = usersOf(target).stream().collect(Collectors.toMap(User::getName, user -> user));
    var differing = new ArrayList<User>();
    for (User user : wanted) {
      var other = present.get(user.getName());
      if (other == null
          || other.getOptions().getNoPassword() != user.getOptions().getNoPassword()) {
        throw new MigrationException(
            Access.advice("--no-password of user " + names(List.of(user))));
      }
      if (!user.getOptions().getNoPassword() && !other.getPassword().equals(user.getPassword())) {
        differing.add(user);
      }
    }
    return differing;
  }

  /** Returns the users whose passwords were copied. */
  List<User> copy() throws InterruptedException, MigrationException {
    var wanted = usersOf(source);
    var differing = new ArrayList<>(differing(wanted));
    if (differing.isEmpty()) {
      return differing;
    }
    requireCopyable(differing);
    // This command probably logs in as root, and a new password ends that login.
    differing.sort(Comparator.comparing(user -> user.getName().toStringUtf8().equals("root")));
    try {
      // A JWT is valid until the count of changes passes its own, so the counts must end up equal.
      long extra = Access.of(source).changesAheadOf(Access.of(target)) - differing.size();
      for (long i = 0; i < extra; i++) {
        set(differing.getFirst());
      }
      for (User user : differing) {
        set(user);
      }
      var rest = differing(wanted);
      if (!rest.isEmpty()) {
        throw new MigrationException(
            "failed to copy the passwords of " + names(rest) + ": run the command again");
      }
      return differing;
    } catch (CallFailedException e) {
      if (!e.reason().contains(EtcdError.AUTH_FAILED.message())) {
        throw e;
      }
      throw new MigrationException(
          "the new cluster now has the old cluster's password for this user: run the command again"
              + " with that password for both clusters. If the new cluster is etcd, do so now,"
              + " because it accepts writes and its leases expire");
    }
  }

  private void set(User user) throws InterruptedException {
    var request =
        AuthUserChangePasswordRequest.newBuilder()
            .setNameBytes(user.getName())
            .setHashedPassword(
                Base64.getEncoder().encodeToString(user.getPassword().toByteArray()));
    var _ = Calls.await(target.change(AuthGrpc.getUserChangePasswordMethod(), request.build()));
  }

  /** etcd 3.4 ignores the hash in a request, and would set an empty password. */
  void requireCopyable(List<User> differing) throws InterruptedException, MigrationException {
    if (Access.of(target).changes().isEmpty()) {
      throw new MigrationException(
          ("the passwords of %s have changed since the snapshot, and cannot be copied to"
                  + " etcd 3.4. Restore the new members from a new snapshot")
              .formatted(names(differing)));
    }
  }

  static String names(List<User> users) {
    return users.stream()
        .map(user -> user.getName().toStringUtf8())
        .collect(Collectors.joining(", "));
  }

  /** Any member serves a snapshot, also one that lags. */
  private static List<User> usersOf(Cluster cluster)
      throws InterruptedException, MigrationException {
    for (int attempt = 1; ; attempt++) {
      try {
        var access = Access.of(cluster);
        if (access.users().isEmpty()) {
          return List.of();
        }
        var state = cluster.snapshotState();
        if (state.authRevision() >= access.changes().orElse(0)) {
          return state.users();
        }
        throw new CallFailedException(
            true, "a member lags, and its snapshot has outdated passwords: run the command again");
      } catch (CallFailedException e) {
        if (!e.isPassing() || attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }
}
