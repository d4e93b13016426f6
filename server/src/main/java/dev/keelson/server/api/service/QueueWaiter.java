package dev.keelson.server.api.service;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.api.call.CallContext.Extent;
import dev.keelson.server.api.call.Permit;
import dev.keelson.server.state.apply.WireBytes;
import dev.keelson.server.state.apply.WireKeyValues;
import dev.keelson.server.state.auth.AuthSession;
import dev.keelson.storage.mvcc.Change;
import dev.keelson.storage.mvcc.KeyValue;
import dev.keelson.storage.mvcc.RangeOutcome;
import dev.keelson.storage.mvcc.ReadView;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A client's place in line while it waits: from the moment that its key stands until no older key
 * is left (K4). A client that goes away while it waits takes its key with it (K6, E3). Everything
 * here happens on the call's own thread.
 */
final class QueueWaiter {
  private final KvService kv;
  private final KeyWatch watch;
  private final CallContext call;
  private final ByteString prefix;
  private final ByteString key;
  private final long createRevision;
  private final Consumer<QueueWaiter> reached;
  private final Answer<?> answer;
  private final Permit permit;
  private Optional<KeyWatch.Registration> following = Optional.empty();
  private boolean provisional = true;
  private long followedKeyBytes;

  /**
   * A place that is taken in the log.
   *
   * @param reached runs once the place is the first; what follows says {@link #hold}
   * @param answer is told if the place cannot be waited for
   */
  QueueWaiter(
      KvService kv,
      KeyWatch watch,
      CallContext call,
      ByteString prefix,
      ByteString key,
      long createRevision,
      Consumer<QueueWaiter> reached,
      Answer<?> answer) {
    this.kv = kv;
    this.watch = watch;
    this.call = call;
    this.prefix = prefix;
    this.key = key;
    this.createRevision = createRevision;
    this.reached = reached;
    this.answer = answer;
    this.permit = new Permit(kv.access(), () -> call.resume(this::isPermitted));
  }

  /** The client is told now that it has the place: from here on it is the client's to give up. */
  void hold() {
    provisional = false;
  }

  /** A call that ends before {@link #hold} takes the place back (K6, E3). */
  void guard() {
    call.whenOver(this::leave);
  }

  /**
   * What this store shows is enough: our own key is in it, so every older one was, and a key that
   * is gone stays gone.
   */
  void await() {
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
    var query = WireKeyValues.queryOf(QueueKeys.justBefore(prefix, createRevision));
    if (!(view.range(query) instanceof RangeOutcome.Found found)) {
      throw new IllegalStateException("failed to read the current revision");
    }
    long revision = view.revision();
    var older = found.kvs();
    call.resume(
        () -> {
          if (!isPermitted()) {
            return;
          }
          if (older.isEmpty()) {
            reached.accept(this);
          } else {
            follow(older.getFirst(), revision + 1);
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
          Optional.of(watch.follow(call, QueueKeys.rangeOf(older), fromRevision, new Leaving()));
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

  private void leave() {
    permit.close();
    unfollow();
    if (provisional) {
      provisional = false;
      kv.retract(QueueKeys.leave(key, createRevision), call.detached(), new Dropped());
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
