package dev.keelson.server.api.inspect;

import dev.keelson.api.console.ClusterRequest;
import dev.keelson.api.console.ClusterResponse;
import dev.keelson.api.console.WatchersRequest;
import dev.keelson.api.console.WatchersResponse;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.api.call.Right;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/** {@code Inspect.Cluster} and {@code Inspect.Watchers}, which ask all members. */
public record ClusterCalls(ClusterInsight insight, Supplier<ResponseHeader> headers) {
  private static final int MAX_SERIES_SECONDS = 24 * 3_600;
  private static final int DEFAULT_ROWS = 200;
  private static final int MAX_ROWS = 1_000;
  private static final int MAX_FILTER_BYTES = 64 << 10;

  public List<ApiMethod<?, ?>> methods() {
    return List.of(
        InspectCalls.declare(InspectGrpc.getClusterMethod(), Right.ADMIN, this::cluster),
        InspectCalls.declare(InspectGrpc.getWatchersMethod(), Right.ADMIN, this::watchers));
  }

  /** The number of rows for a request's limit, which is unsigned. */
  static int rows(int limit) {
    return limit == 0 ? DEFAULT_ROWS : (int) Math.min(Integer.toUnsignedLong(limit), MAX_ROWS);
  }

  private void cluster(ClusterRequest request, CallContext call, Answer<ClusterResponse> answer) {
    if (Integer.toUnsignedLong(request.getSeriesSeconds()) > MAX_SERIES_SECONDS) {
      answer.fail(
          StatusCode.INVALID_ARGUMENT, "series_seconds must be at most " + MAX_SERIES_SECONDS);
      return;
    }
    // Unknown fields may be large, and would be sent to all peers.
    var known =
        ClusterRequest.newBuilder()
            .setSeriesSeconds(request.getSeriesSeconds())
            .setBackupSpans(request.getBackupSpans())
            .build();
    respond(() -> insight.cluster(known), call, answer);
  }

  private void watchers(
      WatchersRequest request, CallContext call, Answer<WatchersResponse> answer) {
    if (request.getSerializedSize() > MAX_FILTER_BYTES) {
      answer.fail(StatusCode.INVALID_ARGUMENT, "key and client must be at most 64 KiB together");
      return;
    }
    var limited = request.toBuilder().setLimit(rows(request.getLimit())).build();
    respond(
        () ->
            insight
                .watchers(limited)
                .thenApply(all -> all.toBuilder().setHeader(headers.get()).build()),
        call,
        answer);
  }

  private static <R> void respond(
      Supplier<CompletableFuture<R>> work, CallContext call, Answer<R> answer) {
    if (!call.hasResponseMemory()) {
      answer.fail(EtcdError.REQUEST_TOO_MANY_REQUESTS);
      return;
    }
    var result = CompletableFuture.completedFuture(work).thenCompose(Supplier::get);
    call.whenComplete(result, (unused, ignored) -> finish(result, answer));
  }

  private static <R> void finish(CompletableFuture<R> result, Answer<R> answer) {
    try {
      answer.success(result.join());
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof RejectedExecutionException)) {
        // The call logs it, and stops the member if the store is corrupt.
        throw e.getCause() instanceof RuntimeException cause ? cause : e;
      }
      answer.fail(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    }
  }
}
