package dev.keelson.server.state.apply;

import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.raft.Bytes;
import dev.keelson.server.cluster.version.FeatureLevel;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks a command before its first write, since it cannot be undone (T10). One instance checks one
 * command.
 *
 * <p>Earlier releases hold all changes of a command in memory, and refuse a command above the
 * limits here. A command that is not marked for {@link FeatureLevel#LARGE_REQUESTS} must have the
 * same result on every release, so these limits never change.
 */
final class TxnPathChecks {

  static final int MAX_DELETED_KEYS = 100_000;

  /** Bytes of the deleted keys, without their values. */
  static final long MAX_DELETED_KEY_BYTES = 8L << 20;

  /** Bytes of values that {@code ignore_value} writes again without their being in the request. */
  static final long MAX_KEPT_BYTES = 16L << 20;

  private final KvReader state;
  private final LeaseDirectory leases;
  private final AttachmentLimit attachments;
  private final List<KeyRange> deleted = new ArrayList<>();
  private final boolean unlimited;
  private int deletedKeys;
  private long deletedKeyBytes;
  private long keptBytes;

  /**
   * @param unlimited whether the command is exempt from the limits of earlier releases
   */
  TxnPathChecks(KvReader state, LeaseDirectory leases, boolean unlimited) {
    this.unlimited = unlimited;
    this.state = state;
    this.leases = leases;
    this.attachments = new AttachmentLimit(leases);
  }

  /** The first error in order of execution; empty if the path can run. */
  Optional<EtcdError> firstError(TxnPath path) {
    int nested = 0;
    for (var operation : path.operations()) {
      Optional<EtcdError> error =
          switch (operation.getRequestCase()) {
            case REQUEST_RANGE -> ofRange(operation.getRequestRange());
            case REQUEST_PUT -> ofPut(operation.getRequestPut());
            case REQUEST_DELETE_RANGE -> ofDelete(operation.getRequestDeleteRange());
            case REQUEST_TXN -> firstError(path.nested().get(nested++));
            // T15: an operation without content is refused
            case REQUEST_NOT_SET -> Optional.of(EtcdError.KEY_NOT_FOUND);
          };
      if (error.isPresent()) {
        return error;
      }
    }
    return Optional.empty();
  }

  /** An unknown lease is reported before an absent key, alone and in a transaction (U5). */
  Optional<EtcdError> ofPut(PutRequest put) {
    Optional<EtcdError> ofLease = ofLease(put);
    return ofLease.isPresent() ? ofLease : ofIgnored(put);
  }

  private Optional<EtcdError> ofLease(PutRequest put) {
    if (put.getLease() == 0) {
      return Optional.empty();
    }
    if (!leases.exists(put.getLease())) {
      return Optional.of(EtcdError.LEASE_NOT_FOUND);
    }
    return unlimited || attachments.takes(WireBytes.of(put.getKey()), put.getLease())
        ? Optional.empty()
        : Optional.of(EtcdError.TOO_MANY_CHANGES);
  }

  private Optional<EtcdError> ofIgnored(PutRequest put) {
    if (put.getIgnoreValue() || put.getIgnoreLease()) {
      var key = WireBytes.of(put.getKey());
      var before = wasDeleted(key) ? Optional.<KeyValue>empty() : state.get(key);
      if (before.isEmpty()) {
        return Optional.of(EtcdError.KEY_NOT_FOUND);
      }
      keptBytes += put.getIgnoreValue() ? before.get().value().length() : 0;
    }
    return !unlimited && keptBytes > MAX_KEPT_BYTES
        ? Optional.of(EtcdError.TOO_MANY_CHANGES)
        : Optional.empty();
  }

  /** A range may name a revision of the past, but not the one being written (T20). */
  private Optional<EtcdError> ofRange(RangeRequest range) {
    long revision = range.getRevision();
    if (revision > state.revision()) {
      return Optional.of(EtcdError.FUTURE_REV);
    }
    if (revision != 0 && revision < state.compactRevision()) {
      return Optional.of(EtcdError.COMPACTED);
    }
    return Optional.empty();
  }

  Optional<EtcdError> ofDelete(DeleteRangeRequest delete) {
    var range = KeyRange.of(WireBytes.of(delete.getKey()), WireBytes.of(delete.getRangeEnd()));
    deleted.add(range);
    if (!unlimited && !(range instanceof KeyRange.Single)) {
      state.walk(range, false, this::hasRoomToDelete);
    }
    return hasRoom() ? Optional.empty() : Optional.of(EtcdError.TOO_MANY_CHANGES);
  }

  private boolean hasRoomToDelete(KeyValue kv) {
    deletedKeys++;
    deletedKeyBytes += kv.key().length();
    return hasRoom();
  }

  private boolean hasRoom() {
    return deletedKeys <= MAX_DELETED_KEYS && deletedKeyBytes <= MAX_DELETED_KEY_BYTES;
  }

  /**
   * Whether an earlier delete of the path removes the key: {@code ignore_value} and {@code
   * ignore_lease} would have nothing to keep (T23).
   */
  private boolean wasDeleted(Bytes key) {
    return deleted.stream().anyMatch(range -> range.contains(key));
  }
}
