package dev.keelson.etcd.store;

import com.google.protobuf.ByteString;
import dev.keelson.api.authpb.Permission;
import dev.keelson.api.authpb.Role;
import dev.keelson.api.authpb.User;
import dev.keelson.api.etcdserverpb.AlarmMember;
import dev.keelson.api.mvccpb.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/** Prints what a store holds in the lines of the samples' expected content. */
final class Rows {
  /** Above it the lines have a value's length and hash. */
  private static final int LONG_VALUE = 1024;

  private Rows() {}

  static List<String> of(EtcdStore store) throws IOException {
    var rows = new ArrayList<String>();
    store.alarms().forEach(alarm -> rows.add(alarm(alarm)));
    if (store.authRevision() > 0) {
      rows.add(
          "{\"t\":\"auth\",\"enabled\":%s,\"revision\":%d}"
              .formatted(store.authEnabled(), store.authRevision()));
    }
    store.roles().forEach(role -> rows.add(role(role)));
    store.users().forEach(user -> rows.add(user(user)));
    store.changes(change -> rows.add(change(change)));
    store.leases().forEach(lease -> rows.add(lease(lease)));
    store
        .members()
        .forEach(
            (id, json) ->
                rows.add("{\"t\":\"member\",\"id\":\"%s\",\"json\":%s}".formatted(id, json)));
    return rows;
  }

  private static String alarm(AlarmMember alarm) {
    return "{\"t\":\"alarm\",\"member\":\"%x\",\"alarm\":\"%s\"}"
        .formatted(alarm.getMemberID(), alarm.getAlarm());
  }

  private static String role(Role role) {
    return "{\"t\":\"role\",\"name\":\"%s\",\"permissions\":[%s]}"
        .formatted(
            role.getName().toStringUtf8(),
            role.getKeyPermissionList().stream()
                .map(Rows::permission)
                .collect(Collectors.joining(",")));
  }

  private static String permission(Permission permission) {
    return "{\"type\":\"%s\",\"key\":%s,\"range_end\":%s}"
        .formatted(
            permission.getPermType(),
            base64(permission.getKey()),
            base64(permission.getRangeEnd()));
  }

  private static String user(User user) {
    return "{\"t\":\"user\",\"name\":\"%s\",\"password\":\"%s\",\"roles\":[%s],\"no_password\":%s}"
        .formatted(
            user.getName().toStringUtf8(),
            user.getPassword().toStringUtf8(),
            user.getRolesList().stream()
                .map(role -> '"' + role + '"')
                .collect(Collectors.joining(",")),
            user.getOptions().getNoPassword());
  }

  static String change(StoredChange change) {
    KeyValue kv = change.keyValue();
    String start =
        "\"rev\":[%d,%d],\"key\":%s".formatted(change.main(), change.sub(), base64(kv.getKey()));
    if (change.delete()) {
      return "{\"t\":\"delete\"," + start + "}";
    }
    String lease = kv.getLease() == 0 ? "" : ",\"lease\":" + kv.getLease();
    return "{\"t\":\"put\",%s,\"create\":%d,\"version\":%d%s,%s}"
        .formatted(start, kv.getCreateRevision(), kv.getVersion(), lease, value(kv.getValue()));
  }

  static String value(ByteString value) {
    if (value.size() <= LONG_VALUE) {
      return "\"value\":" + base64(value);
    }
    byte[] hash = SnapshotDigest.sha256().digest(value.toByteArray());
    return "\"value_len\":%d,\"value_sha256\":\"%s\""
        .formatted(value.size(), HexFormat.of().formatHex(hash));
  }

  private static String lease(EtcdLease lease) {
    String remaining = lease.remainingTtl() == 0 ? "" : ",\"remaining\":" + lease.remainingTtl();
    return "{\"t\":\"lease\",\"id\":%d,\"ttl\":%d%s}".formatted(lease.id(), lease.ttl(), remaining);
  }

  private static String base64(ByteString bytes) {
    return '"' + Base64.getEncoder().encodeToString(bytes.toByteArray()) + '"';
  }
}
