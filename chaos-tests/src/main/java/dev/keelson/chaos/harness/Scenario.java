package dev.keelson.chaos.harness;

import dev.keelson.chaos.checkers.LeaseChecker;
import dev.keelson.chaos.nemesis.FaultKind;
import dev.keelson.chaos.workload.BankWorkload;
import dev.keelson.chaos.workload.ControllerWorkload;
import dev.keelson.chaos.workload.HistoryWorkload;
import dev.keelson.chaos.workload.LeaseWorkload;
import dev.keelson.chaos.workload.ListWorkload;
import dev.keelson.chaos.workload.LockWorkload;
import dev.keelson.chaos.workload.RegisterWorkload;
import dev.keelson.chaos.workload.Workload;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * A workload, and the faults during it.
 *
 * @param clients their number
 * @param flags of the members, in etcd's names
 */
public record Scenario(
    Workload workload, List<FaultKind> faults, int members, int clients, List<String> flags) {
  /** Frequent snapshots, so that a short run has some, too. */
  private static final List<String> SHORT_MEMORY =
      List.of("--snapshot-count=500", "--heartbeat-interval=100", "--election-timeout=1000");

  /** Members and clients share few cores, so an expiry may be seen late. */
  private static final LeaseChecker.Bounds ON_A_SHARED_MACHINE =
      new LeaseChecker.Bounds(0.01, Duration.ofSeconds(15), Duration.ofSeconds(3));

  public Scenario {
    faults = List.copyOf(faults);
    flags = List.copyOf(flags);
  }

  public String name() {
    return workload.name();
  }

  /** The same scenario with other faults. */
  public Scenario under(List<FaultKind> others) {
    return new Scenario(workload, others, members, clients, flags);
  }

  public static List<Scenario> all() {
    return List.of(
        of(new RegisterWorkload(), amongThree()),
        of(
            ListWorkload.set(),
            List.of(
                FaultKind.KILL_LEADER,
                FaultKind.KILL_ALL,
                FaultKind.POWER_LOSS_ALL,
                FaultKind.STOP_LEADER,
                FaultKind.FILL_DISK,
                FaultKind.HANG_DISK)),
        of(
            ListWorkload.append(),
            List.of(
                FaultKind.ISOLATE_LEADER,
                FaultKind.DEAFEN_LEADER,
                FaultKind.MUTE_LEADER,
                FaultKind.BRIDGE)),
        of(
            new BankWorkload(),
            List.of(
                FaultKind.PAUSE_LEADER,
                FaultKind.PAUSE_FOLLOWER,
                FaultKind.SLOW_LINKS,
                FaultKind.NARROW_LINKS,
                FaultKind.SLOW_DISK)),
        of(
            new HistoryWorkload(),
            List.of(
                FaultKind.REPLACE_FOLLOWER,
                FaultKind.LOSE_DISK,
                FaultKind.KILL_FOLLOWER,
                FaultKind.ISOLATE_FOLLOWER,
                FaultKind.RESTART_STORM)),
        of(
            new RegisterWorkload("members"),
            List.of(
                FaultKind.EXCHANGE_LEADER,
                FaultKind.EXCHANGE_FOLLOWER,
                FaultKind.LOSE_QUORUM,
                FaultKind.MOVE_LEADER,
                FaultKind.REPLACE_FOLLOWER,
                FaultKind.KILL_LEADER)),
        of(
            new LeaseWorkload(ON_A_SHARED_MACHINE),
            List.of(
                FaultKind.PAUSE_LEADER,
                FaultKind.KILL_LEADER,
                FaultKind.ISOLATE_LEADER,
                FaultKind.SHIFT_CLOCKS)),
        of(
            LockWorkload.withRetries(),
            List.of(
                FaultKind.KILL_LEADER,
                FaultKind.PAUSE_LEADER,
                FaultKind.ROLLING_RESTART,
                FaultKind.HANG_DISK)),
        of(
            new ControllerWorkload(),
            List.of(
                FaultKind.KILL_ALL,
                FaultKind.KILL_LEADER,
                FaultKind.PAUSE_LEADER,
                FaultKind.ISOLATE_LEADER,
                FaultKind.ROLLING_RESTART,
                FaultKind.HANG_DISK)),
        amongFive());
  }

  private static Scenario amongFive() {
    return new Scenario(
        new RegisterWorkload("five"),
        List.of(
            FaultKind.KILL_MINORITY,
            FaultKind.RING,
            FaultKind.HALVES,
            FaultKind.BRIDGE,
            FaultKind.PAUSE_LEADER,
            FaultKind.KILL_ALL),
        5,
        8,
        SHORT_MEMORY);
  }

  private static List<FaultKind> amongThree() {
    return Stream.of(FaultKind.values()).filter(kind -> !kind.takesFive()).toList();
  }

  private static Scenario of(Workload workload, List<FaultKind> faults) {
    return new Scenario(workload, faults, 3, 8, SHORT_MEMORY);
  }
}
