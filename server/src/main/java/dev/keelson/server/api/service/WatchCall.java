package dev.keelson.server.api.service;

import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.raft.Bytes;
import dev.keelson.server.api.call.Access;
import dev.keelson.server.api.call.EncodedAnswer;
import dev.keelson.server.api.call.Permit;
import dev.keelson.server.api.call.StreamReceiver;
import dev.keelson.server.api.call.StreamSink;
import dev.keelson.server.api.service.LargeRevisionReader.Page;
import dev.keelson.server.health.StorageError;
import dev.keelson.server.state.apply.WireBytes;
import dev.keelson.server.state.auth.AuthSession;
import dev.keelson.server.state.auth.Client;
import dev.keelson.server.state.watch.Delivery;
import dev.keelson.server.state.watch.OutgoingDeliveries;
import dev.keelson.server.state.watch.WatchHub;
import dev.keelson.server.state.watch.WatchOutlet;
import dev.keelson.server.state.watch.WatchSpec;
import dev.keelson.server.state.watch.WatchStream;
import dev.keelson.storage.mvcc.KeyRange;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One client's stream of watchers. Deliveries wait here until the client has room; the hub is told
 * as they go, and bounds how many there are. All but {@link #deliver} is on the connection's
 * thread.
 */
final class WatchCall implements StreamReceiver<WatchRequest>, WatchOutlet {
  /** Requests of one client that the hub has not dealt with: it pays to send several at once. */
  private static final int MAX_REQUESTS = 16;

  /** A client that reads less than this within the hub's patience counts as stalled. */
  private static final int PROGRESS_BYTES = 1 << 20;

  /** The empty queues of this call and of the hub's stream. */
  private static final int STREAM_BYTES = 1_536;

  /** With UNAVAILABLE and a text that is not one of etcd's, clients resume their watches. */
  private static final String EVICTED =
      "etcdserver: watch stream closed because the client stopped reading and other watches need"
          + " its memory; resume after the last revision received";

  /** Clients log in again before they resume. */
  private static final String LOGIN_NEEDED =
      "etcdserver: watch stream closed because authentication was enabled or the password changed;"
          + " log in and resume after the last revision received";

  private final StreamSink<?> sink;
  private final WatchAnswers answers;
  private final Access access;
  private final Consumer<EncodedAnswer> out;
  private final WatchStream stream;
  private final Permit permit;
  private final OutgoingDeliveries waiting = new OutgoingDeliveries();

  /**
   * The unsent fragments or parts of one delivery; the transport copies each only when it is due.
   */
  private final Queue<EncodedAnswer> fragments = new ArrayDeque<>();

  /** Handed over by the hub; it bounds what is in here together with what waits. */
  private final Queue<Turn> turns = new ConcurrentLinkedQueue<>();

  /** Whether {@link #takeTurns} is on its way to the connection's thread. */
  private final AtomicBoolean announced = new AtomicBoolean();

  /** Requests behind one whose caller is not known yet: their order is kept. */
  private final Queue<WatchRequest> held = new ArrayDeque<>();

  /** The revision whose remaining pages must be sent before any other delivery. */
  private @Nullable LargeRevisionReader large;

  private boolean readsPage;
  private boolean judging;
  private int requestsDone;

  /** Sent, and perhaps still in the library's hands. */
  private int sent;

  private long sentBytes;
  private long bytesSinceProgress;
  private boolean over;

  private record Turn(List<Delivery> deliveries, int handled) {}

  WatchCall(
      WatchHub hub,
      WatchAnswers answers,
      Access access,
      StreamSink<?> sink,
      Consumer<EncodedAnswer> out) {
    this.sink = sink;
    this.answers = answers;
    this.access = access;
    this.out = out;
    this.stream = hub.open(this);
    sink.endThrough(stream::close);
    this.permit = new Permit(access, stream::checkPermissions);
    sink.requestMore(MAX_REQUESTS - 1);
  }

  @Override
  public Client client() {
    return sink.client();
  }

  @Override
  public void message(WatchRequest request) {
    if (judging) {
      held.add(request); // as many as were asked for, at most
    } else {
      handle(request);
    }
  }

  private void handle(WatchRequest request) {
    switch (request.getRequestUnionCase()) {
      case CREATE_REQUEST -> create(request.getCreateRequest());
      case CANCEL_REQUEST -> stream.cancel(request.getCancelRequest().getWatchId());
      case PROGRESS_REQUEST -> stream.requestProgress();
      case REQUESTUNION_NOT_SET -> stream.pass();
    }
  }

  /** W7, at the place that W6 gives it. */
  private void create(WatchCreateRequest request) {
    var spec = spec(request);
    if (request.getStartRevision() < 0) {
      stream.create(spec);
      return;
    }
    judging = true;
    access.identify(
        sink.credentials(),
        sink::resumeAfter,
        error -> judged(() -> open(request, spec, Optional.of(error))),
        session -> judged(() -> open(request, spec, admit(request, session))));
  }

  private Optional<EtcdError> admit(WatchCreateRequest request, AuthSession session) {
    var refusal =
        session.keyPermissions().mayRead(keyOf(request), WireBytes.of(request.getRangeEnd()));
    if (refusal.isEmpty()) {
      permit.grant(session, sink.credentials());
    }
    return refusal;
  }

  @Override
  public Optional<EtcdError> refusal(KeyRange range) {
    return permit.refusal(session -> session.keyPermissions().mayRead(range));
  }

  private void open(WatchCreateRequest request, WatchSpec spec, Optional<EtcdError> refusal) {
    sink.audit(request, refusal);
    refusal.ifPresentOrElse(error -> stream.refuse(text(error)), () -> stream.create(spec));
  }

  private void judged(Runnable then) {
    judging = false;
    then.run();
    while (!judging && !held.isEmpty()) {
      handle(held.remove());
    }
  }

  /** A status as Go prints it. */
  static String text(EtcdError error) {
    return "rpc error: code = %s desc = %s".formatted(goName(error.code()), error.message());
  }

  private static String goName(StatusCode code) {
    var name = new StringBuilder();
    for (var word : code.name().split("_", -1)) {
      name.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
    }
    return name.toString();
  }

  /** W3: no key is the least key there is. */
  private static Bytes keyOf(WatchCreateRequest request) {
    return request.getKey().isEmpty() ? Bytes.wrap(new byte[1]) : WireBytes.of(request.getKey());
  }

  private static WatchSpec spec(WatchCreateRequest request) {
    var filters = request.getFiltersList();
    var options =
        new WatchSpec.Options(
            !filters.contains(WatchCreateRequest.FilterType.NOPUT),
            !filters.contains(WatchCreateRequest.FilterType.NODELETE),
            request.getPrevKv(),
            request.getProgressNotify(),
            request.getFragment());
    var range = KeyRange.of(keyOf(request), WireBytes.of(request.getRangeEnd()));
    return new WatchSpec(request.getWatchId(), range, request.getStartRevision(), options);
  }

  /** W18: the client may listen on. */
  @Override
  public void halfClosed() {}

  @Override
  public void ended() {
    over = true;
    turns.clear();
    waiting.clear();
    fragments.clear();
    held.clear();
    permit.close();
  }

  @Override
  public boolean followsChanges() {
    return true;
  }

  @Override
  public void writable() {
    pass();
  }

  @Override
  public void deliver(List<Delivery> deliveries, int handled) {
    turns.add(new Turn(deliveries, handled));
    if (!announced.getAndSet(true)) {
      sink.resume(this::takeTurns);
    }
  }

  @Override
  public void evicted() {
    sink.resume(() -> sink.fail(StatusCode.UNAVAILABLE, EVICTED));
  }

  @Override
  public void failed(RuntimeException cause) {
    sink.resume(() -> readFailed(StorageError.of(cause).callError()));
  }

  /** Clients resume a watch on another member after UNAVAILABLE. */
  private void readFailed(EtcdError error) {
    sink.fail(
        error == EtcdError.MEMBER_CORRUPT ? StatusCode.UNAVAILABLE : error.code(), error.message());
  }

  private void takeTurns() {
    announced.set(false); // before looking: what comes from now on is announced anew
    for (var turn = turns.poll(); turn != null; turn = turns.poll()) {
      requestsDone += turn.handled();
      waiting.addAll(turn.deliveries());
    }
    pass();
  }

  private void pass() {
    while (hasNext() && sink.isWritable()) {
      if (bytesSinceProgress >= PROGRESS_BYTES) {
        bytesSinceProgress = 0;
        stream.progressed();
      }
      if (fragments.isEmpty()) {
        var next = waiting.remove();
        sent += next.deliveries();
        sentBytes += next.bytes();
        var delivery = next.delivery();
        if (delivery instanceof Delivery.LargeRevision revision) {
          large = answers.reader(revision);
          break;
        }
        if (delivery instanceof Delivery.Revoked revoked && Permit.needsLogin(revoked.reason())) {
          sink.fail(StatusCode.UNAVAILABLE, LOGIN_NEEDED);
          return;
        }
        answers.of(delivery, fragments::add);
      }
      var answer = fragments.remove();
      bytesSinceProgress += answer.size();
      out.accept(answer);
    }
    if (over || !sink.isWritable()) {
      return;
    }
    if (large != null) {
      if (!readsPage) {
        readsPage = true;
        sink.readResponse(large.nextPage(), this::take, this::readFailed);
      }
      return;
    }
    if (sent > 0) {
      stream.taken(sent, sentBytes);
      sent = 0;
      sentBytes = 0;
    }
    // A client that does not listen is not heard either: answers to it would pile up.
    if (requestsDone > 0) {
      sink.requestMore(requestsDone);
      requestsDone = 0;
    }
  }

  private boolean hasNext() {
    return !fragments.isEmpty() || (large == null && !waiting.isEmpty());
  }

  private void take(Page page) {
    readsPage = false;
    switch (page) {
      case Page.Failed(var code, var message) -> sink.fail(code, message);
      case Page.Read(var read, boolean last) -> {
        stream.progressed();
        fragments.addAll(read);
        large = last ? null : large;
        pass();
      }
    }
  }

  /** Excludes the responses that were sent, which the transport charges. */
  @Override
  public long stateBytes() {
    long bytes = stream.heldBytes() - sentBytes;
    for (var fragment : fragments) {
      bytes += fragment.size();
    }
    return STREAM_BYTES + Math.max(0, bytes);
  }
}
