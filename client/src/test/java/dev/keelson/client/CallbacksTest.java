package dev.keelson.client;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.machine.net.ReservedPort;
import io.grpc.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class CallbacksTest {
  @Test
  void withoutVirtualThreadsTasksShareAFewThreads() {
    var pool = DefaultExecutor.pool();
    var tasks =
        Stream.generate(() -> CompletableFuture.supplyAsync(Thread::currentThread, pool))
            .limit(200)
            .toList();

    assertThat(tasks.stream().map(CompletableFuture::join).distinct()).hasSizeLessThanOrEqualTo(8);
  }

  @Test
  void tasksThatWaitForLaterOnesDoNotDeadlockThePool() {
    var pool = DefaultExecutor.pool();
    var last = new CompletableFuture<String>();
    var waiting =
        Stream.generate(() -> CompletableFuture.supplyAsync(last::join, pool)).limit(20).toList();

    pool.execute(() -> last.complete("done"));

    assertThat(waiting.stream().map(CompletableFuture::join)).containsOnly("done");
  }

  @Test
  void blockedTasksDoNotStarveThePool() throws InterruptedException {
    var pool = DefaultExecutor.pool();
    var started = new CountDownLatch(40);
    var blocker = new Semaphore(0);
    try {
      for (int i = 0; i < 40; i++) {
        pool.execute(
            () -> {
              started.countDown();
              blocker.acquireUninterruptibly();
            });
      }
      assertThat(started.await(60, TimeUnit.SECONDS)).isTrue();
    } finally {
      blocker.release(40);
    }
  }

  @Test
  void aWatchThatFailsWithoutAHandlerIsLogged() {
    var logged = new ArrayList<LogRecord>();
    var logger = Logger.getLogger(WatchListener.class.getName());
    logger.setFilter(record -> !logged.add(record));
    try {
      WatchListener lambda = changes -> {};
      var planted = new IllegalStateException("planted");

      lambda.failed(planted);
      lambda.failed(new ClientClosedException());

      assertThat(logged).extracting(LogRecord::getThrown).containsExactly(planted);
    } finally {
      logger.setFilter(null);
    }
  }

  @Test
  void everyAddedObserverSeesACall() {
    List<String> seen = new CopyOnWriteArrayList<>();
    try (var port = ReservedPort.any();
        var client =
            KeelsonClient.builder()
                .endpoints(port.endpoint())
                .callTimeout(ofMillis(1))
                .addObserver(observer("first", seen))
                .addObserver(observer("second", seen))
                .build()) {
      assertThatThrownBy(() -> client.kv().get("a")).isInstanceOf(UnavailableException.class);

      assertThat(seen).containsExactly("first", "second");
      assertThat(client.connection().state()).isEqualTo(Connection.State.DISCONNECTED);
    }
  }

  @Test
  void anExceptionHasTheCauseOfTheFailure() {
    var cause = new IOException("connection refused");

    assertThat(Failures.of(Status.UNAVAILABLE.withCause(cause), CallKind.WRITE, false))
        .hasCause(cause);
  }

  private static ClientObserver observer(String name, List<String> seen) {
    return new ClientObserver() {
      @Override
      public Observation callStarted(String method) {
        return report -> seen.add(name);
      }
    };
  }
}
