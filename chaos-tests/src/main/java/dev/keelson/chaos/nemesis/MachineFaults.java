package dev.keelson.chaos.nemesis;

import dev.keelson.chaos.harness.Environment;
import dev.keelson.chaos.harness.Machines;
import dev.keelson.chaos.workload.Administration;
import dev.keelson.chaos.workload.Recorder;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** Faults of disks and clocks. */
final class MachineFaults {
  private static final long LITTLE_BYTES = 8 << 20;

  /** A member checks its disk every second: until then it may still report it as full. */
  private static final Duration STAYS_WIDE = Duration.ofSeconds(3);

  private static final Duration UNTIL_A_FLUSH = Duration.ofSeconds(4);
  private static final Duration FOR_EVER = Duration.ofDays(1);
  private static final List<Duration> JUMPS =
      List.of(Duration.ofHours(1), Duration.ofDays(1), Duration.ofDays(3_650));

  private final Environment environment;
  private final Recorder recorder;
  private final Random random;
  private final Duration soon;
  private final IntConsumer startAgain;
  private final Set<Integer> hanging = new HashSet<>();

  /**
   * @param soon how long to wait for a member to serve again
   * @param startAgain starts a member, unless it runs
   */
  MachineFaults(
      Environment environment,
      Recorder recorder,
      Random random,
      Duration soon,
      IntConsumer startAgain) {
    this.environment = environment;
    this.recorder = recorder;
    this.random = random;
    this.soon = soon;
    this.startAgain = startAgain;
  }

  /** Whether a member's syncs hang: only SIGKILL can end it then. */
  boolean hangs(int member) {
    return hanging.contains(member);
  }

  Holding fillDisk() {
    Machines machines = environment.machines();
    int victim = machines.crampedMember();
    long since = recorder.now();
    // With little space left a member refuses writes that grow; with none it may not even write its
    // log.
    machines.fillDisk(random.nextBoolean() ? LITTLE_BYTES : 0);
    return new Holding(
        FaultKind.FILL_DISK,
        "member " + victim,
        since,
        () -> true,
        () -> machines.usableBytes() <= LITTLE_BYTES || !environment.isRunning(victim),
        () -> howItIs(victim),
        () -> {
          machines.emptyDisk();
          awaitSpace(victim);
        });
  }

  private String howItIs(int member) {
    return environment.isRunning(member)
        ? "the member kept running"
        : "the member exited with code " + environment.exitCode(member).orElse(-1);
  }

  /**
   * Does what an operator would: restarts the member if it has stopped, and clears the alarm until
   * it stays away.
   */
  private void awaitSpace(int victim) {
    long[] wideSince = {recorder.now()};
    environment
        .time()
        .await(
            soon,
            () -> {
              startAgain.accept(victim);
              try (var member = Administration.of(environment, victim)) {
                if (!member.hasSpace()) {
                  wideSince[0] = recorder.now();
                }
              }
              return recorder.now() - wideSince[0] >= STAYS_WIDE.toNanos();
            });
  }

  Holding slowDisk(int victim) {
    return slow(FaultKind.SLOW_DISK, victim, Duration.ofMillis(100 + random.nextInt(300)));
  }

  Holding hangDisk(int victim) {
    hanging.add(victim);
    return slow(FaultKind.HANG_DISK, victim, FOR_EVER);
  }

  private Holding slow(FaultKind kind, int victim, Duration by) {
    Machines machines = environment.machines();
    long before = machines.slowSyncs();
    long since = recorder.now();
    machines.slowSyncs(victim, by);
    return new Holding(
        kind,
        "member " + victim,
        since,
        () -> environment.isRunning(victim) && !environment.isPaused(victim),
        () -> machines.slowSyncs() > before,
        () -> {
          machines.slowSyncs(victim, Duration.ZERO);
          hanging.remove(victim);
        });
  }

  /** If several members lose power, one of them first flushes its store ahead of its WAL. */
  Holding losePower(FaultKind kind, List<Integer> victims) {
    long since = recorder.now();
    int ahead = victims.getLast();
    if (victims.size() > 1 && environment.machines().hangWal(ahead, true)) {
      environment.time().rest(UNTIL_A_FLUSH);
    }
    victims.forEach(environment::kill);
    environment.machines().hangWal(ahead, false);
    long lost = victims.stream().mapToLong(environment.machines()::losePower).sum();
    return new Holding(
        kind,
        "members " + victims,
        since,
        () -> true,
        () -> victims.stream().noneMatch(environment::isRunning),
        () -> "%d changes lost".formatted(lost),
        () -> victims.forEach(startAgain::accept));
  }

  /**
   * Transfers leadership as well, so that the next leader counts leases by another clock, and
   * members log the time.
   */
  Holding shiftClocks(int leader) {
    Machines machines = environment.machines();
    List<Integer> all = IntStream.range(0, environment.size()).boxed().toList();
    long before = all.stream().mapToLong(machines::wrongTimes).sum();
    long since = recorder.now();
    for (int member : all) {
      Duration by = JUMPS.get(random.nextInt(JUMPS.size()));
      machines.shiftClock(member, random.nextBoolean() ? by : by.negated());
    }
    try (var member = Administration.of(environment, leader)) {
      member.handOverTo((leader + 1) % environment.size());
    }
    return new Holding(
        FaultKind.SHIFT_CLOCKS,
        "all clocks",
        since,
        () -> all.stream().anyMatch(environment::isRunning),
        () -> all.stream().mapToLong(machines::wrongTimes).sum() > before,
        () -> all.forEach(member -> machines.shiftClock(member, Duration.ZERO)));
  }
}
