package dev.keelson.server.api.service;

import dev.keelson.api.status.EtcdError;
import dev.keelson.server.api.call.Access;
import dev.keelson.server.api.call.CallContext.Extent;
import dev.keelson.server.api.call.LinearizableReads;
import dev.keelson.server.api.call.StreamSink;
import dev.keelson.server.state.auth.AuthSession;
import dev.keelson.storage.mvcc.ReadView;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

/** What a caller may do with a lease follows from the keys that are attached to it. */
record LeaseAccess(Access access, LinearizableReads reads) {
  /** A renewal waits this long for the store to catch up. The shortest TTL is one second. */
  private static final long MAX_WAIT_MILLIS = 500;

  /** A lease that is newer than this member's state may have keys that it cannot check. */
  private static final Optional<EtcdError> UNKNOWN_LEASE = Optional.of(EtcdError.TIMEOUT);

  /** Why the session may not see the lease's keys. */
  static Optional<EtcdError> readRefusal(AuthSession session, long lease, ReadView view) {
    return session.isAdmin()
        ? Optional.empty()
        : session.keyPermissions().mayReadAll(view.attachedKeys(lease));
  }

  /** Why the session may not see the keys of one of the leases. */
  static Optional<EtcdError> readRefusal(AuthSession session, List<Long> leases, ReadView view) {
    for (long lease : leases) {
      var error = readRefusal(session, lease, view);
      if (error.isPresent()) {
        return error;
      }
    }
    return Optional.empty();
  }

  /**
   * Continues if the client may renew the lease, by the keys that it has now. A member that is
   * behind or gets no read index uses the keys that it has, as etcd does, so that its disk cannot
   * expire a lease.
   *
   * @param refused is told why it may not
   */
  void requireRenewal(long lease, StreamSink<?> sink, Consumer<EtcdError> refused, Runnable then) {
    if (!access.published().current().enabled()) {
      then.run();
      return;
    }
    access.identify(
        sink.credentials(),
        (millis, retry) -> {
          if (reads.replica().isShedding()) {
            refused.accept(EtcdError.TIMEOUT); // the token is newer than this member's state
          } else {
            sink.resumeAfter(millis, retry);
          }
        },
        refused,
        session -> {
          var refusal = session.anonymousRefusal();
          if (refusal.isPresent()) {
            refused.accept(refusal.get());
          } else if (session.isAdmin()) {
            then.run();
          } else {
            checkKeys(lease, sink, session, refused, then);
          }
        });
  }

  private void checkKeys(
      long lease,
      StreamSink<?> sink,
      AuthSession session,
      Consumer<EtcdError> refused,
      Runnable then) {
    Function<ReadView, Optional<EtcdError>> check =
        view ->
            access.stillHolds(session)
                ? session.keyPermissions().mayWriteAll(view.attachedKeys(lease))
                : Optional.of(EtcdError.AUTH_OLD_REVISION);
    var decided = new AtomicBoolean();
    Consumer<Optional<EtcdError>> decide =
        refusal -> {
          if (!decided.getAndSet(true)) {
            refusal.ifPresentOrElse(refused, then);
          }
        };
    Consumer<EtcdError> failed = error -> decide.accept(Optional.of(error));
    Consumer<Runnable> checkLocally =
        ifUnknown -> {
          if (!decided.get()) {
            sink.read(
                Extent.RANGE,
                view -> view.lease(lease).isPresent() ? check.apply(view) : UNKNOWN_LEASE,
                refusal -> {
                  if (!refusal.equals(UNKNOWN_LEASE) || reads.replica().isShedding()) {
                    decide.accept(refusal);
                  } else {
                    ifUnknown.run();
                  }
                },
                failed);
          }
        };
    if (reads.replica().isShedding()) {
      checkLocally.accept(() -> decide.accept(UNKNOWN_LEASE));
    } else {
      sink.resumeAfter(MAX_WAIT_MILLIS, () -> checkLocally.accept(() -> {}));
      reads.begin(
          sink,
          error -> checkLocally.accept(() -> failed.accept(error)),
          () -> sink.read(Extent.RANGE, check, decide, failed));
    }
  }
}
