package dev.keelson.machine.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class EventLoopWorkerTest extends WorkerContract {
  private static final ScheduledExecutorService LOOP = Executors.newSingleThreadScheduledExecutor();

  EventLoopWorkerTest() {
    super(new WorkerThreads().worker("test-worker", LOOP));
  }

  @AfterAll
  static void endLoop() {
    LOOP.shutdownNow();
  }

  @Test
  void otherTasksRunBetweenRoundsThatNeverRest() {
    round.wishNanos = 0;
    worker.start(round);
    await().atMost(HANGS).until(() -> round.runs.get() > 100);

    assertThat(LOOP.submit(() -> true)).succeedsWithin(HANGS);
    worker.close();
  }

  /** A transport that cannot listen ends its loop before the member closes its workers. */
  @Test
  void itEndsThoughItsLoopHasEndedBefore() {
    var loop = Executors.newSingleThreadScheduledExecutor();
    var left = new WorkerThreads().worker("left", loop);
    left.start(round);
    await().atMost(HANGS).until(() -> round.runs.get() > 0);
    loop.close();

    left.wake();

    assertThat(left.awaitRound()).isFalse();
    left.close();
    assertThat(round.ends).hasValue(1);
    assertThat(round.failures).hasValue(0);
  }
}
