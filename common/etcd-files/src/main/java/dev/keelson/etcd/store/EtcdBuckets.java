package dev.keelson.etcd.store;

import com.google.protobuf.ByteString;
import dev.keelson.api.authpb.Permission;
import dev.keelson.api.authpb.Role;
import dev.keelson.api.authpb.User;
import dev.keelson.api.etcdserverpb.AlarmMember;
import dev.keelson.api.net.ClientSelectors;
import dev.keelson.etcd.bolt.BucketContent;
import dev.keelson.etcd.bolt.ItemConsumer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The buckets of a snapshot from which etcd's tools restore a cluster. What belongs to one cluster,
 * its members and positions in its log, is left out: a restore makes it anew.
 */
public final class EtcdBuckets {
  /** The bucket of the changes: under a {@link ChangeKey} the KeyValue, of a delete its key. */
  public static final String KEY = "key";

  static final String ALARM = "alarm";
  static final String AUTH = "auth";
  static final String AUTH_ROLES = "authRoles";
  static final String AUTH_USERS = "authUsers";
  static final String LEASE = "lease";
  static final String META = "meta";

  /** A Keelson extension, written only if there are quotas. etcd ignores unknown buckets. */
  static final String QUOTAS = "prefixQuotas";

  static final String AUTH_ENABLED = "authEnabled";
  static final String AUTH_REVISION = "authRevision";
  static final String SCHEDULED_COMPACTION = "scheduledCompactRev";
  static final String FINISHED_COMPACTION = "finishedCompactRev";
  static final String STORAGE_VERSION = "storageVersion";

  /** A Keelson extension in {@link #META}. etcd ignores unknown keys. */
  static final String BACKUP_HEAD = "keelsonBackup";

  private static final Comparator<String> BY_BYTES =
      Comparator.comparing(
          ByteString::copyFromUtf8, ByteString.unsignedLexicographicalComparator());

  private EtcdBuckets() {}

  /** All buckets of a store, whose changes are given as bucket {@link #KEY} in etcd's encoding. */
  public static List<BucketContent> of(BucketContent changes, StoreState state) {
    return of(changes, state, new byte[0]);
  }

  /** The same, with what {@link EtcdStore#backupHead} returns. */
  public static List<BucketContent> of(BucketContent changes, StoreState state, byte[] backupHead) {
    if (!changes.name().equals(KEY)) {
      throw new IllegalArgumentException("changes must be written to bucket " + KEY);
    }
    var buckets =
        new ArrayList<>(
            List.of(
                alarms(state),
                auth(state),
                roles(state),
                users(state),
                changes,
                leases(state),
                meta(state, backupHead)));
    if (!state.quotas().isEmpty()) {
      buckets.add(quotas(state));
    }
    return List.copyOf(buckets);
  }

  private static BucketContent quotas(StoreState state) {
    var bucket = new SmallBucket(QUOTAS);
    for (var rule : state.quotas()) {
      // No pattern has a control character.
      String name =
          rule.hasClient() ? "\t" + ClientSelectors.text(rule.getClient()) : rule.getPattern();
      bucket.put(name, rule.toByteArray());
    }
    return bucket;
  }

  private static BucketContent alarms(StoreState state) {
    var bucket = new SmallBucket(ALARM);
    for (AlarmMember alarm : state.alarms()) {
      bucket.put(alarm.toByteArray(), new byte[0]);
    }
    return bucket;
  }

  private static BucketContent auth(StoreState state) {
    var bucket = new SmallBucket(AUTH);
    bucket.put(AUTH_ENABLED, new byte[] {(byte) (state.authEnabled() ? 1 : 0)});
    bucket.put(AUTH_REVISION, number(state.authRevision()));
    return bucket;
  }

  /** etcd searches the permissions of a role, and the roles of a user, as sorted lists. */
  private static BucketContent roles(StoreState state) {
    var bucket = new SmallBucket(AUTH_ROLES);
    var byKey =
        Comparator.comparing(Permission::getKey, ByteString.unsignedLexicographicalComparator());
    for (Role role : state.roles()) {
      var permissions = role.getKeyPermissionList().stream().sorted(byKey).toList();
      Role sorted = role.toBuilder().clearKeyPermission().addAllKeyPermission(permissions).build();
      bucket.put(role.getName().toByteArray(), sorted.toByteArray());
    }
    return bucket;
  }

  private static BucketContent users(StoreState state) {
    var bucket = new SmallBucket(AUTH_USERS);
    for (User user : state.users()) {
      var roles = user.getRolesList().stream().sorted(BY_BYTES).toList();
      // etcd reads the options of each user, and stores them even if all are off.
      User sorted =
          user.toBuilder().clearRoles().addAllRoles(roles).setOptions(user.getOptions()).build();
      bucket.put(user.getName().toByteArray(), sorted.toByteArray());
    }
    return bucket;
  }

  private static BucketContent leases(StoreState state) {
    var bucket = new SmallBucket(LEASE);
    for (EtcdLease lease : state.leases()) {
      bucket.put(number(lease.id()), lease.encoded());
    }
    return bucket;
  }

  private static BucketContent meta(StoreState state, byte[] backupHead) {
    var bucket = new SmallBucket(META);
    if (backupHead.length > 0) {
      bucket.put(BACKUP_HEAD, backupHead);
    }
    if (state.compactedRevision() > 0) {
      byte[] revision = new ChangeKey(state.compactedRevision(), 0, false).encoded();
      bucket.put(SCHEDULED_COMPACTION, revision);
      bucket.put(FINISHED_COMPACTION, revision);
    }
    return bucket;
  }

  private static byte[] number(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  /** Items that are all in memory. */
  private static final class SmallBucket implements BucketContent {
    private final String name;
    private final Map<byte[], byte[]> items = new TreeMap<>(Arrays::compareUnsigned);

    SmallBucket(String name) {
      this.name = name;
    }

    void put(String key, byte[] value) {
      put(key.getBytes(StandardCharsets.UTF_8), value);
    }

    void put(byte[] key, byte[] value) {
      items.put(key, value);
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public void forEach(ItemConsumer consumer) throws IOException {
      for (Map.Entry<byte[], byte[]> item : items.entrySet()) {
        consumer.item(item.getKey(), item.getValue());
      }
    }
  }
}
