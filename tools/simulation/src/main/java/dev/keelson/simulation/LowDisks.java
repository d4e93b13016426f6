package dev.keelson.simulation;

import dev.keelson.server.maintenance.space.DiskSpace;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Disks that run low for a while. */
final class LowDisks {
  private static final long MEBIBYTE = 1 << 20;
  private static final long DISK_BYTES = 1L << 40;

  /** For so long after its end, peers may still know a disk as low. */
  private static final long REPORT_NANOS = 4_000_000_000L;

  private final World world;
  private final Map<SimulatedMember, Long> fullUntil = new HashMap<>();
  private final boolean areWatched;
  private final Map<SimulatedMember, Long> lowUntil = new HashMap<>();
  private boolean isMajorityLow;

  /** Members look at their disks only where some run low: runs without stay as they were. */
  LowDisks(World world, List<Fault> faults) {
    this.world = world;
    this.areWatched =
        faults.stream()
            .map(Fault::kind)
            .anyMatch(kind -> kind == Fault.Kind.LOW_DISK || kind == Fault.Kind.NEARLY_FULL_DISK);
  }

  boolean areWatched() {
    return areWatched;
  }

  /** Leaves hardly any disk space. */
  void strike(SimulatedMember victim, long nanos) {
    fullUntil.merge(victim, world.timeline().now() + nanos, Math::max);
    nearlyFill(victim, nanos);
  }

  /** Leaves slightly less than the member's reserve. */
  void nearlyFill(SimulatedMember victim, long nanos) {
    long now = world.timeline().now();
    lowUntil.merge(victim, now + nanos, Math::max);
    long low = lowUntil.values().stream().filter(until -> until + REPORT_NANOS > now).count();
    isMajorityLow |= world.members().size() - low <= world.members().size() / 2;
  }

  boolean isLow(SimulatedMember member) {
    return lowUntil.getOrDefault(member, 0L) > world.timeline().now();
  }

  /** The same disk holds the store and the WAL. */
  DiskSpace.Volume volumeOf(SimulatedMember member) {
    boolean isFull = fullUntil.getOrDefault(member, 0L) > world.timeline().now();
    return new DiskSpace.Volume(
        DISK_BYTES, isFull ? MEBIBYTE : isLow(member) ? 900 * MEBIBYTE : DISK_BYTES);
  }

  void heal() {
    lowUntil.clear();
    fullUntil.clear();
  }

  /** Whether an alarm may have been raised in this run. */
  boolean wasMajorityLow() {
    return isMajorityLow;
  }

  /** I28: no write is refused for want of room while a majority has had it all the time. */
  void refused() {
    if (areWatched && !isMajorityLow) {
      throw new SimulationFailure(
          "I28", "a write was rejected although a majority has free disk space");
    }
  }
}
