package dev.keelson.server.api.inspect;

import dev.keelson.api.status.EtcdError;
import dev.keelson.raft.Bytes;
import dev.keelson.server.state.auth.KeyPermissions;
import dev.keelson.storage.mvcc.KeyInterval;
import java.util.List;

/** The keys that a caller may read. etcd grants a range whole or not at all; this cuts it. */
public final class ReadableKeys {
  private final KeyPermissions permissions;

  public ReadableKeys(KeyPermissions permissions) {
    this.permissions = permissions;
  }

  /** The readable parts of an interval: ascending, and none of them empty. */
  public List<KeyInterval> within(KeyInterval wanted) {
    return permissions.readable().stream()
        .flatMap(granted -> granted.intersection(wanted).stream())
        .toList();
  }

  /**
   * The readable parts of a prefix.
   *
   * @throws InspectException if there is none, because an empty result would mislead
   */
  public List<KeyInterval> requireSome(Bytes prefix) {
    var parts = within(KeyInterval.ofPrefix(prefix));
    if (parts.isEmpty()) {
      throw new InspectException(EtcdError.PERMISSION_DENIED);
    }
    return parts;
  }

  /** Whether every key with the prefix is readable, so that totals of it may be shown. */
  public boolean coversPrefix(Bytes prefix) {
    var wanted = KeyInterval.ofPrefix(prefix);
    return within(wanted).equals(List.of(wanted));
  }

  public boolean contains(Bytes key) {
    return permissions.mayRead(key, Bytes.EMPTY).isEmpty();
  }
}
