package dev.keelson.machine.work;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class AbandonableWorkerTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  @Test
  void closeAbandonsAThreadThatIsBlocked() {
    var never = new CompletableFuture<Void>();

    assertThat(isEndedByClose(never::join)).isFalse();

    never.complete(null);
  }

  /** On a busy machine, a thread with a low priority needs seconds for very little work. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void closeWaitsForAThreadThatOnlyNeedsTheProcessor() {
    Runnable work =
        () -> {
          long until = System.nanoTime() + 2 * TIMEOUT.toNanos();
          while (System.nanoTime() - until < 0) {
            Thread.onSpinWait();
          }
        };

    assertThat(isEndedByClose(work)).isTrue();
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void closeWaitsForSeveralSlowCalls() {
    Runnable calls =
        () -> {
          for (int i = 0; i < 10; i++) {
            LockSupport.parkNanos(TIMEOUT.toNanos() / 5);
          }
        };

    assertThat(isEndedByClose(calls)).isTrue();
  }

  @Test
  void closeAbandonsAThreadThatStaysActive() {
    var released = new AtomicBoolean();
    Runnable calls =
        () -> {
          for (int i = 0; i < 600 && !released.get(); i++) {
            LockSupport.parkNanos(TIMEOUT.toNanos() / 5);
          }
        };

    assertThat(isEndedByClose(calls)).isFalse();

    released.set(true);
  }

  private static boolean isEndedByClose(Runnable lastWork) {
    var ended = new AtomicBoolean();
    var worker = new WorkerThread("test-worker", TIMEOUT);
    worker.start(
        new ReportingRound(_ -> {}) {
          @Override
          public long run() {
            return WHEN_WOKEN;
          }

          @Override
          public void end() {
            lastWork.run();
            ended.set(true);
          }
        });
    worker.close();
    return ended.get();
  }
}
