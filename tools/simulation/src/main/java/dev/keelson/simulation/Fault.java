package dev.keelson.simulation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;

/**
 * One fault at a point in time. A run takes a list of them, so that a failure can be repeated with
 * fewer.
 *
 * @param victim chosen when the fault strikes
 * @param choice selects the peer, the extent or the moment; each kind reads it in its own way
 */
record Fault(long atNanos, Kind kind, Victim victim, int choice, long durationNanos) {
  enum Kind {
    /** Any part of what was not synced is lost; the member is down for a while. */
    POWER_LOSS,
    /** The process ends, the page cache stays. */
    KILL,
    /** As a power loss, at one of the next operations of the disk. */
    DISK_CRASH,
    /** All members lose power at once. */
    POWER_LOSS_OF_ALL,
    /** The process stands still for a while. */
    PAUSE,
    /** No message passes to or from the victim. */
    ISOLATE,
    /** No message passes one way between the victim and one peer. */
    CUT,
    /** The victim sends, and receives nothing. */
    DEAF,
    /** The victim receives, and nothing it sends arrives. */
    MUTE,
    /** Splits the cluster into two groups. */
    PARTITION,
    /** Messages between two members are held back, and arrive all at once. */
    CLOG,
    SLOW_DISK,
    /** Asks the leader to transfer its leadership. */
    TRANSFER,
    /** One of the next operations of the disk fails, or finds no room. */
    DISK_ERROR,
    /** The victim's wall clock jumps by seconds or by years, and is set right later. */
    WALL_JUMP,
    /** One worker of the victim does nothing for a while; the others go on. */
    STALL,
    /** What the victim sends reaches only a bare majority. */
    FAINT,
    /** Two groups that are connected through the victim alone, or a chain. */
    BRIDGE,
    /** As a crash, at the next operation of one kind: a rename, a roll, a sync ... */
    CRASH_AT,
    /** As {@link #CRASH_AT}, and all other members lose power too. */
    CRASH_OF_ALL_AT,
    /** The next operation of one kind fails, or finds no room. */
    DISK_ERROR_AT,
    /**
     * The victim's disk reports syncs that it does not do, until it loses power. No guarantee
     * covers this.
     */
    LIE,
    /** The victim restarts with an empty disk. */
    WIPE,
    /** A bit flips in a file at rest. */
    ROT,
    /** One of the next writes to the victim's log goes to another place in its file. */
    STRAY_WRITE,
    /** A read returns one wrong bit, once; now and then during a restart. */
    BAD_READ,
    /** As {@link #BAD_READ}, and the disk reports an error. */
    READ_ERROR,
    /** Bits flip in messages from the victim to one peer. */
    GARBLE,
    /** The next leader reaches at most one other member, from its election on. */
    LONELY_LEADER,
    /**
     * Half of the members are lost with their disks, but not the victim. An operator recovers the
     * cluster on the newest of the others.
     */
    LOSE_QUORUM,
    /**
     * The victim's connections break, and others refuse its certificate until that is exchanged.
     * Scenarios alone have it, so that the runs of all seeds stay the same.
     */
    CERTIFICATE,
    /** As {@link #CERTIFICATE}, but that the handshakes which the victim begins never end. */
    HALF_HANDSHAKE,
    /** The victim gets an empty disk, and comes back by itself as a new member. */
    REPLACE_DISK,
    /** The victim's disk has hardly any room left. */
    LOW_DISK,
    /** The victim's program is exchanged for another version. */
    EXCHANGE,
    /** The victim restarts without its volume, and later with it. */
    UNMOUNT,
    /** The victim's disk is copied, and the copy is put back later. */
    OLD_COPY,
    /** An empty process at another address has the victim's name, and the victim is stopped. */
    TWIN,
    /** The victim loses its disk, and again during or after its rejoin. */
    WIPE_TWICE,
    /** The victim loses power, and the last synced write of its WAL is corrupt afterwards. */
    CORRUPT_WAL_END,
    /** A cluster of one member grows to three; then its founder loses its disk. */
    GROW,
    /** The victim's free disk space is slightly below its reserve, for three times the duration. */
    NEARLY_FULL_DISK,
    /** The victim's store has a corrupt block or read errors, or cannot be opened any more. */
    BAD_STORE,
    /** What the victim sends is limited to between 0.1 and 100 Mbit/s on each connection. */
    NARROW;

    /** Drawn before all other kinds; the order keeps the draws of older seeds. */
    static final List<Kind> FIRST = List.copyOf(EnumSet.range(POWER_LOSS, TRANSFER));

    /** Drawn after the first ones. */
    static final List<Kind> LATER = List.copyOf(EnumSet.range(WALL_JUMP, WIPE));

    /** Drawn after these. */
    static final List<Kind> LAST = List.copyOf(EnumSet.range(ROT, LONELY_LEADER));

    /** Drawn last; see {@link Mishaps}. */
    static final List<Kind> MISHAPS = List.copyOf(EnumSet.range(UNMOUNT, GROW));
  }

  enum Victim {
    ANY,
    LEADER,
    MOST_UP_TO_DATE_FOLLOWER,
    MOST_BEHIND,
    /** The member that was sent the last chunk of a snapshot. */
    INSTALLING,
    /** The member that last accepted an entry. */
    JUST_ACCEPTED
  }

  private static final long SECOND = 1_000_000_000;

  /** All faults of a run, by time. */
  static List<Fault> plan(Settings settings, Chance chance) {
    var plan = new ArrayList<Fault>();
    for (var kind : Kind.values()) {
      Double rate = settings.faultsPerSecond().get(kind);
      if (rate == null) {
        continue;
      }
      var own = chance.split();
      long at = 0;
      while (true) {
        at += (long) (own.delay(SECOND) / rate);
        if (at >= settings.horizonNanos()) {
          break;
        }
        plan.add(
            new Fault(
                at,
                kind,
                own.happens(0.33) ? own.oneOf(List.of(Victim.values())) : Victim.ANY,
                own.nextInt(1 << 20),
                own.magnitude(SECOND / 100, 8 * SECOND)));
      }
    }
    plan.sort(Comparator.comparingLong(Fault::atNanos));
    return List.copyOf(plan);
  }

  @Override
  public String toString() {
    return "%.3fs %s %s choice=%d for %.3fs"
        .formatted(
            atNanos / (double) SECOND, kind, victim, choice, durationNanos / (double) SECOND);
  }
}
