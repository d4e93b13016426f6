package dev.keelson.machine.work;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class AbandonableWorkerTest {
  @Test
  void closeAbandonsAThreadThatIsBlocked() {
    var never = new CompletableFuture<Void>();
    var ended = new AtomicBoolean();

    runAndClose(
        new WorkerThreads().abandonable("test-worker", Duration.ofMillis(100)),
        () -> {
          never.join();
          ended.set(true);
        });

    assertThat(ended).isFalse();
    never.complete(null);
  }

  /** On a busy machine, a thread with a low priority needs seconds for very little work. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void theLastWorkRunsAtThePriorityOfTheCaller() {
    var ofWorker = new CompletableFuture<String>();
    var worker = new WorkerThreads().abandonable("test-worker", Duration.ofMinutes(1));

    runAndClose(
        worker,
        () -> {
          // A child process would lower the priority.
          ProcessHandle.current()
              .children()
              .filter(child -> !child.info().command().orElse("").endsWith("/java"))
              .forEach(child -> child.onExit().join());
          ofWorker.complete(niceness());
        });

    assertThat(ofWorker).isCompletedWithValue(niceness());
  }

  private static String niceness() {
    try {
      String stat = Files.readString(Path.of("/proc/thread-self/stat"));
      return stat.substring(stat.lastIndexOf(')')).split(" ", -1)[17];
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void runAndClose(Worker worker, Runnable lastWork) {
    var started = new CompletableFuture<Boolean>();
    worker.start(
        new ReportingRound(_ -> {}) {
          @Override
          public long run() {
            started.complete(true);
            return WHEN_WOKEN;
          }

          @Override
          public void end() {
            lastWork.run();
          }
        });
    started.join();
    worker.close();
  }
}
