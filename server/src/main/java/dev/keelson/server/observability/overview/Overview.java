package dev.keelson.server.observability.overview;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import dev.keelson.api.console.ClusterRequest;
import dev.keelson.api.console.ClusterResponse;
import dev.keelson.api.console.MemberReport;
import dev.keelson.api.console.WatcherState;
import dev.keelson.api.console.WatchersRequest;
import dev.keelson.api.console.WatchersResponse;
import dev.keelson.api.peer.PeerQuery.Topic;
import dev.keelson.machine.work.ReportingRound;
import dev.keelson.machine.work.Worker;
import dev.keelson.server.api.inspect.ClusterInsight;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.observability.overview.ClusterPicture.Heard;
import dev.keelson.server.replication.PeerSurvey.Reply;
import dev.keelson.server.replication.PeerSurvey.Status;
import dev.keelson.server.state.watch.WatcherListing;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Samples this member once a second, reports its state to peers, and combines the reports of all
 * members for clients ("keelson-overview").
 */
public final class Overview extends ReportingRound implements ClusterInsight, AutoCloseable {
  private static final int MAX_QUEUED = 64;

  /** Leaves a peer's response time to arrive within its second. */
  private static final long LISTING_MILLIS = 800;

  private final OverviewSources sources;
  private final MemberReporter reporter;
  private final Worker worker;
  private final BlockingQueue<Runnable> tasks = new ArrayBlockingQueue<>(MAX_QUEUED);
  private final Executor thread = this::enqueue;
  private long sampledSecond;

  /**
   * Not started yet.
   *
   * @param failed is called if the worker ends before it was closed
   */
  public Overview(OverviewSources sources, Consumer<Throwable> failed, Worker worker) {
    super(failed);
    this.sources = sources;
    this.reporter = new MemberReporter(sources);
    this.worker = worker;
    this.sampledSecond = sources.epochMillis().getAsLong() / 1_000;
  }

  public void start() {
    sources
        .survey()
        .serve(
            Topic.CLUSTER,
            thread,
            request -> reporter.report(ClusterRequest.parseFrom(request)).toByteString());
    sources.survey().serve(Topic.WATCHERS, thread, this::watchersForPeer);
    worker.start(this);
  }

  private void enqueue(Runnable task) {
    if (!tasks.offer(task)) {
      throw new RejectedExecutionException("the overview's queue is full");
    }
    worker.wake();
  }

  @Override
  public CompletableFuture<ClusterResponse> cluster(ClusterRequest request) {
    long askedMillis = sources.epochMillis().getAsLong();
    return CompletableFuture.supplyAsync(() -> reporter.report(request), thread)
        .thenCombineAsync(
            sources.survey().askOthers(Topic.CLUSTER, request.toByteString()),
            (own, replies) -> combine(request, own, replies, askedMillis),
            thread);
  }

  private ClusterResponse combine(
      ClusterRequest request, MemberReport own, List<Reply> replies, long askedMillis) {
    long now = Math.max(askedMillis, sources.epochMillis().getAsLong());
    var heard = new ArrayList<Heard>();
    self().ifPresent(self -> heard.add(new Heard(self, Status.ANSWERED, Optional.of(own), 0)));
    for (var reply : replies) {
      var report = parse(reply, MemberReport.parser());
      // The peer read its clock at some time during the survey.
      long there = report.map(MemberReport::getNowMillis).orElse(now);
      double skew = (there - Math.clamp(there, askedMillis, now)) / 1e3;
      var status =
          report.isEmpty() && reply.status() == Status.ANSWERED ? Status.FAILED : reply.status();
      heard.add(new Heard(reply.member(), status, report, skew));
    }
    try (var view = sources.member().store().openView()) {
      return new ClusterPicture(own, heard, sources.member().store().quotas().rules().clients())
          .response(request.getSeriesSeconds())
          .setCompactRevision(Math.max(0, view.compactRevision()))
          .build();
    }
  }

  private Optional<Member> self() {
    var member = sources.member();
    return member.store().members().table().find(member.identity().memberId());
  }

  private static <T> Optional<T> parse(Reply reply, Parser<T> parser) {
    try {
      return reply.status() == Status.ANSWERED
          ? Optional.of(parser.parseFrom(reply.body()))
          : Optional.empty();
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty();
    }
  }

  @Override
  public CompletableFuture<WatchersResponse> watchers(WatchersRequest request) {
    return sources
        .survey()
        .askOthers(Topic.WATCHERS, request.toByteString())
        .thenCombineAsync(
            ownWatchers(request),
            (replies, own) -> {
              var all = WatchersResponse.newBuilder();
              self().ifPresent(self -> add(all, self, own));
              for (var reply : replies) {
                add(all, reply.member(), parse(reply, WatchersResponse.parser()));
              }
              var first =
                  all.getWatchersList().stream()
                      .sorted(WatcherListing.MOST_LAG_FIRST)
                      .limit(request.getLimit())
                      .toList();
              return all.clearWatchers().addAllWatchers(first).build();
            },
            thread);
  }

  private static void add(
      WatchersResponse.Builder all, Member member, Optional<WatchersResponse> listed) {
    if (listed.isEmpty()) {
      all.addMissingMembers(member.nameOrId());
      return;
    }
    all.setTotal(all.getTotal() + listed.get().getTotal());
    for (WatcherState watcher : listed.get().getWatchersList()) {
      all.addWatchers(watcher.toBuilder().setMember(member.nameOrId()));
    }
  }

  private CompletableFuture<Optional<WatchersResponse>> ownWatchers(WatchersRequest request) {
    return sources
        .watches()
        .list(request)
        .orTimeout(LISTING_MILLIS, TimeUnit.MILLISECONDS)
        .handle((listed, unused) -> Optional.ofNullable(listed));
  }

  private ByteString watchersForPeer(ByteString request) throws IOException {
    return ownWatchers(WatchersRequest.parseFrom(request))
        .join()
        .orElseThrow(() -> new IOException("the watch thread is busy"))
        .toByteString();
  }

  @Override
  public long run() {
    long now = sources.epochMillis().getAsLong();
    if (now / 1_000 != sampledSecond) {
      sampledSecond = now / 1_000;
      reporter.sample(now);
    }
    var task = tasks.poll();
    if (task != null) {
      task.run();
      return 0;
    }
    return TimeUnit.MILLISECONDS.toNanos(1_000 - now % 1_000);
  }

  @Override
  public boolean hasWork() {
    return !tasks.isEmpty();
  }

  @Override
  public void close() {
    worker.close();
  }
}
