package dev.keelson.simulation;

import dev.keelson.machine.testing.ReadFaults;
import dev.keelson.machine.testing.Survival;
import dev.keelson.server.cluster.Member;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** Injects the faults of a plan. Its own choices depend on the fault alone. */
final class Nemesis {
  private static final int ACTOR = 98;
  private static final long SLOW_FACTOR = 50;

  private static final List<String> WORKERS =
      List.of(
          "keelson-replica",
          "keelson-wal",
          "keelson-apply",
          "keelson-upkeep",
          "keelson-lease",
          "keelson-compact",
          "keelson-checkpoint",
          "keelson-watch",
          "keelson-watch-history");

  /** Seconds by which leap seconds, time zones, operators and empty batteries move a clock. */
  private static final List<Long> JUMPS =
      List.of(-315_360_000L, -86_400L, -3_600L, -61L, -5L, 5L, 61L, 3_600L, 86_400L, 315_360_000L);

  private final World world;
  private final DiskFaults disks;

  Nemesis(World world) {
    this.world = world;
    this.disks = new DiskFaults(world);
  }

  void strike(Fault fault) {
    var victim = victim(fault);
    world.count("fault " + fault.kind());
    world.log("%s hits %s", fault, victim.name());
    var other = other(victim, fault.choice());
    switch (fault.kind()) {
      case POWER_LOSS -> victim.powerLoss(survival(fault), fault.durationNanos());
      case KILL -> victim.kill(fault.durationNanos());
      case DISK_CRASH -> victim.disk().inject(disks.crashSoon(victim, fault));
      case DISK_ERROR -> victim.troubleDisk(disks.errorSoon(victim, fault));
      case POWER_LOSS_OF_ALL ->
          world
              .members()
              .forEach(member -> member.powerLoss(survival(fault), 1 + fault.durationNanos() / 8));
      case PAUSE -> victim.pause(fault.durationNanos());
      case ISOLATE -> isolate(victim, fault);
      case CUT -> cut(victim, other, fault);
      case DEAF -> world.members().forEach(member -> cut(member, victim, fault));
      case MUTE -> world.members().forEach(member -> cut(victim, member, fault));
      case PARTITION -> partition(fault);
      case CLOG ->
          world
              .network()
              .clog(victim.id(), other.id(), Math.min(fault.durationNanos(), 5_000_000_000L));
      case NARROW -> narrow(victim, fault);
      case SLOW_DISK -> slowDisk(victim, fault);
      case TRANSFER ->
          victim
              .life()
              .ifPresent(
                  life -> life.plan(0, () -> life.core().replica().transferLeadership(other.id())));
      case WALL_JUMP -> victim.setWallClock(pick(JUMPS, fault.choice()), fault.durationNanos());
      case STALL -> stall(victim, fault);
      case FAINT -> faint(victim, fault);
      case BRIDGE -> bridge(victim, fault);
      case CRASH_AT -> victim.disk().inject(disks.crashAt(fault));
      case CRASH_OF_ALL_AT -> victim.crashWithAll(disks.crashAt(fault));
      case DISK_ERROR_AT -> victim.troubleDisk(disks.errorAt(fault));
      case LIE -> lie(victim, fault);
      case WIPE -> wipe(victim, fault);
      case ROT -> disks.rot(victim, fault);
      case BAD_STORE -> world.badStores().strike(victim, fault);
      case STRAY_WRITE -> disks.writeAstray(victim, fault);
      case BAD_READ -> disks.misread(victim, fault, ReadFaults.Verdict.FLIP);
      case READ_ERROR -> disks.misread(victim, fault, ReadFaults.Verdict.FAIL);
      case GARBLE -> world.network().garble(victim.id(), other.id(), fault.durationNanos());
      case REPLACE_DISK -> {
        if (isNamedByAll(victim) && world.mayLoseDataOf(victim)) {
          world.replacedDisks().strike(victim, fault.durationNanos());
        }
      }
      case LOW_DISK -> world.lowDisks().strike(victim, fault.durationNanos());
      case NEARLY_FULL_DISK -> world.lowDisks().nearlyFill(victim, 3 * fault.durationNanos());
      case EXCHANGE -> world.upgrades().strike(victim, fault.durationNanos());
      case LOSE_QUORUM -> {
        if (world.mayLoseQuorum()) {
          LostQuorum.strike(world, victim, fault);
        }
      }
      case CERTIFICATE -> showBadCertificate(victim, fault);
      case HALF_HANDSHAKE -> {
        world.handshakes().hang(victim.id(), fault.durationNanos());
        breakConnections(victim);
      }
      case UNMOUNT, OLD_COPY, TWIN, WIPE_TWICE, CORRUPT_WAL_END, GROW ->
          world.mishaps().strike(victim, fault);
      case LONELY_LEADER -> world.monitor().whenElected(id -> leaveAlone(id, fault));
    }
  }

  /** A peer that has neither met the victim nor has entries could not detect the loss (ADR 13). */
  private void wipe(SimulatedMember victim, Fault fault) {
    var others = world.members().stream().filter(other -> other != victim).toList();
    if (others.stream().anyMatch(other -> other.life().isEmpty())) {
      return;
    }
    var strangers = others.stream().filter(other -> !hasMet(other, victim)).toList();
    if (strangers.stream().allMatch(other -> world.hasEntries(other.id()))
        && world.mayLoseDataOf(victim)) {
      victim.wipe(fault.durationNanos(), strangers.isEmpty());
    }
  }

  private static boolean hasMet(SimulatedMember peer, SimulatedMember member) {
    var table = peer.life().orElseThrow().core().peerIncarnations().membersAsMet();
    return table.find(member.id()).filter(known -> known.incarnation() != 0).isPresent();
  }

  private void isolate(SimulatedMember victim, Fault fault) {
    for (var member : world.members()) {
      cut(victim, member, fault);
      cut(member, victim, fault);
    }
  }

  private void lie(SimulatedMember victim, Fault fault) {
    if (world.mayLoseDataOf(victim)) {
      victim.lie(fault.durationNanos());
    }
  }

  /** Whether all others run and know its name: what they miss, they take back. */
  private boolean isNamedByAll(SimulatedMember victim) {
    return world.members().stream()
        .filter(other -> other != victim)
        .allMatch(
            other ->
                other
                    .life()
                    .flatMap(life -> life.core().store().members().table().find(victim.id()))
                    .filter(Member::isStarted)
                    .isPresent());
  }

  private static <T> T pick(List<T> from, int choice) {
    return from.get(choice % from.size());
  }

  /** The choice that stalls this worker. */
  static int toStall(String worker) {
    return WORKERS.indexOf(worker);
  }

  private static void stall(SimulatedMember victim, Fault fault) {
    var worker = pick(WORKERS, fault.choice());
    victim.life().ifPresent(life -> life.stall(worker, fault.durationNanos()));
  }

  /** Cuts connections without reporting it: the messages are lost. */
  private void faint(SimulatedMember victim, Fault fault) {
    int count = world.members().size();
    int reached = count / 2;
    for (int step = 1; step < count; step++) {
      if (step > reached) {
        int place = (victim.number() + 1 + (fault.choice() + step) % (count - 1)) % count;
        cutInSilence(victim, world.members().get(place), fault);
      }
    }
  }

  private void leaveAlone(long id, Fault fault) {
    if (world.faultsAreOver()) {
      return;
    }
    var leader = world.find(id).orElseThrow();
    boolean isHeard = fault.choice() % 2 == 1;
    var hearer = other(leader, fault.choice() / 2);
    for (var member : world.members()) {
      if (member != leader && !(isHeard && member == hearer)) {
        cutInSilence(leader, member, fault);
      }
    }
  }

  private void showBadCertificate(SimulatedMember victim, Fault fault) {
    var informed =
        world.members().stream()
            .filter(member -> ((fault.choice() >> 4 >> member.number()) & 1) == 1)
            .map(SimulatedMember::id)
            .collect(Collectors.toSet());
    var flaws = List.of(Handshakes.Flaw.values());
    world.handshakes().show(victim.id(), pick(flaws, fault.choice()), informed);
    breakConnections(victim);
    world
        .timeline()
        .plan(fault.durationNanos(), ACTOR, () -> world.handshakes().exchange(victim.id()));
  }

  private void breakConnections(SimulatedMember victim) {
    world.handshakes().breakConnectionsOf(victim.id());
    for (var other : world.members()) {
      if (other != victim) {
        reportBroken(victim, other);
        reportBroken(other, victim);
      }
    }
  }

  private static void reportBroken(SimulatedMember from, SimulatedMember to) {
    from.life().ifPresent(life -> life.plan(0, () -> life.router().onDisconnected(to.id())));
  }

  private void narrow(SimulatedMember victim, Fault fault) {
    long bytesPerSecond = 12_500L * pick(List.of(1, 10, 100, 200, 1_000), fault.choice());
    for (var peer : world.members()) {
      world.network().narrow(victim.id(), peer.id(), bytesPerSecond, fault.durationNanos());
    }
  }

  private void bridge(SimulatedMember victim, Fault fault) {
    boolean chain = fault.choice() % 4 == 3;
    int count = world.members().size();
    for (var one : world.members()) {
      for (var two : world.members()) {
        int apart = Math.floorMod(one.number() - two.number(), count);
        boolean side = ((fault.choice() >> 4 >> one.number()) & 1) == 1;
        boolean otherSide = ((fault.choice() >> 4 >> two.number()) & 1) == 1;
        boolean cut = chain ? apart > 1 && apart < count - 1 : side != otherSide;
        if (cut && (chain || (one != victim && two != victim))) {
          cut(one, two, fault);
        }
      }
    }
  }

  private void partition(Fault fault) {
    for (var one : world.members()) {
      for (var two : world.members()) {
        if (((fault.choice() >> one.number()) & 1) != ((fault.choice() >> two.number()) & 1)) {
          cut(one, two, fault);
        }
      }
    }
  }

  private void cut(SimulatedMember from, SimulatedMember to, Fault fault) {
    if (from == to) {
      return;
    }
    // A broken connection is reported to its sender, or to neither side.
    if (fault.choice() % 2 == 0) {
      reportBroken(from, to);
    }
    cutInSilence(from, to, fault);
  }

  private void cutInSilence(SimulatedMember from, SimulatedMember to, Fault fault) {
    world.network().cut(from.id(), to.id());
    world
        .timeline()
        .plan(
            fault.durationNanos(),
            ACTOR,
            () -> {
              world.network().mend(from.id(), to.id());
              from.life().ifPresent(life -> life.plan(0, () -> life.router().onConnected(to.id())));
            });
  }

  private void slowDisk(SimulatedMember victim, Fault fault) {
    victim
        .life()
        .ifPresent(
            life -> {
              life.pace().slowDisk(SLOW_FACTOR);
              life.plan(fault.durationNanos(), () -> life.pace().slowDisk(1));
            });
  }

  private static Survival survival(Fault fault) {
    var all = List.of(Survival.values());
    return all.get(fault.choice() % all.size());
  }

  private SimulatedMember other(SimulatedMember victim, int choice) {
    int count = world.members().size();
    return world.members().get((victim.number() + 1 + choice % Math.max(1, count - 1)) % count);
  }

  private SimulatedMember victim(Fault fault) {
    var any = world.members().get(fault.choice() % world.members().size());
    return switch (fault.victim()) {
      case ANY -> any;
      case LEADER -> world.leader().orElse(any);
      case MOST_UP_TO_DATE_FOLLOWER -> followers().stream().max(byLastIndex()).orElse(any);
      case MOST_BEHIND -> followers().stream().min(byLastIndex()).orElse(any);
      case INSTALLING -> world.lastToInstall().orElse(any);
      case JUST_ACCEPTED -> world.lastToAccept().orElse(any);
    };
  }

  private List<SimulatedMember> followers() {
    var leader = world.leader();
    return world.members().stream()
        .filter(member -> member.life().isPresent())
        .filter(member -> leader.isEmpty() || member != leader.get())
        .toList();
  }

  private static Comparator<SimulatedMember> byLastIndex() {
    return Comparator.comparingLong(
        member -> member.life().orElseThrow().core().replica().status().lastIndex());
  }
}
