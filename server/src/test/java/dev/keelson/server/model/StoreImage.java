package dev.keelson.server.model;

import static java.util.stream.Collectors.toMap;

import at.favre.lib.crypto.bcrypt.BCrypt;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.etcd.store.EtcdLease;
import dev.keelson.etcd.store.EtcdStore;
import dev.keelson.etcd.store.SnapshotDigest;
import dev.keelson.etcd.store.StoreState;
import dev.keelson.etcd.store.StoredChange;
import dev.keelson.server.backup.SavedStore;
import dev.keelson.server.model.StoreSettings.Auth;
import dev.keelson.server.model.StoreSettings.User;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The whole content of a copy of the store, for comparison with a {@link StoreModel}. */
public record StoreImage(
    long revision, long compacted, List<StoredChange> changes, StoreSettings settings) {
  /** Reads a snapshot file. */
  public static StoreImage of(Path snapshot) throws IOException {
    SnapshotDigest.check(snapshot);
    try (var store = EtcdStore.open(snapshot)) {
      var changes = new ArrayList<StoredChange>();
      store.changes(changes::add);
      return of(store.revision(), changes, store.state());
    }
  }

  /** Reads what a restore from backups would write. */
  public static StoreImage of(SavedStore saved) throws IOException {
    var changes = new ArrayList<StoredChange>();
    saved.changes(changes::add);
    return of(saved.revision(), changes, saved.state(leasesWithKeys(changes)::contains));
  }

  private static StoreImage of(long revision, List<StoredChange> changes, StoreState state) {
    var users =
        state.users().stream()
            .collect(
                toMap(
                    user -> user.getName().toStringUtf8(),
                    user ->
                        new User(
                            password(user.getPassword().toStringUtf8()),
                            Set.copyOf(user.getRolesList()))));
    var roles =
        state.roles().stream()
            .collect(
                toMap(
                    role -> role.getName().toStringUtf8(),
                    role -> Set.copyOf(role.getKeyPermissionList())));
    var settings =
        new StoreSettings(
            state.leases().stream().collect(toMap(EtcdLease::id, EtcdLease::ttl)),
            Set.copyOf(state.alarms()),
            new Auth(state.authEnabled(), state.authRevision(), users, roles));
    return new StoreImage(revision, state.compactedRevision(), changes, settings);
  }

  /** A server stores a salted hash. A command that is applied directly stores the text. */
  private static String password(String stored) {
    return stored.startsWith("$2")
        ? RandomHistory.PASSWORDS.stream()
            .filter(text -> BCrypt.verifyer().verify(text.toCharArray(), stored).verified)
            .findFirst()
            .orElse(stored)
        : stored;
  }

  /** The current version of each key. */
  public Set<KeyValue> keys() {
    return Set.copyOf(StoreModel.keysAt(Long.MAX_VALUE, changes).values());
  }

  /** The leases that the existing keys name. */
  public Set<Long> leasesWithKeys() {
    return leasesWithKeys(changes);
  }

  private static Set<Long> leasesWithKeys(List<StoredChange> changes) {
    return StoreModel.keysAt(Long.MAX_VALUE, changes).values().stream()
        .map(KeyValue::getLease)
        .filter(lease -> lease != 0)
        .collect(Collectors.toSet());
  }
}
