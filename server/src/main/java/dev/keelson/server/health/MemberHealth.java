package dev.keelson.server.health;

import dev.keelson.server.cluster.NotReadyReason;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Where detectors on other threads report their facts, and where everything that reports or follows
 * the decision reads it. Thread-safe.
 */
public final class MemberHealth {
  private volatile Decision decision = Decision.NONE;
  private volatile DiskState disk = new DiskState(DiskLevel.ENOUGH, false);
  private volatile boolean corrupt;

  private volatile Supplier<Optional<NotReadyReason>> membership = Optional::empty;
  private volatile Supplier<Optional<NotReadyReason>> stalledThreads = Optional::empty;

  /** The free space on the fullest of a member's disks. */
  public enum DiskLevel {
    ENOUGH,
    /** Below the reserve. */
    LOW,
    /** The rest of the reserve is needed for deletes and compactions. */
    CRITICAL
  }

  private record DiskState(DiskLevel level, boolean hasAlarm) {}

  public void diskIs(DiskLevel level, boolean hasSpaceAlarm) {
    disk = new DiskState(level, hasSpaceAlarm);
  }

  /** Whether the store has failed its verification, and is not replaced yet. */
  public void setCorrupt(boolean isCorrupt) {
    corrupt = isCorrupt;
  }

  public boolean isCorrupt() {
    return corrupt;
  }

  /** Sets the source of what the member needs before its cluster accepts it. */
  public void watchMembership(Supplier<Optional<NotReadyReason>> waitsFor) {
    membership = waitsFor;
  }

  /** Sets the source of stalled threads, which may include the one that decides. */
  public void watchThreads(Supplier<Optional<NotReadyReason>> stalled) {
    stalledThreads = stalled;
  }

  public Decision decision() {
    return decision;
  }

  /** The decision may be a tick older than the news of free disk space, and an alarm lasts. */
  public boolean refusesWrites() {
    return disk.level != DiskLevel.ENOUGH && decision.space().refusesWrites();
  }

  /** Why clients should use another member; empty if this one is ready. */
  public Optional<NotReadyReason> notReady() {
    return stalledThreads.get().or(membership).or(decision::notReady);
  }

  /** Adds the reported facts to the measured ones. */
  Facts facts(Set<Condition> measured, Progress progress, long walMicros, long unsyncedBytes) {
    var current = disk;
    if (current.level != DiskLevel.ENOUGH) {
      measured.add(Condition.DISK_LOW);
    }
    if (corrupt) {
      measured.add(Condition.CORRUPT);
    }
    if (membership.get().isPresent()) {
      measured.add(Condition.JOINING);
    }
    boolean isCritical = current.level == DiskLevel.CRITICAL;
    return new Facts(
        Set.copyOf(measured), progress, walMicros, unsyncedBytes, isCritical, current.hasAlarm);
  }

  void publish(Decision next) {
    decision = next;
  }
}
