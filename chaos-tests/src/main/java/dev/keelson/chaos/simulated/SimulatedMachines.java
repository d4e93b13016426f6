package dev.keelson.chaos.simulated;

import dev.keelson.chaos.harness.Machines;
import dev.keelson.machine.testing.Survival;
import dev.keelson.simulation.MemberLife;
import dev.keelson.simulation.SimulatedMember;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;

/** The disks of simulated members, which never fill up, and their clocks, which are right. */
final class SimulatedMachines implements Machines {
  private static final String LOG = "keelson-wal";

  /**
   * A longer stall is repeated in pieces, so that it also holds after a restart and never outlasts
   * the fault.
   */
  private static final Duration LONGEST = Duration.ofSeconds(1);

  /** Between two syncs. */
  private static final Duration GAP = Duration.ofMillis(1);

  private final SimulatedTime time;
  private final IntFunction<SimulatedMember> members;
  private final Map<Integer, Duration> slow = new HashMap<>();
  private long held;

  /**
   * @param members by their present number
   */
  SimulatedMachines(SimulatedTime time, IntFunction<SimulatedMember> members) {
    this.time = time;
    this.members = members;
  }

  @Override
  public void slowSyncs(int member, Duration by) {
    if (by.isZero()) {
      slow.remove(member);
      members.apply(member).life().ifPresent(MemberLife::endStalls);
    } else {
      slow.put(member, by);
      hold(member, by);
    }
  }

  private void hold(int member, Duration by) {
    if (by.equals(slow.get(member))) {
      boolean hangs = by.compareTo(LONGEST) > 0;
      Duration next = hangs ? LONGEST : by.plus(GAP);
      long stalled = hangs ? 2 * LONGEST.toNanos() : by.toNanos();
      members.apply(member).life().ifPresent(life -> life.stall(LOG, stalled));
      held++;
      time.later(next, () -> hold(member, by));
    }
  }

  @Override
  public long slowSyncs() {
    return held;
  }

  @Override
  public long losePower(int member) {
    var victim = members.apply(member);
    long lost = victim.disk().unsyncedChanges();
    victim.disk().powerLoss(Survival.NOTHING);
    return lost;
  }

  // ---- Not simulated ----------------------------------------------------------------------------

  private static UnsupportedOperationException missing() {
    return new UnsupportedOperationException(
        "the simulation supports neither full disks nor clock faults");
  }

  @Override
  public int crampedMember() {
    throw missing();
  }

  @Override
  public void fillDisk(long leftBytes) {
    throw missing();
  }

  @Override
  public void emptyDisk() {
    throw missing();
  }

  @Override
  public long usableBytes() {
    throw missing();
  }

  @Override
  public void shiftClock(int member, Duration by) {
    throw missing();
  }

  @Override
  public long wrongTimes(int member) {
    throw missing();
  }
}
