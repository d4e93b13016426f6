package dev.keelson.client;

import dev.keelson.api.etcdserverpb.WatchCancelRequest;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchProgressRequest;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.client.Watch.State;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * One call of the Watch service. The server gives each watch a new id, which is never used again.
 * Confined to the loop.
 */
final class WatchCall extends ClientCall.Listener<WatchResponse> {
  /** Without progress, a quiet watch would resume at a revision that is compacted by then. */
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(3);

  /** The watch ID of a progress response for all watches. */
  private static final long ALL_WATCHES = -1;

  private final WatchStreams streams;
  private final Calls calls;
  private final @Nullable Position history;
  private final Link link;
  private final StreamGuard guard;
  private final String token;
  private final ClientCall<WatchRequest, WatchResponse> call;
  private final Map<Long, Watch> active = new HashMap<>();
  private final Queue<Watch> creating = new ArrayDeque<>();
  private long lastAnswerNanos;
  private boolean reportsProgress;
  private long progressRequests;
  private long progressResponses;

  /**
   * @param history of the cluster just before this call; null if the lookup was refused
   */
  WatchCall(
      WatchStreams streams, Calls calls, Link link, String token, @Nullable Position history) {
    this.streams = streams;
    this.calls = calls;
    this.history = history;
    this.link = link;
    this.guard = new StreamGuard(calls, link, () -> abandon(link.name() + " does not respond"));
    this.token = token;
    this.call = calls.stream(link, WatchGrpc.getWatchMethod());
  }

  void start() {
    lastAnswerNanos = calls.loop().nanoTime();
    call.start(this, Calls.headers(token, true));
    call.request(1);
    guard.start();
    calls.loop().after(PROGRESS_INTERVAL, this::requestProgress);
  }

  Link link() {
    return link;
  }

  String token() {
    return token;
  }

  void stop() {
    guard.stop();
  }

  void close() {
    stop();
    call.cancel("no watches left on the stream", null);
  }

  /** The watch with the largest request among those that the server has not responded to. */
  Optional<Watch> largestRequest() {
    return creating.stream()
        .max(Comparator.comparingInt(watch -> watch.createRequest().getSerializedSize()));
  }

  private void requestProgress() {
    if (!streams.isCurrent(this)) {
      return;
    }
    if (reportsProgress) {
      progressRequests++;
      var request = WatchProgressRequest.getDefaultInstance();
      call.sendMessage(WatchRequest.newBuilder().setProgressRequest(request).build());
      calls.loop().after(PROGRESS_INTERVAL, this::requestProgress);
      return;
    }
    var unused =
        calls
            .start(ProgressSupport.check(link.name(), createTimeout()))
            .whenComplete(
                (supported, failure) ->
                    calls
                        .loop()
                        .later(() -> checkedProgress(failure == null && supported, failure)));
  }

  private void checkedProgress(boolean supported, @Nullable Throwable failure) {
    reportsProgress = supported;
    if (supported) {
      requestProgress();
    } else if (Failures.isTemporary(failure)) {
      calls.loop().after(PROGRESS_INTERVAL, this::requestProgress);
    }
  }

  void create(Watch watch) {
    if (history != null && !watch.joins(history)) {
      abandon("the cluster may have been restored"); // the next lookup shows which one is outdated
      return;
    }
    if (creating.isEmpty()) {
      lastAnswerNanos = calls.loop().nanoTime();
      calls.loop().after(createTimeout(), this::checkSilence);
    }
    watch.state(State.CREATING);
    watch.earlierProgressRequests = progressRequests;
    creating.add(watch);
    guard.expect();
    call.sendMessage(WatchRequest.newBuilder().setCreateRequest(watch.createRequest()).build());
  }

  void cancel(long id) {
    active.remove(id);
    var cancel = WatchCancelRequest.newBuilder().setWatchId(id);
    call.sendMessage(WatchRequest.newBuilder().setCancelRequest(cancel).build());
  }

  /** Gives up a stream that has been silent for too long, as that of a hung member is. */
  private void checkSilence() {
    if (!streams.isCurrent(this) || creating.isEmpty()) {
      return;
    }
    if (calls.loop().nanoTime() - lastAnswerNanos >= createTimeout().toNanos()) {
      abandon("watch creation timed out after " + createTimeout());
    } else {
      calls.loop().after(createTimeout(), this::checkSilence);
    }
  }

  private Duration createTimeout() {
    return calls.config().timing().readAttempt();
  }

  void abandon(String why) {
    call.cancel(why, null);
    streams.broken(this, Status.CANCELLED.withDescription(why));
  }

  @Override
  public void onMessage(WatchResponse message) {
    calls
        .loop()
        .execute(
            () -> {
              if (streams.isCurrent(this)) {
                received(message);
                guard.heard(!creating.isEmpty());
                call.request(1);
              }
            });
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    calls.loop().later(() -> streams.broken(this, status));
  }

  private void received(WatchResponse message) {
    lastAnswerNanos = calls.loop().nanoTime();
    if (message.getCreated()) {
      created(message);
      return;
    }
    if (message.getWatchId() == ALL_WATCHES && !message.getCanceled()) {
      long revision = message.getHeader().getRevision();
      progressResponses++;
      // A response may be older than a watch, and then says nothing about that watch. The server
      // can skip requests, so the n-th response is for the n-th request or a later one.
      active.values().stream()
          .filter(
              watch ->
                  watch.createdAt() < revision || watch.earlierProgressRequests < progressResponses)
          .forEach(watch -> watch.progress(revision));
      return;
    }
    Watch watch = active.get(message.getWatchId());
    if (watch == null) {
      return; // it was removed; if it returns, it gets these events again
    }
    if (message.getCanceled()) {
      canceled(watch, message);
    } else if (message.getEventsCount() == 0) {
      watch.progress(message.getHeader().getRevision());
    } else {
      watch.events(message.getEventsList(), message.getFragment());
      if (watch.isFull() && !message.getFragment()) {
        streams.leave(watch, State.PARKED);
        unparkIfRoom(watch);
      }
    }
  }

  /**
   * Resumes a watch at once if the subscriber took everything before it could see that the watch
   * was parked.
   */
  private void unparkIfRoom(Watch watch) {
    if (watch.hasRoom()) {
      streams.unpark(watch);
    }
  }

  private void created(WatchResponse message) {
    if (history != null && history.isInOtherCluster(message.getHeader().getClusterId())) {
      abandon("the member belongs to another cluster");
      return;
    }
    Watch watch = creating.remove(); // W1: answered in the order of the requests
    if (message.getCanceled()) {
      if (watch.state() == State.CREATING) {
        streams.refused(this, watch, message.getCancelReason());
      }
      return;
    }
    streams.succeeded();
    link.succeeded();
    if (watch.state() == State.CREATING) {
      active.put(message.getWatchId(), watch);
      watch.active(message.getWatchId(), message.getHeader().getRevision());
    } else {
      cancel(message.getWatchId());
    }
  }

  private void canceled(Watch watch, WatchResponse message) {
    active.remove(message.getWatchId());
    watch.state(State.WAITING);
    if (message.getCompactRevision() != 0) {
      cancel(message.getWatchId()); // W25: frees the id
      streams.fail(
          watch,
          new CompactedException(
              message.getCompactRevision(),
              "watch failed: history has been compacted before revision "
                  + message.getCompactRevision()));
    } else if (!message.getCancelReason().isEmpty()) {
      streams.refused(this, watch, message.getCancelReason());
    } else {
      abandon("the server cancelled a watch without giving a reason");
    }
  }
}
