package dev.keelson.server.model;

import com.google.protobuf.ByteString;
import dev.keelson.api.authpb.Permission;
import dev.keelson.api.command.AuthCommand;
import dev.keelson.api.command.Command;
import dev.keelson.api.etcdserverpb.AlarmMember;
import dev.keelson.api.etcdserverpb.AlarmRequest.AlarmAction;
import dev.keelson.api.etcdserverpb.AlarmType;
import dev.keelson.api.etcdserverpb.AuthDisableRequest;
import dev.keelson.api.etcdserverpb.AuthEnableRequest;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.server.model.StoreSettings.Auth;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/** Seeded random commands that a store accepts. Each is applied to the model when it is drawn. */
public final class RandomHistory {
  /** The name and the password of the administrator. */
  public static final String ROOT = "root";

  static final List<String> PASSWORDS = List.of(ROOT, "one", "two");

  private static final int KEYS = 10;
  private static final int LEASES = 5;

  /** No lease expires during a test. */
  private static final int LEAST_TTL_SECONDS = 3_600;

  private final StoreModel model = new StoreModel();
  private final Random random;

  public RandomHistory(long seed) {
    this.random = new Random(new SplittableRandom(seed).nextLong());
  }

  public StoreModel model() {
    return model;
  }

  private StoreSettings settings() {
    return model.last().settings();
  }

  private Command applied(Command.Builder command) {
    var built = command.build();
    model.apply(built);
    return built;
  }

  /** A command of any kind. */
  public Command next() {
    int kind = random.nextInt(100);
    var last = model.last();
    if (kind < 20) {
      return applied(Command.newBuilder().setAuth(auth(settings().auth())));
    }
    if (kind < (settings().alarms().isEmpty() ? 24 : 50)) {
      return toggleAlarm();
    }
    if (kind >= 95 && last.revision() > last.compacted()) {
      var command = Command.newBuilder();
      long oldest = random.nextBoolean() ? last.revision() : last.compacted() + 1;
      command.getCompactionBuilder().setRevision(random.nextLong(oldest, last.revision() + 1));
      return applied(command);
    }
    return nextOfKeysAndLeases();
  }

  /** Raises the alarm {@code NOSPACE}, or disarms it if it is raised. */
  public Command toggleAlarm() {
    var raised = settings().alarms().stream().findFirst();
    var command = Command.newBuilder();
    command
        .getAlarmBuilder()
        .setAction(raised.isPresent() ? AlarmAction.DEACTIVATE : AlarmAction.ACTIVATE)
        .setAlarm(AlarmType.NOSPACE)
        .setMemberID(raised.map(AlarmMember::getMemberID).orElse(random.nextLong(1, 4)));
    return applied(command);
  }

  /** A put, delete, transaction, grant or revocation. */
  public Command nextOfKeysAndLeases() {
    var command = Command.newBuilder();
    boolean hasSpace = settings().alarms().isEmpty();
    long lease = 1L + random.nextInt(LEASES);
    int kind = random.nextInt(100);
    if (kind < 25 && settings().leases().containsKey(lease)) {
      command.getLeaseRevocationBuilder().setLeaseId(lease);
    } else if (!hasSpace || kind >= 88) {
      int first = random.nextInt(KEYS);
      command.setDeleteRange(delete(first).setRangeEnd(key(first + random.nextInt(1, 4))));
    } else if (kind < 25) {
      long ttl = (long) LEAST_TTL_SECONDS * random.nextInt(1, 4);
      command.getLeaseGrantBuilder().setLeaseId(lease).setTtlSeconds(ttl);
    } else if (kind < 70) {
      command.setPut(put(random.nextInt(KEYS), random.nextInt(40)));
    } else {
      int first = random.nextInt(KEYS);
      for (int key = first + random.nextInt(1, 4); key >= first; key--) {
        var operation = command.getTxnBuilder().addSuccessBuilder();
        if (random.nextInt(3) == 0) {
          operation.setRequestDeleteRange(delete(key));
        } else {
          operation.setRequestPut(put(key, random.nextInt(40)));
        }
      }
    }
    return applied(command);
  }

  /** A transaction that writes this many values of this size. Needs a store without alarms. */
  public Command large(int values, int valueBytes) {
    var command = Command.newBuilder();
    for (int key = 0; key < values; key++) {
      command.getTxnBuilder().addSuccessBuilder().setRequestPut(put(key, valueBytes));
    }
    return applied(command);
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("key/" + (char) ('a' + number));
  }

  private PutRequest.Builder put(int key, int valueBytes) {
    var value = new byte[valueBytes];
    random.nextBytes(value);
    long lease = 1L + random.nextInt(LEASES);
    return PutRequest.newBuilder()
        .setKey(key(key))
        .setValue(ByteString.copyFrom(value))
        .setLease(settings().leases().containsKey(lease) ? lease : 0);
  }

  private static DeleteRangeRequest.Builder delete(int key) {
    return DeleteRangeRequest.newBuilder().setKey(key(key));
  }

  private AuthCommand.Builder auth(Auth auth) {
    var command = AuthCommand.newBuilder();
    var root = auth.users().get(ROOT);
    if (root == null) {
      command.getUserAddBuilder().setName(ROOT).setPassword(ROOT).setHashedPassword(base64(ROOT));
    } else if (root.roles().isEmpty()) {
      command.getUserGrantRoleBuilder().setUser(ROOT).setRole(ROOT);
    } else if (random.nextInt(5) > 0) {
      return random.nextBoolean() ? ofUser(auth) : ofRole(auth);
    } else if (auth.enabled()) {
      command.setDisable(AuthDisableRequest.getDefaultInstance());
    } else {
      command.setEnable(AuthEnableRequest.getDefaultInstance());
    }
    return command;
  }

  private AuthCommand.Builder ofUser(Auth auth) {
    var command = AuthCommand.newBuilder();
    String name = "user" + random.nextInt(2);
    String role = "role" + random.nextInt(2);
    String password = PASSWORDS.get(random.nextInt(PASSWORDS.size()));
    var user = auth.users().get(name);
    if (user == null) {
      var add = command.getUserAddBuilder();
      add.setName(name).setPassword(password).setHashedPassword(base64(password));
    } else if (auth.roles().containsKey(role) && !user.roles().contains(role)) {
      command.getUserGrantRoleBuilder().setUser(name).setRole(role);
    } else if (random.nextBoolean()) {
      var change = command.getUserChangePasswordBuilder();
      change.setName(name).setPassword(password).setHashedPassword(base64(password));
    } else {
      command.getUserDeleteBuilder().setName(name);
    }
    return command;
  }

  private AuthCommand.Builder ofRole(Auth auth) {
    var command = AuthCommand.newBuilder();
    String name = "role" + random.nextInt(2);
    if (!auth.roles().containsKey(name)) {
      command.getRoleAddBuilder().setName(name);
    } else if (random.nextInt(3) == 0) {
      command.getRoleDeleteBuilder().setRole(name);
    } else {
      var type = random.nextBoolean() ? Permission.Type.READ : Permission.Type.READWRITE;
      var permission = Permission.newBuilder().setPermType(type).setKey(key(random.nextInt(3)));
      command.getRoleGrantPermissionBuilder().setName(name).setPerm(permission);
    }
    return command;
  }

  /** A command in the log has the hash in Base64. The password itself stands in for it. */
  private static String base64(String password) {
    return Base64.getEncoder().encodeToString(password.getBytes(StandardCharsets.UTF_8));
  }
}
