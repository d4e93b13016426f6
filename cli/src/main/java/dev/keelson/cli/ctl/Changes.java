package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchProgressRequest;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.client.OverloadedException;
import dev.keelson.client.UnavailableException;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** A watch. It resumes at another member when one is lost, and delivers no change twice. */
final class Changes {
  private static final String COMPACTED = "etcdserver: mvcc: required revision has been compacted";

  private final Session session;
  private final WatchCreateRequest wanted;
  private final Reconnects reconnects;
  private long next;

  /** The highest revision that this watch knows to exist. */
  private long seen;

  private volatile @Nullable Stream<WatchRequest, WatchResponse> open;

  /** Takes the changes in order. */
  @FunctionalInterface
  interface Receiver {
    void take(WatchResponse response) throws CtlException, InterruptedException;
  }

  Changes(Session session, WatchCreateRequest wanted) {
    this.session = session;
    this.wanted = wanted;
    this.reconnects = new Reconnects(session);
    this.next = wanted.getStartRevision();
  }

  /** Delivers changes, and progress, until the server cancels the watch, which comes last. */
  void deliverTo(Receiver receiver) throws CtlException, InterruptedException {
    while (true) {
      var create = wanted.toBuilder().setStartRevision(next);
      try (var stream = new Stream<>(session.client().raw(), WatchGrpc.getWatchMethod())) {
        stream.send(WatchRequest.newBuilder().setCreateRequest(create).build());
        open = stream;
        while (true) {
          WatchResponse response = stream.next();
          reconnects.succeeded();
          if (response.getCanceled()) {
            receiver.take(response);
            return;
          }
          take(response, receiver);
        }
      } catch (Stream.Ended e) {
        reconnects.after(e.status());
      }
    }
  }

  private void take(WatchResponse response, Receiver receiver)
      throws CtlException, InterruptedException {
    long now = response.getHeader().getRevision();
    if (response.getCreated()) {
      if (now < seen) {
        requireHistory();
      }
      next = next == 0 ? now + 1 : next;
      seen = Math.max(seen, Math.min(now, next - 1));
      return;
    }
    receiver.take(response);
    int events = response.getEventsCount();
    next = events == 0 ? now + 1 : response.getEvents(events - 1).getKv().getModRevision() + 1;
    seen = next - 1;
  }

  /**
   * Distinguishes a lagging member from a cluster that was restored from an older backup, where the
   * watch would skip all changes up to its own revision.
   */
  private void requireHistory() throws CtlException, InterruptedException {
    long revision = clusterRevision();
    if (revision < seen) {
      throw new CtlException(
          CtlException.FAILED,
          "cannot resume the watch: the store went back from revision %d to %d, as after a restore;"
                  .formatted(seen, revision)
              + " read the keys again and start a new watch");
    }
  }

  private long clusterRevision() throws CtlException, InterruptedException {
    var read = RangeRequest.newBuilder().setKey(wanted.getKey()).setCountOnly(true).build();
    while (true) {
      try {
        var response = session.client().raw().read(KVGrpc.getRangeMethod(), read);
        return session.await(response).getHeader().getRevision();
      } catch (UnavailableException | OverloadedException e) {
        reconnects.after(Status.UNAVAILABLE);
      }
    }
  }

  /** Asks how far the watch is; the answer is delivered. For another thread. */
  void askForProgress() {
    var stream = open;
    if (stream != null) {
      var request = WatchProgressRequest.getDefaultInstance();
      stream.send(WatchRequest.newBuilder().setProgressRequest(request).build());
    }
  }

  /** Why the server canceled the watch. */
  static String reason(WatchResponse canceled) {
    return canceled.getCompactRevision() != 0 ? COMPACTED : canceled.getCancelReason();
  }
}
