package dev.keelson.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.machine.work.ForwardingRound;
import dev.keelson.machine.work.WorkerThreads;
import dev.keelson.server.Machine;
import dev.keelson.server.TestCluster;
import dev.keelson.server.replication.ClusterVersionUpdater;
import dev.keelson.server.replication.transport.PeerFilter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JoinProgressTest {
  @TempDir private Path directory;

  @Test
  void newSingleMemberIsReadyOnlyOnceItHasAClusterVersion() throws Exception {
    var decide = new CompletableFuture<Void>();
    var workers =
        new WorkerThreads()
            .wrapping(
                (name, round) ->
                    new ForwardingRound(round) {
                      @Override
                      public long run() {
                        boolean waits =
                            name.equals(ClusterVersionUpdater.WORKER) && !decide.isDone();
                        return waits ? 1_000_000 : super.run();
                      }
                    });
    try (var cluster = new TestCluster(directory, 1);
        var http = HttpClient.newHttpClient()) {
      cluster.start(0, Machine.shared(cluster.config(0), 256 << 20, workers, PeerFilter.OPEN));
      assertThat(cluster.server(0).awaitPublished()).isTrue();
      var ready =
          HttpRequest.newBuilder(
                  URI.create("http://127.0.0.1:" + cluster.clientPort(0) + "/readyz"))
              .build();
      Callable<Integer> status =
          () -> http.send(ready, HttpResponse.BodyHandlers.discarding()).statusCode();

      assertThat(status.call()).isEqualTo(503);
      var serving = new FutureTask<>(cluster.server(0)::awaitServing);
      var waiter = Thread.ofPlatform().start(serving);
      await().until(() -> serving.isDone() || waiter.getState() == Thread.State.TIMED_WAITING);
      assertThat(serving.isDone()).isFalse();

      decide.complete(null);
      assertThat(serving.get()).isTrue();
      assertThat(status.call()).isEqualTo(200);
    }
  }
}
