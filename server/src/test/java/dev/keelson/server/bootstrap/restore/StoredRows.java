package dev.keelson.server.bootstrap.restore;

import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.server.state.apply.AlarmRegister;
import dev.keelson.server.state.auth.AuthCodec;
import dev.keelson.server.state.auth.AuthState;
import dev.keelson.server.state.auth.Permission;
import dev.keelson.server.state.auth.Role;
import dev.keelson.server.state.auth.User;
import dev.keelson.storage.mvcc.Change;
import dev.keelson.storage.mvcc.KeyValue;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.StoredChanges;
import dev.keelson.storage.mvcc.StoredLease;
import dev.keelson.storage.mvcc.engine.EngineConfig;
import dev.keelson.storage.mvcc.engine.RocksEngine;
import dev.keelson.storage.snapshot.StateDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the store of a stopped member holds, in the lines of the samples' expected content. */
record StoredRows(long revision, long compactRevision, List<String> rows) {
  /** Above it the lines have a value's length and hash. */
  private static final int LONG_VALUE = 1_024;

  private static final Bytes AUTH = Bytes.wrap("auth".getBytes(StandardCharsets.UTF_8));

  /** Rows that belong to one cluster of etcd, and to no store. */
  private static final Set<String> OF_A_CLUSTER = Set.of("cluster", "member", "meta", "filler");

  /** A database without a row for it has this. */
  private static final String NO_AUTH = "{\"t\":\"auth\",\"enabled\":false,\"revision\":1}";

  static StoredRows of(Path dataDir) throws IOException {
    var state = StateDirectory.open(new PosixDisk(), dataDir.resolve("member/state"));
    try (var store =
        MvccStore.open(
            RocksEngine.open(state.live(), EngineConfig.small()), MvccConfig.defaults())) {
      while (store.compactor().step()) {}
      var _ = store.commitBatch(store.applied()); // readers see what was removed
      var auth = store.getMeta(AUTH).map(AuthCodec::decode).orElse(AuthState.INITIAL);
      var rows = new ArrayList<String>();
      AlarmRegister.load(store)
          .raised()
          .forEach(
              alarm ->
                  rows.add(
                      "{\"t\":\"alarm\",\"member\":\"%x\",\"alarm\":\"%s\"}"
                          .formatted(alarm.getMemberID(), alarm.getAlarm())));
      rows.add(
          "{\"t\":\"auth\",\"enabled\":%s,\"revision\":%d}"
              .formatted(auth.enabled(), auth.revision()));
      auth.roles().values().forEach(role -> rows.add(row(role)));
      auth.users().values().forEach(user -> rows.add(row(user)));
      StoredChanges.of(store).forEach(change -> rows.add(row(change)));
      store.forEachLease(lease -> rows.add(row(lease)));
      return new StoredRows(store.revision(), store.compactRevision(), rows);
    }
  }

  private static String row(Role role) {
    return "{\"t\":\"role\",\"name\":\"%s\",\"permissions\":[%s]}"
        .formatted(
            role.name(),
            role.permissions().stream().map(StoredRows::row).collect(Collectors.joining(",")));
  }

  private static String row(Permission permission) {
    return "{\"type\":\"%s\",\"key\":\"%s\",\"range_end\":\"%s\"}"
        .formatted(permission.kind(), base64(permission.key()), base64(permission.rangeEnd()));
  }

  private static String row(User user) {
    return "{\"t\":\"user\",\"name\":\"%s\",\"password\":\"%s\",\"roles\":[%s],\"no_password\":%s}"
        .formatted(
            user.name(),
            user.passwordHash(),
            user.roles().stream().map(role -> '"' + role + '"').collect(Collectors.joining(",")),
            user.noPassword());
  }

  private static String row(Change change) {
    var at =
        "\"rev\":[%d,%d],\"key\":\"%s\""
            .formatted(change.revision().main(), change.revision().sub(), base64(change.key()));
    return switch (change) {
      case Change.Delete _ -> "{\"t\":\"delete\"," + at + "}";
      case Change.Put(_, var kv) ->
          "{\"t\":\"put\",%s,\"create\":%d,\"version\":%d%s,%s}"
              .formatted(
                  at,
                  kv.createRevision(),
                  kv.version(),
                  kv.lease() == 0 ? "" : ",\"lease\":" + kv.lease(),
                  value(kv));
    };
  }

  private static String value(KeyValue kv) {
    if (kv.value().length() <= LONG_VALUE) {
      return "\"value\":\"" + base64(kv.value()) + "\"";
    }
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(kv.value().toArray());
      return "\"value_len\":%d,\"value_sha256\":\"%s\""
          .formatted(kv.value().length(), HexFormat.of().formatHex(hash));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e); // every JDK has it
    }
  }

  private static String row(StoredLease lease) {
    String remaining =
        lease.remainingSeconds() == 0 ? "" : ",\"remaining\":" + lease.remainingSeconds();
    return "{\"t\":\"lease\",\"id\":%d,\"ttl\":%d%s}"
        .formatted(lease.id(), lease.ttlSeconds(), remaining);
  }

  private static String base64(Bytes bytes) {
    return Base64.getEncoder().encodeToString(bytes.toArray());
  }

  /** The lines of a sample that a store has as well. */
  static List<String> expected(List<String> lines) {
    var kept = lines.stream().filter(line -> !OF_A_CLUSTER.contains(kind(line))).toList();
    return kept.stream().anyMatch(line -> kind(line).equals("auth"))
        ? kept
        : Stream.concat(Stream.of(NO_AUTH), kept.stream()).toList();
  }

  private static String kind(String line) {
    return line.split("\"", 5)[3];
  }
}
