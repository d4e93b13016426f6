package dev.keelson.simulation;

import dev.keelson.machine.testing.FaultPlan.Operation;
import dev.keelson.simulation.DiskFaults.Place;
import dev.keelson.simulation.Fault.Kind;
import dev.keelson.simulation.Fault.Victim;
import java.util.List;

/**
 * Scenarios that are known to find bugs: each fixes the order and victims of its faults and the
 * settings of members and clients; a seed draws the rest.
 */
public enum Template {
  /**
   * Leaders that reach hardly any member and die, again and again: each writes an entry at the same
   * index.
   */
  FIGURE_EIGHT {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(5);
      scenario.every(
          2.2,
          beat -> {
            beat.strike(0, Kind.LONELY_LEADER, Victim.ANY, 1.5);
            beat.strike(0.1, beat.chance(0.5) ? Kind.KILL : Kind.POWER_LOSS, Victim.LEADER, 1.5);
          });
    }
  },

  /** An isolated leader goes on taking writes, and rejoins when the log it needs is long gone. */
  LONG_TAIL_MEETS_SNAPSHOT {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(3 + 2 * scenario.chance.nextInt(2));
      scenario.snapshots(5, 2);
      scenario.busy(5, 0.05);
      scenario.every(
          6,
          beat -> {
            beat.strike(0, Kind.MUTE, Victim.LEADER, 3.5);
            if (beat.chance(0.6)) {
              beat.strike(3.6, Kind.POWER_LOSS, Victim.INSTALLING, 0.3);
            }
            beat.strike(3.8, Kind.CRASH_AT, Victim.INSTALLING, 0.3);
          });
    }
  },

  /** Members that are paused during an election, and answer afterwards. */
  VOTES_AFTER_A_PAUSE {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(5);
      scenario.every(
          3,
          beat -> {
            beat.strike(0, Kind.PAUSE, Victim.MOST_UP_TO_DATE_FOLLOWER, 2.2);
            beat.strike(0.1, Kind.KILL, Victim.LEADER, 0.6);
            beat.strike(1.2, Kind.PAUSE, Victim.LEADER, 1.8);
            beat.strike(1.4, Kind.CLOG, Victim.ANY, 1.5);
          });
    }
  },

  /** Members come and go while leaders die. */
  MEMBERS_AND_DYING_LEADERS {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(3);
      scenario.only(150_000_000, 0, 0, 0);
      scenario.every(
          1.3,
          beat -> {
            beat.strike(0, Kind.KILL, Victim.LEADER, 0.4);
            if (beat.chance(0.3)) {
              beat.strike(0.6, Kind.PARTITION, Victim.ANY, 1);
            }
          });
    }
  },

  /** Reads that one leader has accepted and that are answered under the next. */
  READS_ACROSS_LEADERS {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(3 + 2 * scenario.chance.nextInt(2));
      scenario.busy(4, 0);
      scenario.bank(3);
      scenario.lossy(0.1, 0.3);
      scenario.every(
          2.5,
          beat -> {
            beat.strike(0, Kind.TRANSFER, Victim.LEADER, 0);
            beat.strike(0.05, Kind.PAUSE, Victim.LEADER, 1.6);
            beat.strike(0.1, Kind.STALL, Victim.ANY, 1);
            beat.strike(1.3, Kind.MUTE, Victim.LEADER, 1);
          });
    }
  },

  /** History is compacted at deletions while watchers lag. */
  COMPACTION_AND_LATE_WATCHERS {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(3);
      scenario.clients(5, 5, 1);
      scenario.keys(2);
      scenario.busy(10, 0.25);
      scenario.every(
          2,
          beat -> {
            beat.strike(0, Kind.STALL, Victim.ANY, 1.5);
            beat.strike(0.3, Kind.STALL, Victim.LEADER, 1);
            beat.strike(1.2, Kind.POWER_LOSS, Victim.JUST_ACCEPTED, 0.3);
          });
    }
  },

  /** The leader, which expires leases, is paused while clients count on. */
  LEASES_AND_PAUSED_LEADERS {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(3);
      scenario.clients(1, 1, 6);
      scenario.every(
          4,
          beat -> {
            beat.strike(0, Kind.PAUSE, Victim.LEADER, 3);
            beat.strike(0.5, Kind.WALL_JUMP, Victim.ANY, 2);
            beat.strike(2, Kind.WALL_JUMP, Victim.LEADER, 2);
            beat.strike(3.2, Kind.TRANSFER, Victim.LEADER, 0);
          });
    }
  },

  /** Only the leader's replica worker stalls: it does not learn that another leads. */
  LEASES_AND_A_LEADER_THAT_HEARS_NOTHING {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(3);
      scenario.clients(1, 0, 12);
      scenario.only(0, 0, 0, 0);
      scenario.every(9, beat -> beat.stall(0, "keelson-replica", Victim.LEADER, 7));
    }
  },

  /** Clients get the answer to a renewal when a good part of its time is over. */
  LEASES_AND_LATE_ANSWERS {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(3);
      scenario.clients(1, 0, 6);
      scenario.only(0, 0, 0, 0);
      scenario.every(2, beat -> beat.strike(0, Kind.CLOG, Victim.LEADER, 1.6));
    }
  },

  /**
   * No leader lasts as long as a lease: it ends only because each leader continues from the
   * remaining time that the one before has recorded (L14). Now and then the lessor's worker stalls.
   */
  LEASES_THAT_OUTLIVE_LEADERS {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(3);
      scenario.clients(1, 0, 8);
      scenario.only(0, 0, 0, 0);
      scenario.leases(6);
      scenario.every(
          4.4,
          beat -> {
            beat.strike(0, Kind.KILL, Victim.LEADER, 0.5);
            if (beat.chance(0.5)) {
              beat.stall(2.5, "keelson-lease", Victim.LEADER, 1.6);
            }
          });
    }
  },

  /** A leader decides that a lease has expired while another is elected, which renews it. */
  LEASES_RENEWED_BY_THE_NEXT_LEADER {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(3);
      scenario.clients(1, 0, 12);
      scenario.only(0, 0, 0, 0);
      scenario.leases(3);
      scenario.every(4.7, beat -> beat.strike(0, Kind.TRANSFER, Victim.LEADER, 0));
    }
  },

  /** All members lose power at the moment when one of them replaces its store by a snapshot. */
  POWER_LOSS_AT_A_RENAME {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(3);
      scenario.snapshots(3, 1);
      scenario.busy(5, 0.02);
      scenario.every(
          5.2,
          beat -> {
            // So long that the log is cut without waiting for this member.
            beat.strike(0, Kind.ISOLATE, Victim.MOST_BEHIND, 2.8);
            beat.disk(
                1.8, Kind.CRASH_OF_ALL_AT, Victim.MOST_BEHIND, Operation.RENAME, Place.SWITCH);
          });
    }
  },

  /** The disk is full just when the log needs another file. */
  FULL_AT_A_ROLL {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(3);
      scenario.snapshots(50, 50);
      scenario.busy(3, 0);
      scenario.every(
          3,
          beat -> {
            var operation = beat.chance(0.7) ? Operation.RENAME : Operation.CREATE;
            beat.disk(0, Kind.DISK_ERROR_AT, Victim.LEADER, operation, Place.LOG);
            beat.disk(1.5, Kind.DISK_ERROR_AT, Victim.ANY, operation, Place.LOG);
          });
    }
  },

  /** Some members are connected only through a third. */
  PARTIAL_CONNECTIONS {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(5);
      scenario.every(
          5,
          beat -> {
            beat.strike(0, Kind.BRIDGE, beat.chance(0.5) ? Victim.LEADER : Victim.ANY, 3.5);
            beat.strike(1.5, Kind.DEAF, Victim.LEADER, 2);
            beat.strike(3.6, Kind.CUT, Victim.LEADER, 1.5);
          });
    }
  },

  /**
   * Certificates run out, are revoked, or come from an authority that not all trust yet, while
   * members restart and need new connections; some handshakes stop in the middle.
   */
  REFUSED_CERTIFICATES {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(3 + 2 * scenario.chance.nextInt(2));
      scenario.every(
          5,
          beat -> {
            beat.strike(0, Kind.CERTIFICATE, beat.chance(0.5) ? Victim.LEADER : Victim.ANY, 3);
            beat.strike(0.7, Kind.KILL, Victim.ANY, 0.3);
            beat.strike(1.5, Kind.CERTIFICATE, Victim.ANY, 1.5);
            if (beat.chance(0.3)) {
              beat.strike(3, Kind.HALF_HANDSHAKE, Victim.LEADER, 1);
            }
          });
    }
  },

  /** A member restarts with an empty disk; its peers must not take it for the one it was. */
  WIPED_DISK {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(3 + 2 * scenario.chance.nextInt(2));
      scenario.only(0, 0, 0, 0);
      for (int time = 3; time < 20; time += 2) {
        // Only the first that comes while all members run takes effect; later ones change nothing.
        scenario.at(time).strike(0, Kind.WIPE, Victim.JUST_ACCEPTED, 0.2);
        scenario.at(time).strike(0.1, Kind.ISOLATE, Victim.MOST_BEHIND, 1.5);
      }
      scenario.at(21).strike(0, Kind.KILL, Victim.LEADER, 1);
    }
  },

  /** A member that only one peer has met loses its disk, and then reaches only the other peer. */
  LATE_MEMBER {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(3);
      scenario.only(0, 0, 0, 0);
      int late = scenario.chance.nextInt(3);
      int lagging = (late + 1) % 3;
      scenario.at(0).strike(Kind.ISOLATE, late, 5);
      scenario.at(3.9).strike(Kind.ISOLATE, lagging, 10);
      scenario.at(11).strike(Kind.WIPE, late, 0.2);
      scenario.at(11).strike(Kind.ISOLATE, (late + 2) % 3, 12);
    }
  },

  /** A member gets an empty disk and comes back as another one, while leaders die. */
  REPLACED_DISK {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(3 + 2 * scenario.chance.nextInt(2));
      scenario.only(0, 0, 0, 0);
      if (scenario.chance.happens(0.5)) {
        scenario.snapshots(10, 5);
      }
      for (int time = 3; time < 12; time += 2) {
        // Only the first that comes while all members run takes effect; later ones change nothing.
        scenario.at(time).strike(0, Kind.REPLACE_DISK, Victim.ANY, 0.5);
      }
      scenario.at(7).strike(0, Kind.KILL, Victim.LEADER, 1);
      scenario.at(18).strike(0, Kind.POWER_LOSS, Victim.LEADER, 1);
    }
  },

  /** A member restarts without its volume, rejoins, and gets the volume back. */
  UNMOUNTED_VOLUME {
    @Override
    void fill(Scenario scenario) {
      scenario.mishap(3, Kind.UNMOUNT, 4);
    }
  },

  /** A member finds the end of its WAL corrupt after a power loss, and repairs itself. */
  CORRUPT_LAST_WRITE {
    @Override
    void fill(Scenario scenario) {
      scenario.mishap(3, Kind.CORRUPT_WAL_END, 1);
    }
  },

  /** A member starts from an old copy of its disk. */
  OLD_DISK_COPY {
    @Override
    void fill(Scenario scenario) {
      scenario.mishap(3, Kind.OLD_COPY, 2);
    }
  },

  /** A process at another address has the name of a member that is stopped for a while. */
  TWO_PROCESSES_WITH_ONE_NAME {
    @Override
    void fill(Scenario scenario) {
      scenario.mishap(3, Kind.TWIN, 1);
    }
  },

  /** A member loses its disk twice, and may start before all others. */
  SECOND_WIPE {
    @Override
    void fill(Scenario scenario) {
      scenario.mishap(3, Kind.WIPE_TWICE, 6);
    }
  },

  /** The founder of a cluster that grew from one member loses its disk. */
  GROWN_FROM_ONE {
    @Override
    void fill(Scenario scenario) {
      scenario.mishap(1, Kind.GROW, 0);
      scenario.at(22).strike(0, Kind.WIPE_TWICE, Victim.ANY, 1);
    }
  },

  /** The leader's disk runs low, then another one, or two at once. */
  LOW_DISKS {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(3);
      scenario.only(0, 0, 0, 0);
      scenario.at(2.5).strike(0, Kind.LOW_DISK, Victim.LEADER, 7);
      scenario.at(13).strike(0, Kind.LOW_DISK, Victim.ANY, 6);
      if (scenario.chance.happens(0.5)) {
        scenario.at(13).strike(0.5, Kind.LOW_DISK, Victim.LEADER, 6);
      }
    }
  },

  /** Members are exchanged for a newer version, and back again, while others are away. */
  ROLLING_UPGRADE {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(3);
      scenario.only(0, 0, 0, 0);
      for (int time = 3; time < 27; time += 2) {
        scenario.at(time).strike(0, Kind.EXCHANGE, Victim.ANY, 0.3);
        scenario.at(time).strike(0.5, Kind.ISOLATE, Victim.ANY, 1.2);
      }
    }
  },

  /** Half of the members are lost for good while one of the others lags. */
  LOST_QUORUM {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(4);
      scenario.busy(5, 0.02);
      if (scenario.chance.happens(0.5)) {
        scenario.snapshots(10, 5);
      }
      double at = 4 + scenario.chance.nextInt(10);
      scenario.at(at).strike(0, Kind.ISOLATE, Victim.MOST_BEHIND, 4);
      scenario.at(at).strike(1.5, Kind.LOSE_QUORUM, Victim.MOST_BEHIND, 0.5);
      scenario.at(at).strike(6, Kind.POWER_LOSS, Victim.LEADER, 0.5);
    }
  },

  /** A disk reports syncs that it does not do, and then loses power. */
  LYING_DISK {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(3);
      scenario.only(0, 0, 0, 0);
      scenario.snapshots(10, 5);
      scenario.at(3).strike(0, Kind.LIE, Victim.JUST_ACCEPTED, 4);
      scenario.at(20).strike(0, Kind.KILL, Victim.LEADER, 1);
    }
  },

  /** Members lose power while their stores are flushed beyond what their WALs have synced. */
  POWER_LOSS_AHEAD_OF_THE_WAL {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(3 + 2 * scenario.chance.nextInt(2));
      scenario.snapshots(5, 50);
      scenario.busy(20, 0.02);
      scenario.every(
          4,
          beat -> {
            boolean onLeader = beat.chance(0.5);
            beat.stall(0, "keelson-wal", onLeader ? Victim.LEADER : Victim.ANY, 2);
            var loss = onLeader && beat.chance(0.7) ? Kind.POWER_LOSS : Kind.POWER_LOSS_OF_ALL;
            beat.strike(0.6, loss, Victim.LEADER, 0.3);
          });
    }
  },

  /** Members that fill up, are emptied and fill up again, while leaders die. */
  QUOTA {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(3);
      scenario.only(0, 0, 30_000 + scenario.chance.nextInt(30_000), 0);
      scenario.busy(5, 0.01);
      scenario.every(3, beat -> beat.strike(0, Kind.KILL, Victim.LEADER, 0.5));
    }
  },

  /** Permissions are granted and revoked while leaders change and members lag. */
  RIGHTS {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(3);
      scenario.only(0, 0, 0, 150_000_000);
      scenario.every(
          3,
          beat -> {
            beat.strike(0, Kind.MUTE, Victim.LEADER, 1.5);
            beat.strike(1, Kind.STALL, Victim.MOST_UP_TO_DATE_FOLLOWER, 1.5);
            beat.strike(1.8, Kind.TRANSFER, Victim.LEADER, 0);
          });
    }
  },

  /** Greedy clients exhaust a small memory budget while workers stall and leaders change. */
  CLIENT_MEMORY {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(3);
      scenario.busy(100, 0.02);
      scenario.only(0, 0, 0, scenario.chance.happens(0.3) ? 1_000_000_000 : 0);
      scenario.clientMemory(scenario.chance.magnitude(1 << 20, 4 << 20));
      scenario.every(
          5,
          beat -> {
            beat.strike(0, Kind.STALL, Victim.ANY, 1.5);
            beat.strike(2, beat.chance(0.5) ? Kind.TRANSFER : Kind.ISOLATE, Victim.LEADER, 2);
          });
    }
  },

  /** Lock, Campaign and Unlock calls are canceled and retried while their commands are delayed. */
  LOCKS_AND_LATE_COMMANDS {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(3);
      scenario.clients(0, 0, 0);
      scenario.lockers(4);
      scenario.every(
          2,
          beat -> {
            beat.strike(0, Kind.CLOG, Victim.ANY, 0.5);
            beat.strike(0.6, beat.chance(0.5) ? Kind.PAUSE : Kind.ISOLATE, Victim.ANY, 1);
          });
    }
  },

  /** Two {@link LastingFault}s strike a quiet cluster of one, three or five members. */
  FAULT_PAIRS {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(scenario.chance.oneOf(List.of(1, 3, 3, 3, 5, 5, 5, 5)));
      scenario.clients(1, 0, 0);
      scenario.busy(1_000, 0);
      scenario.faultPair();
    }
  },
  /** Bits flip on one disk and on every link, until the member with that disk must notice. */
  DAMAGE {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(3);
      scenario.only(0, 0, 0, 0);
      scenario.snapshots(20, 5);
      for (int time = 3; time < 12; time++) {
        scenario.at(time).strike(0, Kind.GARBLE, Victim.LEADER, 0.8);
        scenario.at(time).strike(0.5, Kind.BAD_READ, Victim.ANY, 0.1);
      }
      scenario.at(13).strike(0, Kind.ROT, Victim.JUST_ACCEPTED, 0);
      for (int time = 14; time < 28; time += 2) {
        scenario.at(time).strike(0, Kind.KILL, Victim.ANY, 0.3);
      }
    }
  },

  /** Stores become corrupt or are lost, while members and their repairs are interrupted. */
  BAD_STORES {
    @Override
    void fill(Scenario scenario) {
      scenario.voters(scenario.chance.oneOf(List.of(1, 2, 3, 3, 3, 5)));
      scenario.leases(5);
      if (scenario.chance.happens(0.5)) {
        scenario.snapshots(20, 5);
      }
      scenario.every(
          3,
          moment -> {
            moment.strike(0, Kind.BAD_STORE, Victim.JUST_ACCEPTED, 1.5);
            if (moment.chance(0.3)) {
              moment.strike(0, Kind.BAD_STORE, Victim.LEADER, 1.5);
            }
            if (moment.chance(0.3)) {
              moment.disk(0, Kind.CRASH_AT, Victim.JUST_ACCEPTED, Operation.RENAME, Place.SWITCH);
            }
            if (moment.chance(0.4)) { // the member with the bad store may have the longest log
              moment.strike(0, Kind.ISOLATE, Victim.MOST_BEHIND, 0.5);
              moment.strike(0.4, Kind.KILL, Victim.LEADER, 2);
            }
          });
    }
  };

  abstract void fill(Scenario scenario);

  /** The scenario with the details that this seed draws. */
  public Plan plan(long seed) {
    var scenario =
        new Scenario(new Chance(seed * 31 + name().hashCode()), Plan.draw(seed).settings());
    fill(scenario);
    return scenario.plan(seed);
  }
}
