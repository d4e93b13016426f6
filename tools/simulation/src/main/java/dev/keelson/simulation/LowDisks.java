package dev.keelson.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Disks that run low for a while. */
final class LowDisks {
  private final World world;
  private final boolean areWatched;
  private final Map<SimulatedMember, Long> lowUntil = new HashMap<>();
  private boolean isMajorityLow;

  /** Members look at their disks only where some run low: runs without stay as they were. */
  LowDisks(World world, List<Fault> faults) {
    this.world = world;
    this.areWatched = faults.stream().anyMatch(fault -> fault.kind() == Fault.Kind.LOW_DISK);
  }

  boolean areWatched() {
    return areWatched;
  }

  void strike(SimulatedMember victim, long nanos) {
    lowUntil.merge(victim, world.timeline().now() + nanos, Math::max);
    long low = world.members().stream().filter(this::isLow).count();
    isMajorityLow |= world.members().size() - low <= world.members().size() / 2;
  }

  boolean isLow(SimulatedMember member) {
    return lowUntil.getOrDefault(member, 0L) > world.timeline().now();
  }

  void heal() {
    lowUntil.clear();
  }

  /** I28: no write is refused for want of room while a majority has had it all the time. */
  void refused() {
    if (areWatched && !isMajorityLow) {
      throw new SimulationFailure(
          "I28", "a write was rejected although a majority has free disk space");
    }
  }
}
