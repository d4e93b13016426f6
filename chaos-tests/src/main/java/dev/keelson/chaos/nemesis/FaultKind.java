package dev.keelson.chaos.nemesis;

import dev.keelson.chaos.checkers.Consequences;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The kinds of faults. */
public enum FaultKind {
  KILL_LEADER,
  KILL_FOLLOWER,
  /** SIGTERM, as an operator stops a member. */
  STOP_LEADER,
  PAUSE_LEADER,
  PAUSE_FOLLOWER,
  /** The leader and others at once, as many as leave a majority. */
  KILL_MINORITY,
  /** Every member at once. */
  KILL_ALL,
  /** The leader loses power, and with it everything that it has not synced. */
  POWER_LOSS_LEADER,
  /** Every member loses power at once, while the store of one is ahead of its WAL. */
  POWER_LOSS_ALL,
  /** One member after the other, each after a leader is known again. */
  ROLLING_RESTART,
  ISOLATE_LEADER,
  ISOLATE_FOLLOWER,
  /** The leader's messages arrive, and it receives none. */
  DEAFEN_LEADER,
  /** The leader receives messages, and its own are lost. */
  MUTE_LEADER,
  /** One member is connected to all others, which are not connected to each other. */
  BRIDGE,
  /** Each member is connected to two others only. */
  RING,
  /** The leader and others, as many as leave a majority, are separated from the rest. */
  HALVES,
  SLOW_LINKS,
  /** Links between members carry less than clients want to write. */
  NARROW_LINKS,
  /** The leader loses its network, as with its cable pulled. */
  DISCONNECT_LEADER,
  /** Members are killed and restarted again before they have settled. */
  RESTART_STORM,
  /** A follower is lost with its disk; another member takes its place. */
  REPLACE_FOLLOWER,
  /** The leader is removed while it leads; another member joins as a learner and is promoted. */
  EXCHANGE_LEADER,
  /** As {@link #EXCHANGE_LEADER}, with a follower. */
  EXCHANGE_FOLLOWER,
  /** The leader is lost with its disk. It starts with an empty one, and comes back by itself. */
  LOSE_DISK,
  /**
   * All members but one are lost with their disks, for good. That one goes on alone, and others
   * join it.
   */
  LOSE_QUORUM,
  /** Leadership is transferred on request, several times. */
  MOVE_LEADER,
  /** The disk of one member has little space left, or none. */
  FILL_DISK,
  /** Each sync of the leader takes longer. */
  SLOW_DISK,
  /** No sync of the leader returns. */
  HANG_DISK,
  /** Wall clocks jump by hours and years, each by another time. */
  SHIFT_CLOCKS;

  /** Elections that may be needed until one candidate has a majority. */
  private static final int ELECTIONS = 3;

  // Documented exit codes.
  private static final int REMOVED = 0;
  private static final int NOT_STARTED = 1;
  private static final int PANIC_OF_ETCD = 2;
  private static final int KILLED = 128 + 9;
  private static final int STOPPED = 128 + 15;

  /** The name in histories and on the command line. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Whether another leader must follow. */
  private boolean movesLeader() {
    return switch (this) {
      case KILL_LEADER,
          KILL_MINORITY,
          STOP_LEADER,
          ISOLATE_LEADER,
          HALVES,
          MUTE_LEADER,
          ROLLING_RESTART,
          KILL_ALL,
          POWER_LOSS_LEADER,
          POWER_LOSS_ALL,
          DISCONNECT_LEADER,
          EXCHANGE_LEADER,
          LOSE_DISK,
          LOSE_QUORUM,
          MOVE_LEADER ->
          true;
      case KILL_FOLLOWER,
          PAUSE_LEADER,
          PAUSE_FOLLOWER,
          ISOLATE_FOLLOWER,
          DEAFEN_LEADER,
          BRIDGE,
          RING,
          SLOW_LINKS,
          NARROW_LINKS,
          RESTART_STORM,
          REPLACE_FOLLOWER,
          EXCHANGE_FOLLOWER,
          FILL_DISK,
          SLOW_DISK,
          HANG_DISK,
          SHIFT_CLOCKS ->
          false;
    };
  }

  /** Whether it needs five members: with three it is another fault, or none. */
  public boolean takesFive() {
    return this == KILL_MINORITY || this == RING || this == HALVES;
  }

  /** The consequences of each kind, by its name. */
  public static Map<String, Consequences> explained() {
    return Stream.of(values())
        .collect(Collectors.toUnmodifiableMap(FaultKind::word, FaultKind::consequences));
  }

  private Consequences consequences() {
    return switch (this) {
      case KILL_LEADER, KILL_MINORITY, KILL_FOLLOWER, REPLACE_FOLLOWER, POWER_LOSS_LEADER ->
          explains(1, false, KILLED);
      case KILL_ALL, POWER_LOSS_ALL -> explains(1, true, KILLED);
      // It elects itself, and may do so again when it is no longer alone.
      case LOSE_QUORUM -> explains(3, true, KILLED, NOT_STARTED);
      case RESTART_STORM -> explains(5, true, KILLED);
      case STOP_LEADER -> explains(1, false, STOPPED);
      case ROLLING_RESTART -> explains(3, true, STOPPED);
      // A member that joins may time out while it asks for the list of members: it is restarted
      // then.
      case EXCHANGE_LEADER, EXCHANGE_FOLLOWER, LOSE_DISK ->
          explains(1, false, REMOVED, KILLED, NOT_STARTED);
      case FILL_DISK -> explains(1, true, Consequences.DISK_FAILED, NOT_STARTED, PANIC_OF_ETCD);
      case MOVE_LEADER -> explains(3, false);
      case SLOW_LINKS, NARROW_LINKS -> explains(1, true);
      case PAUSE_LEADER,
          PAUSE_FOLLOWER,
          ISOLATE_LEADER,
          ISOLATE_FOLLOWER,
          DEAFEN_LEADER,
          MUTE_LEADER,
          BRIDGE,
          RING,
          HALVES,
          DISCONNECT_LEADER,
          SLOW_DISK,
          HANG_DISK,
          SHIFT_CLOCKS ->
          explains(1, false);
    };
  }

  /**
   * @param leaders number of times that the leader may change
   */
  private Consequences explains(int leaders, boolean stopsWrites, Integer... exitCodes) {
    return new Consequences(movesLeader(), leaders * ELECTIONS, stopsWrites, Set.of(exitCodes));
  }

  /** Whether unsynced writes must be recorded from the members' start. */
  public boolean losesPower() {
    return this == POWER_LOSS_LEADER || this == POWER_LOSS_ALL;
  }

  /**
   * Whether it needs all other members to be healthy: an unhealthy cluster refuses to remove any,
   * and the last one may lack what others had.
   */
  public boolean isAlone() {
    return this == REPLACE_FOLLOWER
        || this == EXCHANGE_LEADER
        || this == EXCHANGE_FOLLOWER
        || this == LOSE_DISK
        || this == LOSE_QUORUM;
  }
}
