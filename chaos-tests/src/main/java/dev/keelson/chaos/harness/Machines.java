package dev.keelson.chaos.harness;

import java.time.Duration;

/** The disks and clocks of members. */
public interface Machines {
  /** The member whose disk is small enough to be filled; all others share this machine's. */
  int crampedMember();

  /**
   * Fills the disk of the cramped member.
   *
   * @param leftBytes free space that remains; 0 to fill it completely
   */
  void fillDisk(long leftBytes);

  /** Frees the space again. */
  void emptyDisk();

  /** Free space on the cramped member's disk. */
  long usableBytes();

  /** Delays each sync of a member; zero ends that. */
  void slowSyncs(int member, Duration by);

  /** Blocks or releases the syncs of a member's WAL, but not of its store. False if unsupported. */
  default boolean hangWal(int member, boolean hangs) {
    return false;
  }

  /** The number of delayed syncs so far, over all members. */
  long slowSyncs();

  /**
   * Undoes everything that a stopped member had not synced, as a loss of power does.
   *
   * @return the number of changes undone
   */
  long losePower(int member);

  /** Shifts a member's wall clock while it runs; zero sets it right. */
  void shiftClock(int member, Duration by);

  /** How often a member has read a wrong time so far. */
  long wrongTimes(int member);
}
