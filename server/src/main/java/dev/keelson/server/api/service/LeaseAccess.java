package dev.keelson.server.api.service;

import dev.keelson.api.status.EtcdError;
import dev.keelson.server.api.call.Access;
import dev.keelson.server.api.call.LinearizableReads;
import dev.keelson.server.api.call.StreamSink;
import dev.keelson.server.state.auth.AuthSession;
import dev.keelson.storage.mvcc.ReadView;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** What a caller may do with a lease follows from the keys that are attached to it. */
record LeaseAccess(Access access, LinearizableReads reads) {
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
   * Goes on if the client may renew the lease; judged on the keys as they are now.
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
        sink::executeAfter,
        refused,
        session -> {
          var refusal = session.anonymousRefusal();
          if (refusal.isPresent()) {
            refused.accept(refusal.get());
          } else if (session.isAdmin()) {
            then.run();
          } else {
            judge(lease, sink, session, refused, then);
          }
        });
  }

  private void judge(
      long lease,
      StreamSink<?> sink,
      AuthSession session,
      Consumer<EtcdError> refused,
      Runnable then) {
    reads.read(
        sink,
        view ->
            access.stillHolds(session)
                ? session.keyPermissions().mayWriteAll(view.attachedKeys(lease))
                : Optional.of(EtcdError.AUTH_OLD_REVISION),
        refusal -> refusal.ifPresentOrElse(refused, then),
        refused);
  }
}
