package dev.keelson.cli.undo;

import com.google.protobuf.ByteString;
import dev.keelson.api.console.RightsRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseTimeToLiveRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchProgressRequest;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.api.mvccpb.Event;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.timeline.CurrentTimelineRequest;
import dev.keelson.api.timeline.TimelineGrpc;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Failures;
import dev.keelson.cli.ctl.KeySpan;
import dev.keelson.cli.ctl.RangePages;
import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.ctl.Stream;
import dev.keelson.client.AccessDeniedException;
import dev.keelson.client.CompactedException;
import dev.keelson.client.InvalidRequestException;
import dev.keelson.client.OverloadedException;
import dev.keelson.client.RawCalls;
import dev.keelson.client.UnavailableException;
import dev.keelson.client.UnsupportedException;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** The calls to the running cluster. Reads continue through a failover. */
public final class LiveStore {
  static final Duration OUTAGE_LIMIT = Duration.ofMinutes(1);
  private static final int MESSAGES_AHEAD = 4;
  private static final int REMEMBERED_LEASES = 100_000;
  private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(50);

  /** A member may search its history for long. Keepalives detect one that has failed. */
  private static final Duration LONGEST_SILENCE = Duration.ofMinutes(10);

  private static final WatchRequest PROGRESS =
      WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.newBuilder()).build();

  private final Session session;
  private final RawCalls calls;
  private final Duration outageLimit;
  private final Map<Long, Boolean> leases = new HashMap<>();
  private final String neededPermission;
  private boolean streamsRanges = true;
  private long clusterId;

  /**
   * How far a watch got.
   *
   * @param complete all changes up to this revision were delivered
   * @param compactRevision not 0 if the next changes are compacted
   */
  record Watched(long complete, long compactRevision) {}

  /** The text says which keys the command must read, in case that is denied. */
  public LiveStore(Session session, String neededPermission) throws CtlException {
    this(session, OUTAGE_LIMIT, neededPermission);
  }

  LiveStore(Session session, Duration outageLimit, String neededPermission) throws CtlException {
    this.neededPermission = neededPermission;
    this.session = session;
    this.calls = session.client().raw();
    this.outageLimit = outageLimit;
  }

  Retries retries() {
    return new Retries(outageLimit);
  }

  <Q, R> R read(MethodDescriptor<Q, R> method, Q request) throws CtlException {
    var retries = retries();
    while (true) {
      try {
        return session.await(calls.read(method, request));
      } catch (UnavailableException | OverloadedException e) {
        retries.after(session.line(e));
      }
    }
  }

  /** Sends the transaction once. */
  TxnResponse write(TxnRequest request) throws CtlException {
    return session.await(calls.change(KVGrpc.getTxnMethod(), request));
  }

  /** The newest revision. Reads a key of the scope, because the user may have no other. */
  long revision(Scope scope) throws CtlException {
    return revision(scope.watched().getFirst());
  }

  /** The newest revision. Requires permission to read the first key of the span. */
  public long revision(KeySpan span) throws CtlException {
    var request = RangeRequest.newBuilder().setKey(span.key()).setCountOnly(true).build();
    var header = read(KVGrpc.getRangeMethod(), request).getHeader();
    // A plan only fits the cluster from which it was read, and may wait long for confirmation.
    session.requireCluster(header.getClusterId());
    clusterId = header.getClusterId();
    return header.getRevision();
  }

  /**
   * Fails unless the cluster has RangeStream. Older etcd versions report a watch's progress before
   * they have sent its history, so their history would seem empty.
   */
  void requireSupport(Scope scope) throws CtlException {
    if (!supportsUndo(scope)) {
      throw CtlException.failed(
          "undo needs a Keelson cluster: the endpoint does not have RangeStream");
    }
  }

  boolean supportsUndo(Scope scope) throws CtlException {
    // The read renews the token, and fails quickly if no member can be reached.
    long revision = revision(scope);
    var _ = range(KeySpan.single(scope.watched().getFirst().key()), revision, _ -> {});
    return streamsRanges;
  }

  /** Names the history to which {@link #revision} belongs. A restore of Keelson changes it. */
  String identity() throws CtlException {
    try {
      return clusterId
          + "/"
          + read(TimelineGrpc.getCurrentMethod(), CurrentTimelineRequest.getDefaultInstance())
              .getId();
    } catch (UnsupportedException | AccessDeniedException e) {
      return clusterId + "/";
    }
  }

  /** The name that the cluster reports; empty if it has none. */
  String clusterName() throws CtlException {
    try {
      return read(InspectGrpc.getRightsMethod(), RightsRequest.getDefaultInstance())
          .getClusterName();
    } catch (UnsupportedException | AccessDeniedException e) {
      return "";
    }
  }

  /** Delivers the keys of a revision once each and in order. Returns false if it is compacted. */
  public boolean keys(KeySpan span, long revision, Consumer<KeyValue> consumer)
      throws CtlException {
    var last = new AtomicReference<>(ByteString.EMPTY);
    return range(
        span,
        revision,
        version -> {
          if (!version.key().equals(last.getAndSet(version.key()))) {
            consumer.accept(version.kv());
          }
        });
  }

  /** A key at a revision, or now for 0. */
  Version get(ByteString key, long revision) throws CtlException {
    var request = RangeRequest.newBuilder().setKey(key).setRevision(revision).build();
    var response = read(KVGrpc.getRangeMethod(), request);
    return response.getKvsCount() == 0 ? Version.deleted(key, 0) : new Version(response.getKvs(0));
  }

  /** Whether a lease existed when it was first asked for. True for 0, which means no lease. */
  boolean hasLease(long lease) throws CtlException {
    Boolean known = lease == 0 ? Boolean.TRUE : leases.get(lease);
    if (known == null) {
      var request = LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
      known = read(LeaseGrpc.getLeaseTimeToLiveMethod(), request).getGrantedTTL() > 0;
      if (leases.size() == REMEMBERED_LEASES) {
        forgetLeases();
      }
      leases.put(lease, known);
    }
    return known;
  }

  void forgetLeases() {
    leases.clear();
  }

  /** Delivers the keys of a revision. Returns false, perhaps after some, if it is compacted. */
  boolean range(KeySpan span, long revision, Consumer<Version> consumer) throws CtlException {
    var request =
        RangeRequest.newBuilder().setKey(span.key()).setRangeEnd(span.end()).setRevision(revision);
    var retries = retries();
    while (streamsRanges) {
      try (var stream = Stream.ahead(calls, KVGrpc.getRangeStreamMethod(), MESSAGES_AHEAD)) {
        stream.sendLast(request.build());
        while (true) {
          var part = stream.next(LONGEST_SILENCE).orElseThrow(LiveStore::silent);
          for (KeyValue kv : part.getRangeResponse().getKvsList()) {
            consumer.accept(new Version(kv));
            request.setKey(kv.getKey());
            retries.reset();
          }
        }
      } catch (Stream.Ended e) {
        if (e.status().isOk() || EtcdError.COMPACTED.message().equals(reason(e))) {
          return e.status().isOk();
        }
        streamsRanges = e.status().getCode() != Status.Code.UNIMPLEMENTED;
        if (streamsRanges) {
          retryAfter(e, retries);
        }
      } catch (UnavailableException e) {
        retries.after(session.line(e));
      } catch (InterruptedException e) {
        throw CtlException.interrupted();
      }
    }
    return pages(new KeySpan(request.getKey(), span.end()), revision, consumer);
  }

  /** For etcd before 3.7. */
  private boolean pages(KeySpan span, long revision, Consumer<Version> consumer)
      throws CtlException {
    var pages = new RangePages(span);
    var retries = retries();
    while (pages.hasNext()) {
      try {
        var page = session.await(calls.read(KVGrpc.getRangeMethod(), pages.next(revision)));
        pages.take(page).forEach(kv -> consumer.accept(new Version(kv)));
        retries.reset();
      } catch (CompactedException e) {
        return false;
      } catch (UnavailableException | OverloadedException | InvalidRequestException e) {
        pages.shrink();
        retries.after(session.line(e));
      }
    }
    return true;
  }

  /** Delivers the changes after one revision and up to another. A failover may repeat some. */
  Watched watch(KeySpan span, long after, long last, Consumer<Version> consumer)
      throws CtlException {
    var watch = new Watch(after, last, consumer);
    var retries = retries();
    while (watch.complete < last && watch.compactRevision == 0) {
      long before = watch.complete;
      try (var stream = Stream.ahead(calls, WatchGrpc.getWatchMethod(), MESSAGES_AHEAD)) {
        String refusal = watch.follow(span, stream);
        if (!refusal.isEmpty()) {
          requirePermission(refusal);
          long _ = revision(span); // renews an outdated token
          retries.after(refusal);
        }
      } catch (Stream.Ended e) {
        if (watch.complete > before) {
          retries.reset();
        }
        retryAfter(e, retries);
      } catch (UnavailableException e) {
        retries.after(session.line(e));
      } catch (InterruptedException e) {
        throw CtlException.interrupted();
      }
    }
    return new Watched(watch.complete, watch.compactRevision);
  }

  private void retryAfter(Stream.Ended end, Retries retries) throws CtlException {
    requirePermission(reason(end));
    if (end.status().getCode() == Status.Code.PERMISSION_DENIED
        || end.status().getCode() == Status.Code.UNIMPLEMENTED) {
      throw CtlException.failed(reason(end));
    }
    retries.after(reason(end));
  }

  private void requirePermission(String reason) throws CtlException {
    if (isDenial(reason)) {
      throw denied();
    }
  }

  /** Whether the user's roles are the cause, and not a blocked client or a failed login. */
  static boolean isDenial(String reason) {
    return reason.contains(EtcdError.PERMISSION_DENIED.message());
  }

  private CtlException denied() {
    return CtlException.failed("permission denied: " + neededPermission);
  }

  /** The error of the command for a call that was refused. */
  public CtlException explain(AccessDeniedException failure) {
    return isDenial(String.valueOf(failure.getMessage()))
        ? denied()
        : CtlException.failed(session.line(failure));
  }

  private static String reason(Stream.Ended end) {
    return String.valueOf(end.status().getDescription());
  }

  private static CtlException silent() {
    return CtlException.failed(Failures.TOO_LATE);
  }

  /** The position of a watch, which outlives its streams. */
  private static final class Watch {
    private final long last;
    private final Consumer<Version> consumer;
    private long complete;
    private long compactRevision;

    Watch(long after, long last, Consumer<Version> consumer) {
      this.complete = after;
      this.last = last;
      this.consumer = consumer;
    }

    /** Returns why the member canceled the watch; empty if it is complete or compacted. */
    String follow(KeySpan span, Stream<WatchRequest, WatchResponse> stream)
        throws Stream.Ended, InterruptedException, CtlException {
      var create =
          WatchCreateRequest.newBuilder()
              .setKey(span.key())
              .setRangeEnd(span.end())
              .setStartRevision(complete + 1)
              .setFragment(true);
      stream.send(WatchRequest.newBuilder().setCreateRequest(create).build());
      boolean created = false;
      long heardNanos = System.nanoTime();
      while (complete < last) {
        WatchResponse response = stream.next(PROGRESS_INTERVAL).orElse(null);
        if (response != null && response.getCanceled()) {
          compactRevision = response.getCompactRevision();
          return compactRevision != 0 ? "" : "watch canceled: " + response.getCancelReason();
        }
        if (response != null) {
          heardNanos = System.nanoTime();
          created |= response.getCreated();
          accept(response);
        } else if (System.nanoTime() - heardNanos > LONGEST_SILENCE.toNanos()) {
          throw silent();
        }
        // Without an event at the last revision, only a progress response shows the end.
        if (created && (response == null || response.getCreated())) {
          stream.send(PROGRESS);
        }
      }
      return "";
    }

    private void accept(WatchResponse response) {
      long reached = response.getCreated() ? complete : response.getHeader().getRevision();
      for (Event event : response.getEventsList()) {
        long revision = event.getKv().getModRevision();
        reached = response.getFragment() ? revision - 1 : revision;
        if (revision <= last) {
          boolean deleted = event.getType() == Event.EventType.DELETE;
          consumer.accept(
              deleted
                  ? Version.deleted(event.getKv().getKey(), revision)
                  : new Version(event.getKv()));
        }
      }
      complete = Math.clamp(reached, complete, last);
    }
  }
}
