package dev.keelson.cli.migrate;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.Compare;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.mvccpb.Event;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.api.status.EtcdError;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Keys with all their history, as etcd numbers it. */
final class FakeStore {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private final List<Revision> history = new ArrayList<>();
  private NavigableMap<ByteString, KeyValue> keys = empty();
  private List<Event> open = new ArrayList<>();
  private long compacted;

  private static NavigableMap<ByteString, KeyValue> empty() {
    return new TreeMap<>(ByteString.unsignedLexicographicalComparator());
  }

  /** A store with the same history. */
  FakeStore copy() {
    var copy = new FakeStore();
    copy.history.addAll(history);
    copy.keys = empty();
    copy.keys.putAll(keys);
    return copy;
  }

  long revision() {
    return history.size() + 1L;
  }

  List<Revision> from(long revision) {
    return List.copyOf(history.subList((int) revision - 2, history.size()));
  }

  void compact(long revision) {
    compacted = revision;
  }

  boolean isCompacted(long revision) {
    return revision <= compacted;
  }

  List<KeyValue> all() {
    return List.copyOf(keys.values());
  }

  private static NavigableMap<ByteString, KeyValue> span(
      NavigableMap<ByteString, KeyValue> from, ByteString key, ByteString end) {
    if (end.isEmpty()) {
      return from.subMap(key, true, key, true);
    }
    return end.equals(ZERO) ? from.tailMap(key, true) : from.subMap(key, true, end, false);
  }

  RangeResponse range(RangeRequest request) {
    if (request.getRevision() != 0 && request.getRevision() < compacted) {
      throw new CallFailedException(false, EtcdError.COMPACTED.message());
    }
    var found =
        List.copyOf(
            span(at(request.getRevision()), request.getKey(), request.getRangeEnd()).values());
    int limit = request.getLimit() == 0 ? found.size() : (int) request.getLimit();
    var shown = found.subList(0, Math.min(limit, found.size()));
    var response = RangeResponse.newBuilder().setCount(found.size());
    return request.getCountOnly()
        ? response.build()
        : response.addAllKvs(shown).setMore(shown.size() < found.size()).build();
  }

  private NavigableMap<ByteString, KeyValue> at(long revision) {
    if (revision == 0) {
      return keys;
    }
    var then = empty();
    for (Revision one : history.subList(0, (int) revision - 1)) {
      for (Event event : one.events()) {
        var _ = then.remove(event.getKv().getKey());
        if (!Revision.isDelete(event)) {
          var _ = then.put(event.getKv().getKey(), event.getKv());
        }
      }
    }
    return then;
  }

  /** Ends a write: what has changed is the next revision. */
  private void commit() {
    if (!open.isEmpty()) {
      history.add(new Revision(revision() + 1, open));
      open = new ArrayList<>();
    }
  }

  /** Returns whether the conditions held. */
  boolean write(TxnRequest request) {
    boolean holds = request.getCompareList().stream().allMatch(this::holds);
    apply(holds ? request.getSuccessList() : request.getFailureList());
    commit();
    return holds;
  }

  private boolean holds(Compare compare) {
    KeyValue kv = keys.getOrDefault(compare.getKey(), KeyValue.getDefaultInstance());
    boolean version = compare.getTarget() == Compare.CompareTarget.VERSION;
    long found = version ? kv.getVersion() : kv.getModRevision();
    long wanted = version ? compare.getVersion() : compare.getModRevision();
    return compare.getResult() == Compare.CompareResult.GREATER ? found > wanted : found == wanted;
  }

  private void apply(List<RequestOp> operations) {
    for (RequestOp operation : operations) {
      switch (operation.getRequestCase()) {
        case REQUEST_PUT -> change(operation.getRequestPut());
        case REQUEST_DELETE_RANGE -> change(operation.getRequestDeleteRange());
        case REQUEST_TXN -> apply(operation.getRequestTxn().getSuccessList());
        default -> throw new IllegalArgumentException(operation.toString());
      }
    }
  }

  void write(PutRequest put) {
    change(put);
    commit();
  }

  void write(DeleteRangeRequest delete) {
    change(delete);
    commit();
  }

  /** Deletes the keys of a lease. */
  void end(long lease) {
    for (KeyValue kv : all()) {
      if (kv.getLease() == lease) {
        delete(kv.getKey());
      }
    }
    commit();
  }

  private void change(PutRequest put) {
    KeyValue before = keys.getOrDefault(put.getKey(), KeyValue.getDefaultInstance());
    long next = revision() + 1;
    var kv =
        KeyValue.newBuilder()
            .setKey(put.getKey())
            .setValue(put.getValue())
            .setLease(put.getLease())
            .setModRevision(next)
            .setCreateRevision(before.getVersion() == 0 ? next : before.getCreateRevision())
            .setVersion(before.getVersion() + 1)
            .build();
    var _ = keys.put(put.getKey(), kv);
    open.add(Event.newBuilder().setKv(kv).build());
  }

  private void change(DeleteRangeRequest delete) {
    List.copyOf(span(keys, delete.getKey(), delete.getRangeEnd()).keySet()).forEach(this::delete);
  }

  private void delete(ByteString key) {
    var _ = keys.remove(key);
    var gone = KeyValue.newBuilder().setKey(key).setModRevision(revision() + 1);
    open.add(Event.newBuilder().setType(Event.EventType.DELETE).setKv(gone).build());
  }
}
