package dev.keelson.server.api.service;

import static dev.keelson.server.api.call.ApiMethod.unary;
import static dev.keelson.server.api.call.Right.PARTS;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.DeleteRangeResponse;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.status.StatusCode;
import dev.keelson.api.v3lockpb.LockGrpc;
import dev.keelson.api.v3lockpb.LockRequest;
import dev.keelson.api.v3lockpb.LockResponse;
import dev.keelson.api.v3lockpb.UnlockRequest;
import dev.keelson.api.v3lockpb.UnlockResponse;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.api.call.CallContext.Extent;
import dev.keelson.storage.mvcc.ReadView;
import java.util.List;
import java.util.Optional;

/** v3lockpb.Lock: locks of keys, leases and watches (K1 to K11). */
final class LockService {
  private static final String KEY_LOST = "mutex: session is expired";

  private final KvService kv;
  private final Queues queues;

  LockService(Queues queues) {
    this.kv = queues.kv();
    this.queues = queues;
  }

  List<ApiMethod<?, ?>> methods() {
    return List.of(
        unary(LockGrpc.getLockMethod(), this::lock).path("lock/lock").needs(PARTS),
        unary(LockGrpc.getUnlockMethod(), this::unlock).path("lock/unlock").needs(PARTS));
  }

  void lock(LockRequest request, CallContext call, Answer<LockResponse> answer) {
    queues.join(
        new Queues.Request(request.getName(), request.getLease(), Optional.empty(), KEY_LOST),
        call,
        answer,
        grant ->
            answer.success(
                LockResponse.newBuilder().setHeader(grant.granted()).setKey(grant.key()).build()));
  }

  /**
   * K7: deletes the key that is named, whichever client asks; a key that is gone is no error.
   *
   * <p>K11: a deletion can be applied long after its caller has given up, retried and locked again
   * with the same key. It therefore names the key's creation revision, which is read first.
   */
  void unlock(UnlockRequest request, CallContext call, Answer<UnlockResponse> answer) {
    var key = request.getKey();
    var unlocking = new Unlocking(kv, key, call, answer);
    if (key.isEmpty()) {
      unlocking.deleteAnyRevision();
    } else {
      queues.reads().begin(call, unlocking, () -> call.read(Extent.POINT, unlocking::read));
    }
  }

  /** One Unlock call. Its steps are skipped once it is canceled. */
  private record Unlocking(
      KvService kv, ByteString key, CallContext call, Answer<UnlockResponse> answer)
      implements Answer<TxnResponse> {
    void read(ReadView view) {
      var deletion = QueueKeys.leave(key, QueueKeys.createRevision(view, key));
      call.resume(() -> kv.txn(deletion, call, this));
    }

    @Override
    public void success(TxnResponse response) {
      respond(response.getHeader());
    }

    @Override
    public void fail(StatusCode code, String message) {
      if (code == StatusCode.PERMISSION_DENIED) {
        // The comparison needs the read permission. A user without it cannot lock again.
        deleteAnyRevision();
      } else {
        new UnknownErrors<>(this::respond, answer).fail(code, message);
      }
    }

    void deleteAnyRevision() {
      kv.deleteRange(
          DeleteRangeRequest.newBuilder().setKey(key).build(),
          call,
          new UnknownErrors<DeleteRangeResponse>(deleted -> respond(deleted.getHeader()), answer));
    }

    private void respond(ResponseHeader header) {
      answer.success(UnlockResponse.newBuilder().setHeader(header).build());
    }
  }
}
