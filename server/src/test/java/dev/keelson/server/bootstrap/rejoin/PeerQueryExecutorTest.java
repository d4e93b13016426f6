package dev.keelson.server.bootstrap.rejoin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.machine.work.Workers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class PeerQueryExecutorTest {
  @Test
  void refusedThreadOnlyDelaysTheQueries() {
    var worker = new ManualWorker();
    var refuses = new AtomicBoolean(true);
    Workers plain = _ -> worker;
    var workers =
        plain.wrapping(
            (_, round) -> {
              if (refuses.get()) {
                throw new RejectedExecutionException("failed to start a thread");
              }
              return round;
            });
    List<String> events = new CopyOnWriteArrayList<>();
    try (var queries = new PeerQueryExecutor(workers, (_, _) -> events.add("member failed"))) {
      queries.execute(() -> events.add("first"));
      queries.execute(() -> events.add("second"));
      assertThat(events).isEmpty();

      refuses.set(false);
      await().atMost(Duration.ofMinutes(2)).until(worker::isStarted);
      worker.runAll();

      assertThat(events).containsExactly("first", "second");
    }
  }
}
