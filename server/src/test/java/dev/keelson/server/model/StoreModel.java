package dev.keelson.server.model;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.api.authpb.Permission;
import dev.keelson.api.command.AuthCommand;
import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.AlarmMember;
import dev.keelson.api.etcdserverpb.AlarmRequest;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.etcd.store.StoredChange;
import dev.keelson.server.model.StoreSettings.Auth;
import dev.keelson.server.model.StoreSettings.User;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * What a store must hold after each command of a {@link RandomHistory}. It follows etcd's rules and
 * shares no logic with the server.
 */
public final class StoreModel {
  private final List<StoredChange> changes = new ArrayList<>();
  private final List<Step> steps = new ArrayList<>();
  private final NavigableMap<String, KeyValue> keys = new TreeMap<>();
  private final Map<Long, Long> leases = new HashMap<>();
  private final Set<AlarmMember> alarms = new HashSet<>();
  private final Map<String, User> users = new HashMap<>();
  private final Map<String, Set<Permission>> roles = new HashMap<>();
  private boolean authEnabled;
  private long authRevision = 1;
  private long revision = 1;
  private long compacted;
  private int sub;

  /** The store after a command. Several steps can have one revision. */
  public record Step(long revision, long compacted, StoreSettings settings) {}

  public StoreModel() {
    endStep();
  }

  /** Step n is the store after n commands. */
  public List<Step> steps() {
    return List.copyOf(steps);
  }

  public Step last() {
    return steps.getLast();
  }

  /** Each state that the store had while it was at this revision, the oldest first. */
  public List<StoreSettings> settingsAt(long at) {
    return steps.stream().filter(step -> step.revision == at).map(Step::settings).toList();
  }

  /** Applies a command that the store accepts. */
  public void apply(Command command) {
    switch (command.getOperationCase()) {
      case PUT -> put(command.getPut());
      case DELETE_RANGE -> delete(command.getDeleteRange());
      case TXN -> {
        for (var operation : command.getTxn().getSuccessList()) {
          if (operation.hasRequestPut()) {
            put(operation.getRequestPut());
          } else {
            delete(operation.getRequestDeleteRange());
          }
        }
      }
      case COMPACTION -> compacted = command.getCompaction().getRevision();
      case LEASE_GRANT ->
          leases.put(command.getLeaseGrant().getLeaseId(), command.getLeaseGrant().getTtlSeconds());
      case LEASE_REVOCATION -> revoke(command.getLeaseRevocation().getLeaseId());
      case ALARM -> alarm(command.getAlarm());
      case AUTH -> auth(command.getAuth());
      default -> throw new IllegalArgumentException(command.toString());
    }
    endStep();
  }

  /** Adds the step of a restore, or of a recovery that raises the revision. */
  public void jump(long compactedRevision, long raise) {
    revision += raise;
    compacted = raise > 0 ? revision : compactedRevision;
    endStep();
  }

  /** Whether the store ever made this change. */
  public boolean has(StoredChange change) {
    return changes.contains(change);
  }

  private void endStep() {
    revision += sub > 0 ? 1 : 0;
    sub = 0;
    var auth = new Auth(authEnabled, authRevision, Map.copyOf(users), Map.copyOf(roles));
    var settings = new StoreSettings(Map.copyOf(leases), Set.copyOf(alarms), auth);
    steps.add(new Step(revision, compacted, settings));
  }

  private void put(PutRequest put) {
    var old = keys.get(put.getKey().toStringUtf8());
    var next =
        KeyValue.newBuilder()
            .setKey(put.getKey())
            .setValue(put.getValue())
            .setLease(put.getLease())
            .setModRevision(revision + 1)
            .setCreateRevision(old == null ? revision + 1 : old.getCreateRevision())
            .setVersion(old == null ? 1 : old.getVersion() + 1)
            .build();
    keys.put(put.getKey().toStringUtf8(), next);
    changes.add(new StoredChange(revision + 1, sub++, false, next));
  }

  private void delete(DeleteRangeRequest delete) {
    String key = delete.getKey().toStringUtf8();
    String end = delete.getRangeEnd().isEmpty() ? key + '\0' : delete.getRangeEnd().toStringUtf8();
    List.copyOf(keys.subMap(key, end).keySet()).forEach(this::delete);
  }

  private void delete(String key) {
    keys.remove(key);
    var name = KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    changes.add(new StoredChange(revision + 1, sub++, true, name));
  }

  private void revoke(long lease) {
    leases.remove(lease);
    for (KeyValue attached : List.copyOf(keys.values())) {
      if (attached.getLease() == lease) {
        delete(attached.getKey().toStringUtf8());
      }
    }
  }

  private void alarm(AlarmRequest request) {
    var alarm =
        AlarmMember.newBuilder()
            .setMemberID(request.getMemberID())
            .setAlarm(request.getAlarm())
            .build();
    if (request.getAction() == AlarmRequest.AlarmAction.ACTIVATE) {
      alarms.add(alarm);
    } else {
      alarms.remove(alarm);
    }
  }

  private void auth(AuthCommand command) {
    switch (command.getChangeCase()) {
      case ENABLE -> authEnabled = true;
      case DISABLE -> authEnabled = false;
      case USER_ADD -> {
        var add = command.getUserAdd();
        users.put(add.getName(), new User(add.getPassword(), Set.of()));
      }
      case USER_DELETE -> users.remove(command.getUserDelete().getName());
      case USER_CHANGE_PASSWORD -> {
        var change = command.getUserChangePassword();
        users.computeIfPresent(
            change.getName(), (_, user) -> new User(change.getPassword(), user.roles()));
      }
      case USER_GRANT_ROLE -> {
        var grant = command.getUserGrantRole();
        changeRoles(grant.getUser(), held -> held.add(grant.getRole()));
      }
      case ROLE_ADD -> roles.put(command.getRoleAdd().getName(), Set.of());
      case ROLE_DELETE -> {
        String role = command.getRoleDelete().getRole();
        roles.remove(role);
        List.copyOf(users.keySet()).forEach(user -> changeRoles(user, held -> held.remove(role)));
      }
      case ROLE_GRANT_PERMISSION -> {
        var grant = command.getRoleGrantPermission();
        var held = new HashSet<>(requireNonNull(roles.get(grant.getName())));
        held.removeIf(old -> old.getKey().equals(grant.getPerm().getKey()));
        held.add(grant.getPerm());
        roles.put(grant.getName(), Set.copyOf(held));
      }
      default -> throw new IllegalArgumentException(command.toString());
    }
    authRevision += command.hasEnable() ? 0 : 1;
  }

  private void changeRoles(String name, Consumer<Set<String>> change) {
    var user = requireNonNull(users.get(name));
    var held = new HashSet<>(user.roles());
    change.accept(held);
    users.put(name, new User(user.password(), Set.copyOf(held)));
  }

  /** Asserts that a copy is the store after the last command. */
  public void assertIsNewest(StoreImage image) {
    assertThat(image.revision()).as("revision").isEqualTo(revision);
    assertKeys(image);
    assertThat(image.settings()).isEqualTo(last().settings);
  }

  /**
   * Asserts that a copy has the keys of its revision and their history. It may be less compacted
   * than the store was, and may still hold compacted versions.
   */
  public void assertKeys(StoreImage image) {
    long at = image.revision();
    long mostCompacted =
        steps.stream().filter(s -> s.revision == at).mapToLong(Step::compacted).max().orElse(-1);
    assertThat(image.compacted()).as("compaction at revision %d", at).isBetween(0L, mostCompacted);
    var expected = changes.stream().filter(change -> change.main() <= at).toList();
    assertThat(after(image.compacted(), image.changes()))
        .as("history up to revision %d", at)
        .isEqualTo(after(image.compacted(), expected));
    assertThat(keysAt(image.compacted(), image.changes()))
        .as("keys at the compacted revision %d", image.compacted())
        .isEqualTo(keysAt(image.compacted(), expected));
  }

  private static List<StoredChange> after(long compacted, List<StoredChange> history) {
    return history.stream().filter(change -> change.main() > compacted).toList();
  }

  /** The keys that exist at a revision of a history. */
  static Map<ByteString, KeyValue> keysAt(long at, List<StoredChange> history) {
    var found = new HashMap<ByteString, KeyValue>();
    for (StoredChange change : history) {
      if (change.main() <= at) {
        var keyValue = change.keyValue();
        found.compute(keyValue.getKey(), (_, _) -> change.delete() ? null : keyValue);
      }
    }
    return found;
  }
}
