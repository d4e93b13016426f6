package dev.keelson.server.api.service;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.Compare;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.raft.Bytes;
import dev.keelson.server.state.apply.WireBytes;
import dev.keelson.server.state.apply.WireKeyValues;
import dev.keelson.server.state.auth.AuthSession;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.KeyValue;
import dev.keelson.storage.mvcc.RangeOutcome;
import dev.keelson.storage.mvcc.ReadView;
import java.util.List;
import java.util.Optional;

/**
 * The keys by which clients stand in line for a lock or an election: one each under a common name,
 * the oldest first (K1, K3, E1).
 */
final class QueueKeys {
  private static final ByteString SEPARATOR = ByteString.copyFromUtf8("/");

  private QueueKeys() {}

  /** What all keys of a line begin with. */
  static ByteString prefix(ByteString name) {
    return name.concat(SEPARATOR);
  }

  /** K1: a negative id has a sign before its digits. */
  static ByteString key(ByteString name, long lease) {
    String digits = lease < 0 ? "-" + Long.toHexString(-lease) : Long.toHexString(lease);
    return prefix(name).concat(ByteString.copyFromUtf8(digits));
  }

  /** Past all keys that begin with this prefix, which ends with a slash. */
  static ByteString end(ByteString prefix) {
    return prefix.substring(0, prefix.size() - 1).concat(ByteString.copyFromUtf8("0"));
  }

  /** Why the session may not read the keys of a queue. */
  static Optional<EtcdError> readRefusal(AuthSession session, ByteString prefix) {
    return session.keyPermissions().mayRead(WireBytes.of(prefix), WireBytes.of(end(prefix)));
  }

  /** The key that stands first in line. */
  static RangeRequest first(ByteString prefix) {
    return inOrder(prefix, RangeRequest.SortOrder.ASCEND).build();
  }

  /** The youngest key that stands before a revision in line. */
  static RangeRequest justBefore(ByteString prefix, long createRevision) {
    return inOrder(prefix, RangeRequest.SortOrder.DESCEND)
        .setMaxCreateRevision(createRevision - 1)
        .setKeysOnly(true)
        .build();
  }

  private static RangeRequest.Builder inOrder(ByteString prefix, RangeRequest.SortOrder order) {
    return RangeRequest.newBuilder()
        .setKey(prefix)
        .setRangeEnd(end(prefix))
        .setSortOrder(order)
        .setSortTarget(RangeRequest.SortTarget.CREATE)
        .setLimit(1);
  }

  /** Takes a place in line, or finds the one that this lease has already (K3, K5). */
  static TxnRequest stand(ByteString prefix, ByteString key, ByteString value, long lease) {
    var put = PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease);
    var own = RangeRequest.newBuilder().setKey(key);
    return TxnRequest.newBuilder()
        .addCompare(createdAt(key, 0))
        .addSuccess(RequestOp.newBuilder().setRequestPut(put))
        .addSuccess(range(first(prefix)))
        .addFailure(range(own.build()))
        .addFailure(range(first(prefix)))
        .build();
  }

  /** Reads the newest state of a view. */
  static List<KeyValue> read(ReadView view, RangeRequest range) {
    if (!(view.range(WireKeyValues.queryOf(range)) instanceof RangeOutcome.Found found)) {
      throw new IllegalStateException("failed to read the current revision");
    }
    return found.kvs();
  }

  /** 0 if the key does not exist. */
  static long createRevision(ReadView view, ByteString key) {
    var found = read(view, RangeRequest.newBuilder().setKey(key).setKeysOnly(true).build());
    return found.isEmpty() ? 0 : found.getFirst().createRevision();
  }

  /** Deletes the key, unless it has been created again since. */
  static TxnRequest leave(ByteString key, long createRevision) {
    return TxnRequest.newBuilder()
        .addCompare(createdAt(key, createRevision))
        .addSuccess(delete(key))
        .build();
  }

  /**
   * K6: deletes the key of a waiter that has given up, however late this is applied. Another call
   * with the same lease may rely on the key if it has written the key, or if no older key is left.
   */
  static TxnRequest withdraw(
      ByteString prefix, ByteString key, long createRevision, long modRevision) {
    var noOlderKey =
        createdAt(prefix, createRevision - 1).toBuilder()
            .setRangeEnd(end(prefix))
            .setResult(Compare.CompareResult.GREATER);
    var unlessFirst = TxnRequest.newBuilder().addCompare(noOlderKey).addFailure(delete(key));
    return TxnRequest.newBuilder()
        .addCompare(modifiedAt(key, modRevision))
        .addSuccess(RequestOp.newBuilder().setRequestTxn(unlessFirst))
        .build();
  }

  /** K10: writes an unchanged key again, which voids the {@link #withdraw} of earlier calls. */
  static TxnRequest takeOver(
      ByteString key, long modRevision, Optional<ByteString> value, long lease) {
    var put = PutRequest.newBuilder().setKey(key).setLease(lease).setIgnoreValue(value.isEmpty());
    value.ifPresent(put::setValue);
    return TxnRequest.newBuilder()
        .addCompare(modifiedAt(key, modRevision))
        .addSuccess(RequestOp.newBuilder().setRequestPut(put))
        .build();
  }

  /** Changes the value of a place, if it is this one still (E4). */
  static TxnRequest proclaim(ByteString key, long createRevision, ByteString value, long lease) {
    return TxnRequest.newBuilder()
        .addCompare(createdAt(key, createRevision))
        .addSuccess(
            RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease)))
        .build();
  }

  private static Compare createdAt(ByteString key, long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.CREATE)
        .setResult(Compare.CompareResult.EQUAL)
        .setCreateRevision(revision)
        .build();
  }

  private static Compare modifiedAt(ByteString key, long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.MOD)
        .setResult(Compare.CompareResult.EQUAL)
        .setModRevision(revision)
        .build();
  }

  private static RequestOp delete(ByteString key) {
    var delete = DeleteRangeRequest.newBuilder().setKey(key);
    return RequestOp.newBuilder().setRequestDeleteRange(delete).build();
  }

  private static RequestOp range(RangeRequest range) {
    return RequestOp.newBuilder().setRequestRange(range).build();
  }

  /** The range to watch. Copies the key, which may share its array with a large value. */
  static KeyRange.Single rangeOf(KeyValue place) {
    return new KeyRange.Single(Bytes.wrap(place.key().toArray()));
  }
}
