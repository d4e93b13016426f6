package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchProgressRequest;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.mvccpb.Event;
import dev.keelson.api.status.EtcdError;
import dev.keelson.cli.ctl.print.Listing;
import dev.keelson.client.AccessDeniedException;
import dev.keelson.client.OverloadedException;
import dev.keelson.client.UnavailableException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.InputStream;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/** A watch. It resumes at another member when one is lost, and delivers no change twice. */
final class Changes {
  private static final String COMPACTED = "etcdserver: mvcc: required revision has been compacted";

  private final Session session;
  private final WatchCreateRequest wanted;
  private final Reconnects reconnects;
  private long next;

  /** The events of revision {@link #next} that were delivered before their response broke off. */
  private long delivered;

  /** The highest revision that this watch knows to exist. */
  private long seen;

  private volatile @Nullable Stream<WatchRequest, InputStream> open;

  /** Takes the changes in order. */
  @FunctionalInterface
  interface Receiver {
    void take(Listing<WatchResponse, Event> response) throws CtlException, InterruptedException;
  }

  Changes(Session session, WatchCreateRequest wanted) {
    this.session = session;
    this.wanted = wanted;
    this.reconnects = new Reconnects(session);
    this.next = wanted.getStartRevision();
  }

  /** Delivers changes, and progress, until the server cancels the watch, which comes last. */
  void deliverTo(Receiver receiver) throws CtlException, InterruptedException {
    boolean triedLogin = false;
    while (true) {
      var create = wanted.toBuilder().setStartRevision(next);
      var method = session.incremental(WatchGrpc.getWatchMethod());
      try (var stream = new Stream<>(session.client().raw(), method)) {
        stream.send(WatchRequest.newBuilder().setCreateRequest(create).build());
        open = stream;
        while (true) {
          var response = ResponseReader.watch(stream.next());
          if (response.fields().getCanceled()) {
            String reason = reason(response.fields());
            if ((!triedLogin || reconnects.isAuthChange(reason)) && wantsToken(reason) && logIn()) {
              triedLogin = true;
              reconnects.pause();
              break;
            }
            receiver.take(response);
            return;
          }
          reconnects.succeeded();
          triedLogin = false;
          take(response, receiver);
        }
      } catch (Stream.Ended e) {
        reconnects.after(e.status());
      } catch (StatusRuntimeException e) {
        reconnects.after(e.getStatus());
      }
    }
  }

  private void take(Listing<WatchResponse, Event> response, Receiver receiver)
      throws CtlException, InterruptedException {
    WatchResponse fields = response.fields();
    long now = fields.getHeader().getRevision();
    if (fields.getCreated()) {
      if (now < seen) {
        requireHistory();
      }
      next = next == 0 ? now + 1 : next;
      seen = Math.max(seen, Math.min(now, next - 1));
      return;
    }
    if (response.hasNext()) {
      var events = new NewEvents(response);
      if (events.hasNext()) {
        receiver.take(Listing.of(fields, events));
      }
      if (events.failure != null) {
        throw events.failure;
      }
      next++;
    } else {
      receiver.take(response);
      next = now + 1;
    }
    delivered = 0;
    seen = next - 1;
  }

  /**
   * The events of a response that were not delivered before. They end early if the response breaks
   * off, so that the receiver completes its output and the watch can resume within the revision.
   */
  private final class NewEvents implements Iterator<Event> {
    private final Iterator<Event> all;
    private long repeated = delivered;
    private @Nullable Event ahead;
    private @Nullable StatusRuntimeException failure;

    NewEvents(Iterator<Event> all) {
      this.all = all;
    }

    @Override
    public boolean hasNext() {
      try {
        while (ahead == null && failure == null && all.hasNext()) {
          Event event = all.next();
          if (event.getKv().getModRevision() != next) {
            next = event.getKv().getModRevision();
            delivered = 0;
            repeated = 0;
          }
          if (repeated > 0) {
            repeated--;
          } else {
            delivered++;
            ahead = event;
          }
        }
      } catch (StatusRuntimeException e) {
        failure = e;
      }
      return ahead != null;
    }

    @Override
    public Event next() {
      Event event = hasNext() ? ahead : null;
      if (event == null) {
        throw new NoSuchElementException();
      }
      ahead = null;
      return event;
    }
  }

  /**
   * Distinguishes a lagging member from a cluster that was restored from an older backup, where the
   * watch would skip all changes up to its own revision.
   */
  private void requireHistory() throws CtlException, InterruptedException {
    long revision = clusterRevision();
    if (revision < seen) {
      throw CtlException.failed(
          "cannot resume the watch: the store went back from revision %d to %d, as after a restore;"
                  .formatted(seen, revision)
              + " read the keys again and start a new watch");
    }
  }

  private static boolean wantsToken(String reason) {
    return List.of(EtcdError.INVALID_AUTH_TOKEN, EtcdError.AUTH_OLD_REVISION, EtcdError.USER_EMPTY)
        .stream()
        .anyMatch(error -> reason.endsWith(error.message()));
  }

  /** Returns whether the credentials still work. */
  private boolean logIn() throws CtlException, InterruptedException {
    try {
      session.client().raw().discardToken(); // another member may still accept it
      long _ = clusterRevision();
      return true;
    } catch (AccessDeniedException e) {
      return false;
    }
  }

  private long clusterRevision() throws CtlException, InterruptedException {
    var read = RangeRequest.newBuilder().setKey(wanted.getKey()).setCountOnly(true).build();
    while (true) {
      try {
        return session.read(KVGrpc.getRangeMethod(), read).getHeader().getRevision();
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
