package dev.keelson.server.observability.watchdog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.machine.work.Round;
import dev.keelson.server.cluster.NotReadyReason;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Who is told of, and who is not; looks are made by hand. */
@Tag("OV-oom")
class WatchdogTest {
  private static final int PATIENCE = 10;
  private static final long SECOND = 1_000_000_000;

  private final List<ManualWorker> manual = new ArrayList<>();
  private final WatchedWorkers workers =
      new WatchedWorkers(
          _ -> {
            manual.add(new ManualWorker());
            return manual.getLast();
          });
  private final List<Runnable> asked = new ArrayList<>();
  private final Watchdog watchdog =
      new Watchdog(
          workers,
          task -> {
            asked.add(task);
            return 1;
          },
          PATIENCE,
          cause -> {
            throw new AssertionError(cause);
          },
          new ManualWorker());

  @Test
  void aRoundThatDoesNotEndIsToldUntilItDoes() {
    var apply = start("keelson-apply", Round.WHEN_WOKEN);
    // Looks that are made within the round: it does not end before them.
    apply.work = () -> look(PATIENCE);
    apply.worker.run();
    assertThat(watchdog.stalls()).as("not longer than the patience").isEmpty();

    apply.work =
        () -> {
          look(PATIENCE + 2);
          assertThat(watchdog.stalls())
              .containsExactly(new Stall("keelson-apply", true, PATIENCE + 1));
          assertThat(watchdog.reason().map(NotReadyReason::healthText))
              .hasValue("no progress: keelson-apply for " + (PATIENCE + 1) + " s");
        };
    apply.worker.run();
    look(1);

    assertThat(watchdog.stalls()).isEmpty();
    assertThat(watchdog.reason()).isEmpty();
  }

  @Test
  void aLongRoundThatMakesProgressIsNotStalled() {
    var apply = start("keelson-apply", Round.WHEN_WOKEN);
    apply.work =
        () -> {
          for (int i = 0; i < 10; i++) {
            apply.steps++;
            look(PATIENCE);
            assertThat(watchdog.stalls()).isEmpty();
          }
          look(2);
          assertThat(watchdog.stalls()).hasSize(1);
        };
    apply.worker.run();
  }

  @Test
  void whoSleepsUntilWokenMaySleep() {
    start("keelson-apply", Round.WHEN_WOKEN).worker.run();

    look(1_000);

    assertThat(watchdog.stalls()).isEmpty();
  }

  @Test
  void whoDoesNotWakeWhenItsTimeHasComeIsTold() {
    start("keelson-replica", 5 * SECOND).worker.run();

    look(1 + 5 + PATIENCE);
    assertThat(watchdog.stalls()).isEmpty();
    look(1);

    assertThat(watchdog.stalls()).extracting(Stall::worker).contains("keelson-replica");
  }

  /** As after SIGSTOP: however long it took, it was one look. */
  @Test
  void whoGetsOnBetweenTwoLooksIsNeverTold() {
    var replica = start("keelson-replica", SECOND / 10);

    for (int i = 0; i < 100; i++) {
      replica.worker.run();
      look(PATIENCE);
    }

    assertThat(watchdog.stalls()).isEmpty();
  }

  @Test
  void whoWorksBehindTheOthersMayTakeLongerAndEndsNoService() {
    var upkeep = start("keelson-upkeep", Round.WHEN_WOKEN);
    upkeep.work =
        () -> {
          look(6 * PATIENCE + 1);
          assertThat(watchdog.stalls()).isEmpty();
          look(1);
          assertThat(watchdog.stalls()).extracting(Stall::core).containsExactly(false);
          assertThat(watchdog.reason()).isEmpty();
        };
    upkeep.worker.run();
  }

  @Test
  void whoHasEndedIsForgotten() {
    var apply = start("keelson-apply", Round.WHEN_WOKEN);
    var lease = start("keelson-lease", SECOND);
    lease.worker.run();
    apply.worker.close();
    lease.worker.fail(new IllegalStateException("planted"));

    look(100);

    assertThat(watchdog.stalls()).isEmpty();
    assertThat(workers.watched()).isEmpty();
  }

  @Test
  void socketsThatDoNotAnswerAreToldUntilTheyDo() {
    watchdog.run();
    watchdogRuns(PATIENCE);
    assertThat(watchdog.stalls()).isEmpty();
    watchdogRuns(1);
    assertThat(watchdog.reason()).isPresent();
    assertThat(asked).as("they are asked once").hasSize(1);

    asked.getFirst().run();
    watchdogRuns(1);

    assertThat(watchdog.stalls()).isEmpty();
    assertThat(asked).hasSize(2);
  }

  private Sleeper start(String name, long sleepNanos) {
    var sleeper = new Sleeper(sleepNanos);
    workers.worker(name).start(sleeper);
    sleeper.worker = manual.getLast();
    return sleeper;
  }

  private void look(int times) {
    for (int i = 0; i < times; i++) {
      asked.forEach(Runnable::run);
      watchdog.run();
    }
  }

  private void watchdogRuns(int times) {
    for (int i = 0; i < times; i++) {
      watchdog.run();
    }
  }

  /** Does its work, and sleeps for a while. */
  private static final class Sleeper implements Round {
    private final long nanos;
    private ManualWorker worker = new ManualWorker();
    private Runnable work = () -> {};
    private long steps;

    Sleeper(long nanos) {
      this.nanos = nanos;
    }

    @Override
    public long run() {
      work.run();
      return nanos;
    }

    @Override
    public long steps() {
      return steps;
    }

    @Override
    public boolean hasWork() {
      return false;
    }

    @Override
    public void failed(Throwable cause) {}
  }
}
