package dev.keelson.simulation;

import java.util.List;
import java.util.stream.IntStream;

/**
 * A fault that stays while {@link Liveness} checks the cluster.
 *
 * @param victim the position of a member; 0 is the leader before the first fault
 * @param peers the positions of the members that it loses, for the kinds that cut links
 */
record LastingFault(Kind kind, int victim, List<Integer> peers) {
  static final String WAL = "keelson-wal";
  static final String APPLY = "keelson-apply";

  /** Longer than any run. The recovery ends the fault. */
  private static final long FOREVER = 3_600_000_000_000L;

  private static final long SLOW_SYNC_NANOS = 200_000_000;

  enum Kind {
    DOWN,
    PAUSED,
    HUNG_WAL,
    HUNG_STORE,
    SLOW_DISK,
    LOW_DISK,
    /** A call reads a corrupt block. */
    CORRUPT,
    LOST_LINKS,
    /** Only the messages from the peers to the victim are lost. */
    LOST_INBOUND_LINKS,
    ALL_WALS_HANG
  }

  /** Hung WALs and lost links have the most distinct combinations. */
  private static final List<Kind> FREQUENT = List.of(Kind.HUNG_WAL, Kind.LOST_LINKS, Kind.LOW_DISK);

  static LastingFault draw(Chance chance, int members) {
    var kind = chance.oneOf(chance.happens(0.4) ? FREQUENT : List.of(Kind.values()));
    int victim = chance.happens(0.3) ? 0 : chance.nextInt(members);
    int first = chance.nextInt(members);
    var peers = IntStream.range(first, first + chance.between(1, members)).map(i -> i % members);
    return new LastingFault(kind, victim, peers.boxed().toList());
  }

  /** Does nothing to a process that is not running. */
  void strike(World world, List<SimulatedMember> members) {
    var member = members.get(victim);
    world.count("lasting fault " + kind);
    world.log("%s hits %s", this, member.name());
    switch (kind) {
      case DOWN -> member.kill(FOREVER);
      case PAUSED -> member.pause(world.liveness().remainingNanos());
      case HUNG_WAL -> stall(member, WAL);
      case HUNG_STORE -> stall(member, APPLY);
      case SLOW_DISK -> member.life().ifPresent(life -> life.pace().delaySyncs(SLOW_SYNC_NANOS));
      case LOW_DISK -> world.lowDisks().nearlyFill(member, FOREVER);
      case CORRUPT -> world.badStores().corrupt(member);
      case LOST_LINKS, LOST_INBOUND_LINKS -> {
        for (int peer : peers) {
          if (peer != victim) {
            world.network().cut(members.get(peer).id(), member.id());
            if (kind == Kind.LOST_LINKS) {
              world.network().cut(member.id(), members.get(peer).id());
            }
          }
        }
      }
      case ALL_WALS_HANG -> members.forEach(one -> stall(one, WAL));
    }
  }

  private static void stall(SimulatedMember member, String worker) {
    member.life().ifPresent(life -> life.stall(worker, FOREVER));
  }
}
