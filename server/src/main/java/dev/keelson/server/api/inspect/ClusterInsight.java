package dev.keelson.server.api.inspect;

import dev.keelson.api.console.ClusterRequest;
import dev.keelson.api.console.ClusterResponse;
import dev.keelson.api.console.WatchersRequest;
import dev.keelson.api.console.WatchersResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;

/**
 * What all members report about themselves. Thread-safe. The methods do not block. They throw, or
 * their results fail with, {@link RejectedExecutionException} if too many calls are waiting.
 */
public interface ClusterInsight {
  CompletableFuture<ClusterResponse> cluster(ClusterRequest request);

  /** The response has no header. */
  CompletableFuture<WatchersResponse> watchers(WatchersRequest request);
}
