package dev.keelson.server.api.service;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.api.call.CallContext.Extent;
import dev.keelson.server.api.call.Permit;
import dev.keelson.server.state.apply.WireBytes;
import dev.keelson.server.state.auth.AuthSession;
import dev.keelson.storage.mvcc.Change;
import dev.keelson.storage.mvcc.KeyValue;
import dev.keelson.storage.mvcc.ReadView;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One Lock or Campaign call, from the creation of its key until no older key is left (K4).
 * Everything here happens on the call's own thread.
 *
 * <p>Calls with the same lease share a key. The call that has written it last withdraws it if its
 * client gives up (K6, K10).
 */
final class QueueWaiter {
  private static final long CONFIRM_RETRY_MILLIS = 100;
  private static final int MAX_BACKOFF_MILLIS = 4_096;

  /** About 0.618 of the longest backoff, which spreads consecutive delays evenly. */
  private static final int SPREAD = 2_531;

  private final Queues queues;
  private final KvService kv;
  private final Queues.Request request;
  private final long lease;
  private final CallContext call;
  private final Answer<?> answer;
  private final Consumer<Queues.Grant> granted;
  private final ByteString prefix;
  private final ByteString key;
  private final Permit permit;
  private ResponseHeader joined = ResponseHeader.getDefaultInstance();
  private long createRevision;
  private Optional<KeyWatch.Registration> following = Optional.empty();
  private boolean provisional = true;
  private long followedKeyBytes;
  private int backoffMillis = 1;

  QueueWaiter(
      Queues queues,
      Queues.Request request,
      long lease,
      CallContext call,
      Answer<?> answer,
      Consumer<Queues.Grant> granted) {
    this.queues = queues;
    this.kv = queues.kv();
    this.request = request;
    this.lease = lease;
    this.call = call;
    this.answer = answer;
    this.granted = granted;
    this.prefix = QueueKeys.prefix(request.name());
    this.key = QueueKeys.key(request.name(), lease);
    this.permit = new Permit(kv.access(), () -> call.resume(this::isPermitted));
  }

  void join() {
    var value = request.value().orElse(ByteString.EMPTY);
    write(QueueKeys.stand(prefix, key, value, lease), this::joined);
  }

  /** Continues even if the call is canceled during the write, so that the key can be withdrawn. */
  private void write(TxnRequest txn, Consumer<TxnResponse> then) {
    if (!call.isCancelled()) {
      kv.txn(txn, call.detachedOnceProposed(), new UnknownErrors<>(then, answer));
    }
  }

  private void joined(TxnResponse response) {
    var position = QueuePosition.of(response);
    // The callbacks must not capture the response or the position, which contain stored values.
    joined = response.getHeader();
    createRevision = position.createRevision();
    boolean isFirst = position.isFirst();
    if (position.found().isEmpty()) {
      wrote(createRevision, isFirst);
      return;
    }
    var found = position.found().get();
    if (isFirst && request.value().map(found.getValue()::equals).orElse(true)) {
      grant(joined);
      return;
    }
    write(
        QueueKeys.takeOver(key, found.getModRevision(), request.value(), lease),
        taken -> {
          if (taken.getSucceeded()) {
            wrote(taken.getHeader().getRevision(), isFirst);
          } else {
            joinAgain();
          }
        });
  }

  /**
   * Another call has withdrawn or written the key. Without a backoff, each of N calls with one
   * lease would need up to N attempts, because only one of them succeeds at a time.
   */
  private void joinAgain() {
    long millis = Math.floorMod(queues.jitter().addAndGet(SPREAD), backoffMillis);
    backoffMillis = Math.min(4 * backoffMillis, MAX_BACKOFF_MILLIS);
    if (millis == 0) {
      join();
    } else {
      call.resumeAfter(millis, this::join);
    }
  }

  private void wrote(long modRevision, boolean isFirst) {
    if (SessionLeases.isOfCall(request.lease())) {
      call.whenOver(() -> leave(QueueKeys.leave(key, createRevision)));
    } else if (!isFirst) {
      call.whenOver(() -> leave(QueueKeys.withdraw(prefix, key, createRevision, modRevision)));
    }
    if (isFirst) {
      grant(joined);
    } else {
      await();
    }
  }

  /** From here on, only the client or the end of its lease deletes the key. */
  private void grant(ResponseHeader header) {
    provisional = false;
    granted.accept(new Queues.Grant(key, createRevision, lease, joined, header));
  }

  /**
   * What this store shows is enough: our own key is in it, so every older one was, and a key that
   * is gone stays gone.
   */
  private void await() {
    kv.access().identify(call, new UnknownErrors<>(unused -> {}, answer), this::await);
  }

  private void await(AuthSession session) {
    if (provisional) {
      permit.grant(session, call.credentials());
      look();
    }
  }

  /** Fails the call if its client could no longer join the queue. */
  private boolean isPermitted() {
    var refusal =
        permit.refusal(
            session ->
                QueueKeys.readRefusal(session, prefix)
                    .or(() -> session.keyPermissions().mayWriteAll(List.of(WireBytes.of(key)))));
    if (provisional && refusal.isPresent()) {
      answer.fail(StatusCode.UNKNOWN, refusal.get().message());
    }
    return refusal.isEmpty();
  }

  private void look() {
    if (provisional) {
      call.read(Extent.RANGE, this::look);
    }
  }

  private void look(ReadView view) {
    long revision = view.revision();
    var older = QueueKeys.read(view, QueueKeys.justBefore(prefix, createRevision));
    call.resume(
        () -> {
          if (!isPermitted()) {
            return;
          }
          if (older.isEmpty()) {
            confirm();
          } else {
            follow(older.getFirst(), revision + 1);
          }
        });
  }

  /**
   * K4: during the wait, the key may have been deleted, and even created again behind others. The
   * read waits for a leader and ignores an expired token, because after an error the client would
   * own the key without knowing it.
   */
  private void confirm() {
    if (provisional) {
      queues
          .reads()
          .begin(
              call,
              (EtcdError unused) -> call.resumeAfter(CONFIRM_RETRY_MILLIS, this::confirm),
              () -> call.resume(() -> call.read(Extent.POINT, this::confirm)));
    }
  }

  private void confirm(ReadView view) {
    var header = queues.headers().at(view.revision());
    boolean isSameKey = QueueKeys.createRevision(view, key) == createRevision;
    call.resume(
        () -> {
          if (!provisional || !isPermitted()) {
            return;
          }
          if (isSameKey) {
            grant(header);
          } else {
            answer.fail(StatusCode.UNKNOWN, request.keyLost());
          }
        });
  }

  private void follow(KeyValue older, long fromRevision) {
    unfollow(); // two changes of one key may have made us look twice
    if (provisional) {
      // Any client can put a much longer key than ours under the prefix.
      call.charge(older.key().length() - followedKeyBytes);
      followedKeyBytes = older.key().length();
      following =
          Optional.of(
              queues.watch().follow(call, QueueKeys.rangeOf(older), fromRevision, new Leaving()));
    }
  }

  private void lookAgain() {
    unfollow();
    look();
  }

  private void unfollow() {
    following.ifPresent(KeyWatch.Registration::close);
    following = Optional.empty();
  }

  private void leave(TxnRequest deletion) {
    permit.close();
    unfollow();
    if (provisional) {
      provisional = false;
      kv.retract(deletion, call.detached(), new Dropped());
    }
  }

  /** The key that stands before us has changed: when it is gone, another may stand there. */
  private final class Leaving implements KeyWatch.Listener {
    @Override
    public void changed(List<Change> changes) {
      if (changes.stream().anyMatch(Change.Delete.class::isInstance)) {
        call.resume(QueueWaiter.this::lookAgain);
      }
    }

    @Override
    public void lost() {
      call.resume(QueueWaiter.this::lookAgain);
    }

    @Override
    public void refused(String reason) {
      call.resume(() -> answer.fail(StatusCode.UNKNOWN, reason));
    }
  }

  /** No client is left to be told. */
  private record Dropped() implements Answer<TxnResponse> {
    @Override
    public void success(TxnResponse response) {}

    @Override
    public void fail(StatusCode code, String message) {}
  }
}
