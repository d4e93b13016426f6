package dev.keelson.server.api.service;

import static dev.keelson.server.api.call.ApiMethod.unary;
import static dev.keelson.server.api.call.Right.PARTS;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.DeleteRangeResponse;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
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
import java.util.List;

/** v3lockpb.Lock: locks of keys, leases and watches (K1 to K9). */
final class LockService {
  private final KvService kv;
  private final SessionLeases sessions;
  private final KeyWatch watch;

  LockService(KvService kv, SessionLeases sessions, KeyWatch watch) {
    this.kv = kv;
    this.sessions = sessions;
    this.watch = watch;
  }

  List<ApiMethod<?, ?>> methods() {
    return List.of(
        unary(LockGrpc.getLockMethod(), this::lock).path("lock/lock").needs(PARTS),
        unary(LockGrpc.getUnlockMethod(), this::unlock).path("lock/unlock").needs(PARTS));
  }

  void lock(LockRequest request, CallContext call, Answer<LockResponse> answer) {
    sessions.with(
        request.getLease(),
        call,
        answer,
        lease -> {
          var key = QueueKeys.key(request.getName(), lease);
          kv.txn(
              QueueKeys.stand(QueueKeys.prefix(request.getName()), key, ByteString.EMPTY, lease),
              call.detachedOnceProposed(), // K6: a cancelled call leaves no key behind
              new UnknownErrors<TxnResponse>(
                  response -> stand(request, key, response, call, answer), answer));
        });
  }

  private void stand(
      LockRequest request,
      ByteString key,
      TxnResponse response,
      CallContext call,
      Answer<LockResponse> answer) {
    var position = QueuePosition.of(response);
    var waiter =
        new QueueWaiter(
            kv,
            watch,
            call,
            QueueKeys.prefix(request.getName()),
            key,
            position.createRevision(),
            reached -> confirm(key, reached, call, answer),
            answer);
    if (!position.isFirst() || SessionLeases.isOfCall(request.getLease())) {
      waiter.guard();
    }
    if (position.isFirst()) {
      waiter.hold();
      answer.success(LockResponse.newBuilder().setHeader(response.getHeader()).setKey(key).build());
    } else {
      waiter.await();
    }
  }

  /** K4: while it waited, its lease may have ended. */
  private void confirm(
      ByteString key, QueueWaiter waiter, CallContext call, Answer<LockResponse> answer) {
    kv.range(
        RangeRequest.newBuilder().setKey(key).build(),
        call,
        new UnknownErrors<RangeResponse>(
            found ->
                call.resume(
                    () -> {
                      if (found.getKvsCount() == 0) {
                        answer.fail(StatusCode.UNKNOWN, "mutex: session is expired");
                      } else {
                        waiter.hold();
                        answer.success(
                            LockResponse.newBuilder()
                                .setHeader(found.getHeader())
                                .setKey(key)
                                .build());
                      }
                    }),
            answer));
  }

  /** K7: deletes the key that is named, whichever client asks; a key that is gone is no error. */
  void unlock(UnlockRequest request, CallContext call, Answer<UnlockResponse> answer) {
    kv.deleteRange(
        DeleteRangeRequest.newBuilder().setKey(request.getKey()).build(),
        call,
        new UnknownErrors<DeleteRangeResponse>(
            deleted ->
                answer.success(UnlockResponse.newBuilder().setHeader(deleted.getHeader()).build()),
            answer));
  }
}
