package dev.keelson.etcd.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import dev.keelson.api.authpb.Role;
import dev.keelson.api.authpb.User;
import dev.keelson.api.etcdserverpb.AlarmMember;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.etcd.bolt.BoltException;
import dev.keelson.etcd.bolt.BoltFile;
import dev.keelson.etcd.bolt.OpenFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the state of an etcd member from its database: a snapshot file, or {@code member/snap/db}
 * of a data directory. Not thread-safe.
 */
public final class EtcdStore implements Closeable {
  private final Path path;
  private final BoltFile file;

  /** The small items of bucket {@code meta}, and those of {@code auth}. */
  private final Map<String, byte[]> settings = new LinkedHashMap<>();

  private EtcdStore(Path path, BoltFile file) {
    this.path = path;
    this.file = file;
  }

  /** Refuses a file that is no database of etcd with a {@link BoltException}. */
  public static EtcdStore open(Path path) throws IOException {
    return open(path, BoltFile.open(path));
  }

  /** The same for a file that the caller closes. */
  public static EtcdStore open(OpenFile file) throws IOException {
    return open(file.name(), BoltFile.open(file));
  }

  private static EtcdStore open(Path path, BoltFile file) throws IOException {
    try {
      for (String bucket : List.of(EtcdBuckets.KEY, EtcdBuckets.META)) {
        if (!file.has(bucket)) {
          throw new BoltException(
              path, "directory", "no bucket \"" + bucket + "\": not an etcd database");
        }
      }
      var store = new EtcdStore(path, file);
      for (String bucket : List.of(EtcdBuckets.META, EtcdBuckets.AUTH)) {
        file.forEach(bucket, (key, value) -> store.settings.put(text(key), value));
      }
      return store;
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  /**
   * The store's current revision. The last change alone does not tell it: a compaction may have
   * removed the deletion that was the last one.
   */
  public long revision() throws IOException {
    Optional<byte[]> last = file.lastKey(EtcdBuckets.KEY);
    long main = last.isPresent() ? changeKey(last.get()).main() : 1;
    return Math.max(Math.max(main, 1), compactedRevision());
  }

  /** The revision of the last compaction, finished or not; 0 if there was none. */
  public long compactedRevision() throws IOException {
    return Math.max(mark(EtcdBuckets.SCHEDULED_COMPACTION), mark(EtcdBuckets.FINISHED_COMPACTION));
  }

  private long mark(String name) throws IOException {
    byte[] mark = settings.get(name);
    return mark == null ? 0 : changeKey(mark).main();
  }

  private ChangeKey changeKey(byte[] encoded) throws BoltException {
    return ChangeKey.decode(encoded)
        .orElseThrow(
            () ->
                broken(EtcdBuckets.KEY, "invalid revision: " + HexFormat.of().formatHex(encoded)));
  }

  /**
   * Tells all changes. The first one of a key may be a put of a later version, or a delete, where a
   * compaction has removed those before. Rows without a key, with which a restore raises the
   * revision, are left out.
   */
  public void changes(ChangeConsumer consumer) throws IOException {
    file.forEach(
        EtcdBuckets.KEY,
        (encoded, value) -> {
          ChangeKey key = changeKey(encoded);
          KeyValue keyValue = parse(KeyValue.parser(), value, EtcdBuckets.KEY);
          if (!keyValue.getKey().isEmpty()) {
            // A consumer that keeps only the key must not retain the array with the value.
            var name = ByteString.copyFrom(keyValue.getKey().asReadOnlyByteBuffer());
            var change = keyValue.toBuilder().setKey(name).build();
            consumer.change(new StoredChange(key.main(), key.sub(), key.delete(), change));
          }
        });
  }

  /**
   * The hash by which members compare their keys.
   *
   * @param revision 0 for the newest
   */
  public HistoryHash hashAt(long revision) throws IOException {
    return HistoryHash.of(
        consumer ->
            file.forEach(
                EtcdBuckets.KEY,
                (encoded, value) -> consumer.row(changeKey(encoded), encoded, value)),
        revision == 0 ? revision() : revision,
        compactedRevision());
  }

  public List<EtcdLease> leases() throws IOException {
    var leases = new ArrayList<EtcdLease>();
    file.forEach(
        EtcdBuckets.LEASE,
        (id, value) -> {
          try {
            leases.add(EtcdLease.decode(value));
          } catch (InvalidProtocolBufferException e) {
            throw broken(EtcdBuckets.LEASE, String.valueOf(e.getMessage()));
          }
        });
    return leases;
  }

  public List<User> users() throws IOException {
    return messages(EtcdBuckets.AUTH_USERS, User.parser());
  }

  public List<Role> roles() throws IOException {
    return messages(EtcdBuckets.AUTH_ROLES, Role.parser());
  }

  public List<AlarmMember> alarms() throws IOException {
    var alarms = new ArrayList<AlarmMember>();
    file.forEach(
        EtcdBuckets.ALARM,
        (alarm, unused) -> alarms.add(parse(AlarmMember.parser(), alarm, EtcdBuckets.ALARM)));
    return alarms;
  }

  private <M extends MessageLite> List<M> messages(String bucket, Parser<M> parser)
      throws IOException {
    var messages = new ArrayList<M>();
    file.forEach(bucket, (unused, value) -> messages.add(parse(parser, value, bucket)));
    return messages;
  }

  private <M extends MessageLite> M parse(Parser<M> parser, byte[] encoded, String bucket)
      throws BoltException {
    try {
      // The array belongs to this item, so the message can share it.
      var input = UnsafeByteOperations.unsafeWrap(encoded).newCodedInput();
      input.enableAliasing(true);
      M message = parser.parseFrom(input);
      input.checkLastTagWas(0);
      return message;
    } catch (InvalidProtocolBufferException e) {
      throw broken(bucket, String.valueOf(e.getMessage()));
    }
  }

  public boolean authEnabled() {
    byte[] enabled = settings.getOrDefault(EtcdBuckets.AUTH_ENABLED, new byte[0]);
    return enabled.length == 1 && enabled[0] == 1;
  }

  /** Counts changes of users and roles. */
  public long authRevision() throws IOException {
    return number(EtcdBuckets.AUTH, EtcdBuckets.AUTH_REVISION);
  }

  /** All but the keys. */
  public StoreState state() throws IOException {
    return new StoreState(
        compactedRevision(),
        leases(),
        authEnabled(),
        authRevision(),
        users(),
        roles(),
        alarms(),
        messages(EtcdBuckets.QUOTAS, QuotaRule.parser()));
  }

  /** The index of the last entry of etcd's log that the database holds; 0 if it tells none. */
  public long consistentIndex() throws IOException {
    return number(EtcdBuckets.META, "consistent_index");
  }

  /** What a Keelson member records about its backup; empty in other files. */
  public byte[] backupHead() {
    return settings.getOrDefault(EtcdBuckets.BACKUP_HEAD, new byte[0]).clone();
  }

  /** The version of etcd whose format it is; empty before 3.6. */
  public String storageVersion() {
    return text(settings.getOrDefault(EtcdBuckets.STORAGE_VERSION, new byte[0]));
  }

  /**
   * The members of the cluster as etcd's JSON, by their ids in hexadecimal digits. Before 3.6 etcd
   * never reads them back, and they may include the members of a cluster that it was restored from.
   */
  public Map<String, String> members() throws IOException {
    var members = new LinkedHashMap<String, String>();
    file.forEach("members", (id, value) -> members.put(text(id), text(value)));
    return members;
  }

  /** The ids of removed members in hexadecimal digits, as reliable as {@link #members}. */
  public List<String> removedMembers() throws IOException {
    var ids = new ArrayList<String>();
    file.forEach("members_removed", (id, unused) -> ids.add(text(id)));
    return ids;
  }

  private long number(String bucket, String name) throws IOException {
    byte[] number = settings.getOrDefault(name, new byte[Long.BYTES]);
    if (number.length != Long.BYTES) {
      throw broken(bucket, name + " is not a number");
    }
    return ByteBuffer.wrap(number).getLong();
  }

  private BoltException broken(String bucket, String reason) {
    return new BoltException(path, "bucket \"" + bucket + "\"", reason);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
