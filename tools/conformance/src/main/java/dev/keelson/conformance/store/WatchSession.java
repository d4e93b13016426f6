package dev.keelson.conformance.store;

import dev.keelson.api.etcdserverpb.WatchCancelRequest;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchProgressRequest;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.mvccpb.Event;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One Watch stream. Every response is checked for the cluster, the member and the term (W1). Not
 * thread-safe.
 */
public final class WatchSession implements AutoCloseable {
  /** The watch_id of answers for the whole stream, and of refused creations. */
  public static final long NONE = -1;

  /** Ids of the watchers that {@link #expectSilence} adds: no case uses such large ones. */
  private static final long FIRST_FENCE = 1L << 40;

  private final Duplex<WatchRequest, WatchResponse> stream;
  private long fences = FIRST_FENCE;

  private WatchSession(Duplex<WatchRequest, WatchResponse> stream) {
    this.stream = stream;
  }

  static WatchSession open(Channel channel, Metadata headers) {
    return new WatchSession(Duplex.open(channel, WatchGrpc.getWatchMethod(), headers));
  }

  /** A client that reads one response and then stops, until {@link #readOn}. */
  static WatchSession openStalled(Channel channel) {
    var session =
        new WatchSession(Duplex.openUnread(channel, WatchGrpc.getWatchMethod(), new Metadata()));
    session.stream.read(1);
    return session;
  }

  public void send(WatchCreateRequest.Builder request) {
    stream.send(WatchRequest.newBuilder().setCreateRequest(request).build());
  }

  /** Creates a watcher; the next response must confirm that. */
  public WatchResponse create(WatchCreateRequest.Builder request) {
    WatchResponse created = answerToCreate(request);
    Expect.isFalse(created.getCanceled(), "the creation was refused: " + created.getCancelReason());
    return created;
  }

  /** Expects the next response to refuse this watcher for this reason, without effect on others. */
  public void refuse(WatchCreateRequest.Builder request, String reason) {
    WatchResponse refused = answerToCreate(request);
    Expect.isTrue(refused.getCanceled(), "the creation is refused");
    Expect.equal(NONE, refused.getWatchId(), "watch_id of a refused creation");
    Expect.equal(reason, refused.getCancelReason(), "cancel_reason");
    Expect.equal(0, refused.getCompactRevision(), "compact_revision of a refused creation");
  }

  public void sendCancel(long watchId) {
    stream.send(
        WatchRequest.newBuilder()
            .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(watchId))
            .build());
  }

  /** Cancels a watcher; the next response must confirm that. */
  public WatchResponse cancel(long watchId) {
    sendCancel(watchId);
    WatchResponse canceled = next();
    Expect.isTrue(canceled.getCanceled(), "canceled flag of a cancellation");
    Expect.isFalse(canceled.getCreated(), "created flag of a cancellation");
    Expect.equal(watchId, canceled.getWatchId(), "watch_id of the cancellation");
    Expect.equal("", canceled.getCancelReason(), "cancel_reason");
    Expect.equal(0, canceled.getEventsCount(), "events of the cancellation");
    return canceled;
  }

  public void sendProgressRequest() {
    stream.send(
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build());
  }

  /** Requests the progress of the stream; the next response must have it. */
  public long progress() {
    sendProgressRequest();
    WatchResponse progress = next();
    checkProgress(progress, NONE);
    return progress.getHeader().getRevision();
  }

  public WatchResponse next() {
    return checked(stream.next());
  }

  public Optional<WatchResponse> next(Duration within) {
    return stream.next(within).map(WatchSession::checked);
  }

  /** Expects events of this watcher in the next response. */
  public WatchResponse nextEvents(long watchId) {
    WatchResponse response = next();
    Expect.isFalse(response.getCreated(), "created flag of an event response");
    Expect.isFalse(response.getCanceled(), "canceled flag of an event response");
    Expect.equal(watchId, response.getWatchId(), "watch_id of the events");
    Expect.isTrue(response.getEventsCount() > 0, "there are events in the response");
    return response;
  }

  /** The next event, which must be alone in its response and for this watcher. */
  public Event nextEvent(long watchId) {
    WatchResponse response = nextEvents(watchId);
    Expect.equal(1, response.getEventsCount(), "events in the response");
    return response.getEvents(0);
  }

  /** Reads this many events of the watcher, however they are distributed over responses. */
  public List<Event> events(long watchId, int count) {
    var events = new ArrayList<Event>();
    while (events.size() < count) {
      events.addAll(nextEvents(watchId).getEventsList());
    }
    Expect.equal(count, events.size(), "events");
    return events;
  }

  /**
   * Expects that nothing is under way to this client: the event of a change made now, of a key with
   * a new watcher, must be the next to arrive. It would come after anything older (W13).
   */
  public void expectSilence(Store store, Keys keys) {
    long id = fences++;
    create(keys.watch("fence/").setWatchId(id));
    store.put(keys.put("fence/", "1"));
    Expect.equal(keys.at("fence/"), nextEvent(id).getKv().getKey(), "key of the next event");
    cancel(id);
  }

  public void halfClose() {
    stream.halfClose();
  }

  /** Resumes reading. */
  public void readOn() {
    stream.readOn();
  }

  public Status end(Duration within) {
    return stream.end(within);
  }

  @Override
  public void close() {
    stream.close();
  }

  public static void checkProgress(WatchResponse response, long watchId) {
    Expect.equal(watchId, response.getWatchId(), "watch_id of a progress response");
    Expect.equal(0, response.getEventsCount(), "events in a progress response");
    Expect.isFalse(response.getCreated(), "created, in a progress response");
    Expect.isFalse(response.getCanceled(), "canceled, in a progress response");
  }

  private WatchResponse answerToCreate(WatchCreateRequest.Builder request) {
    send(request);
    WatchResponse created = next();
    Expect.isTrue(created.getCreated(), "created flag of a creation response");
    Expect.equal(0, created.getEventsCount(), "events in a creation response");
    return created;
  }

  private static WatchResponse checked(WatchResponse response) {
    Expect.isTrue(response.getHeader().getClusterId() != 0, "the header names the cluster");
    Expect.isTrue(response.getHeader().getMemberId() != 0, "the header names the member");
    Expect.isTrue(response.getHeader().getRaftTerm() > 0, "the header has the term");
    return response;
  }
}
