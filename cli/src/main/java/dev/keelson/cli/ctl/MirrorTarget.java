package dev.keelson.cli.ctl;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.client.IndefiniteException;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.UnavailableException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The cluster that a mirror is made in. Changes are collected until they are committed. */
final class MirrorTarget {
  /** Below the limit of a request, which is 1.5 MiB by default. */
  private static final int MOST_BYTES = 1 << 20;

  private static final int MOST_ATTEMPTS = 10;
  private static final long PAUSE_MILLIS = 500;

  private final Session session;
  private final ByteString oldPrefix;
  private final ByteString newPrefix;
  private final long mostOperations;
  private final AtomicLong count = new AtomicLong();
  private TxnRequest.Builder changes = TxnRequest.newBuilder();
  private long bytes;

  MirrorTarget(Session session, ByteString oldPrefix, ByteString newPrefix, long mostOperations) {
    this.session = session;
    this.oldPrefix = oldPrefix;
    this.newPrefix = newPrefix;
    this.mostOperations = mostOperations;
  }

  /** How many keys were written or deleted. For any thread. */
  long count() {
    return count.get();
  }

  void put(KeyValue kv) throws CtlException, InterruptedException {
    var put = PutRequest.newBuilder().setKey(renamed(kv.getKey())).setValue(kv.getValue());
    add(RequestOp.newBuilder().setRequestPut(put).build());
  }

  void delete(ByteString key) throws CtlException, InterruptedException {
    var delete = DeleteRangeRequest.newBuilder().setKey(renamed(key));
    add(RequestOp.newBuilder().setRequestDeleteRange(delete).build());
  }

  private ByteString renamed(ByteString key) {
    return newPrefix.concat(key.substring(oldPrefix.size()));
  }

  private void add(RequestOp operation) throws CtlException, InterruptedException {
    int size = operation.getSerializedSize();
    if (changes.getSuccessCount() == mostOperations || bytes + size > MOST_BYTES) {
      commit();
    }
    changes.addSuccess(operation);
    bytes += size;
  }

  /**
   * Makes the changes. They can be repeated, as they set keys to a value whatever it was, so that a
   * change of leaders there does not end the mirror.
   */
  void commit() throws CtlException, InterruptedException {
    if (changes.getSuccessCount() == 0) {
      return;
    }
    TxnRequest request = changes.build();
    for (int attempt = 1; !isDone(request, attempt == MOST_ATTEMPTS); attempt++) {
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
    count.addAndGet(request.getSuccessCount());
    changes = TxnRequest.newBuilder();
    bytes = 0;
  }

  private boolean isDone(TxnRequest request, boolean last) throws CtlException {
    try {
      var _ = session.change(KVGrpc.getTxnMethod(), request);
      return true;
    } catch (KeelsonException e) {
      boolean mayPass = e instanceof IndefiniteException || e instanceof UnavailableException;
      if (last || !mayPass) {
        throw e;
      }
      return false;
    }
  }
}
