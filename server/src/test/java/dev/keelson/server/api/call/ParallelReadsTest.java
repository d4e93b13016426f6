package dev.keelson.server.api.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.keelson.machine.testing.ManualClock;
import dev.keelson.machine.work.WorkerThreads;
import dev.keelson.server.support.ReadWorkers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ParallelReadsTest {
  private final ManualClock clock = new ManualClock();

  private final AtomicInteger done = new AtomicInteger();
  private final ReadWorkers workers = new ReadWorkers(new WorkerThreads(), "test-", _ -> {});

  @AfterEach
  void close() {
    workers.close();
  }

  @Test
  void fastReadsStayOnTheirThread() {
    var requests = new ArrayList<Runnable>();

    new ParallelReads(requests::add, clock).runAll(Collections.nCopies(50, done::incrementAndGet));

    assertThat(done).hasValue(50);
    assertThat(requests).isEmpty();
  }

  @Test
  void slowReadsOverlap() {
    var begun = new AtomicInteger();
    Runnable meeting =
        () -> {
          begun.incrementAndGet();
          await().until(() -> begun.get() == 8);
          done.incrementAndGet();
        };

    new ParallelReads(workers, clock).runAll(afterSlowOnes(8, meeting));

    assertThat(done).hasValue(8);
  }

  @Test
  void listDoesNotWaitForBusyWorkers() {
    new ParallelReads(_ -> {}, clock).runAll(afterSlowOnes(8, done::incrementAndGet));

    assertThat(done).hasValue(8);
  }

  @Test
  void failureOnAnotherThreadReachesTheCaller() {
    var caller = Thread.currentThread();
    Runnable read =
        () -> {
          if (!Thread.currentThread().equals(caller)) {
            done.incrementAndGet();
            throw new IllegalStateException("corrupt");
          }
          await().until(() -> done.get() > 0);
        };

    assertThatThrownBy(() -> new ParallelReads(workers, clock).runAll(afterSlowOnes(2, read)))
        .hasMessage("corrupt");
  }

  private List<Runnable> afterSlowOnes(int count, Runnable read) {
    Runnable slow = () -> clock.advance(1_000_000);
    var reads = new ArrayList<>(List.of(slow, slow));
    reads.addAll(Collections.nCopies(count, read));
    return reads;
  }
}
