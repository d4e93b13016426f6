package dev.keelson.server.api;

import static org.awaitility.Awaitility.await;

import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.keelson.server.TestCluster;
import dev.keelson.server.WatchClient;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients reconnect to a restarted cluster before it has elected a leader. */
@Tag("full")
class EarlyStreamsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @Test
  @Tag("W1")
  void requestsSentBeforeTheFirstElectionAreNotLost(@TempDir Path directory) throws Exception {
    try (var cluster = new TestCluster(directory, 2, "--election-timeout=2000").startAll()) {
      cluster.client(cluster.awaitLeader()).put("k", "v");
      cluster.client(0).get("k");
      cluster.stop(1);
      cluster.stop(0);
      cluster.start(0);
      var client = cluster.client(0);
      client.range("k", true); // connects

      var watch = WatchClient.withLeader(client.channel(), "k");
      var keepAlive = keepAlive(client.channel());
      client.range("k", true); // arrives after both requests
      cluster.start(1);

      // If the election takes too long, the streams end with an error, which is visible too.
      await().atMost(PATIENCE).until(() -> watch.isCreated() || watch.end().isPresent());
      await().atMost(PATIENCE).until(keepAlive::isDone);
    }
  }

  /** Completes with the first response, or with the end of the stream. */
  private static CompletableFuture<Object> keepAlive(Channel channel) {
    var outcome = new CompletableFuture<Object>();
    var call = channel.newCall(LeaseGrpc.getLeaseKeepAliveMethod(), CallOptions.DEFAULT);
    var headers = new Metadata();
    headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(LeaseKeepAliveResponse response) {
            outcome.complete(response);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            outcome.complete(status);
          }
        },
        headers);
    call.request(1);
    call.sendMessage(LeaseKeepAliveRequest.newBuilder().setID(1).build());
    return outcome;
  }
}
