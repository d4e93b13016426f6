package dev.keelson.simulation;

import dev.keelson.machine.testing.Survival;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks the cluster after the faults: a majority is made whole, the others stay down. Within a
 * minute it elects a leader, takes writes and reads through each of its members, and all members
 * and watchers are up to date; no member keeps standing for election or taking snapshots.
 */
final class Recovery {
  private static final long SECOND = 1_000_000_000;
  private static final long LIMIT_NANOS = 60 * SECOND;
  private static final long REST_NANOS = 40 * SECOND;

  private final World world;
  private final Chance chance;
  private final List<SimulatedMember> core;
  private final List<SimulatedMember> unusable = new ArrayList<>();
  private final Trial trial;
  private final LeaseDeadline leases;

  Recovery(World world, Chance chance) {
    this.world = world;
    this.chance = chance;
    // After mishaps every member must heal, also one that is still being added.
    this.core = world.mishaps().areActive() ? world.members() : new ArrayList<>();
    this.trial = new Trial(world, this::voters);
    this.leases = new LeaseDeadline(world);
  }

  void run() {
    var outsiders = world.mishaps().areActive() ? List.<SimulatedMember>of() : chooseCore();
    boolean keepsOutsiders = has(Settings.Tasks.FAULTY_MINORITY) && !outsiders.isEmpty();
    if (!keepsOutsiders) {
      outsiders.forEach(SimulatedMember::retire);
    }
    unusable.forEach(SimulatedMember::retire);
    heal();
    if (keepsOutsiders && !commitsBeside(outsiders)) {
      return;
    }
    long until = world.timeline().now() + LIMIT_NANOS;
    world.monitor().unrest().begin();
    trial.begin();
    while (!isWell()) {
      if (world.timeline().now() >= until) {
        throw new SimulationFailure(world.mishaps().areOver() ? "liveness" : "I31", complaint());
      }
      if (!world.runUntil(Math.min(until, world.timeline().now() + SECOND / 10))) {
        return;
      }
      checkProgress();
    }
    if (everybodyLeaves() && survivesFaultPair() && backupsCatchUp()) {
      end();
    }
  }

  private boolean has(int lastingFaults) {
    return world.settings().tasks().lastingFaults() == lastingFaults;
  }

  /**
   * I39: members that keep running with their faults do not block the healthy majority.
   *
   * @return false if the run is over
   */
  private boolean commitsBeside(List<SimulatedMember> outsiders) {
    var all = new ArrayList<>(outsiders);
    all.addAll(core);
    long end = world.liveness().checkRecovery();
    for (int victim = 0; victim < outsiders.size(); victim++) {
      for (int count = 0; count < 2; count++) {
        var fault = LastingFault.draw(chance, all.size());
        if (fault.kind() != LastingFault.Kind.ALL_WALS_HANG) {
          new LastingFault(fault.kind(), victim, fault.peers()).strike(world, all);
        }
      }
    }
    world.count("recoveries beside faulty members");
    boolean goesOn = world.runUntil(end);
    outsiders.forEach(SimulatedMember::retire);
    return goesOn;
  }

  /**
   * I38 and I39 under two faults, which are then healed.
   *
   * @return false if the run is over
   */
  private boolean survivesFaultPair() {
    var members = new ArrayList<>(present());
    var leader = world.leader().filter(members::contains);
    // A member with a corrupt or lying disk may not start again.
    if (!has(Settings.Tasks.FAULT_PAIR)
        || leader.isEmpty()
        || members.stream().anyMatch(member -> member.isDamaged() || member.mayRefuseToStart())) {
      return true;
    }
    members.remove(leader.get());
    members.addFirst(leader.get());
    long gap =
        chance.oneOf(List.of(0L, Liveness.SETTLED_NANOS, chance.nextInt(8_000) * 1_000_000L));
    var first = LastingFault.draw(chance, members.size());
    var second = LastingFault.draw(chance, members.size());
    if (!world.runUntil(world.liveness().checkPair(members, first, second, gap))) {
      return false;
    }
    heal();
    // Longer than a request can wait.
    return world.runUntil(world.timeline().now() + REST_NANOS);
  }

  /**
   * I34: backups resume after every fault.
   *
   * @return false if the run is over
   */
  private boolean backupsCatchUp() {
    long revision = world.chronicle().revision();
    long until = world.timeline().now() + LIMIT_NANOS;
    while (!world.backups().reaches(revision) || !areAtOneEntry()) {
      if (world.timeline().now() >= until) {
        throw new SimulationFailure(
            BackupCheck.INVARIANT, "revision " + revision + " was not backed up within a minute");
      }
      if (!world.runUntil(world.timeline().now() + SECOND / 2)) {
        return false;
      }
    }
    return true;
  }

  /** No member keeps electing or installing snapshots, and expired leases end in time. */
  private void checkProgress() {
    world.monitor().unrest().check();
    leases.check(trial.firstWriteAt());
  }

  /**
   * I26: members release everything they held for clients that have gone.
   *
   * @return false if the run is over
   */
  private boolean everybodyLeaves() {
    world.clients().forEach(Client::leave);
    long until = world.timeline().now() + LIMIT_NANOS;
    for (var left = leftovers(); !left.isEmpty(); left = leftovers()) {
      if (world.timeline().now() >= until) {
        throw new SimulationFailure("I26", String.join(", ", left));
      }
      if (!world.runUntil(world.timeline().now() + SECOND / 10)) {
        return false;
      }
      checkProgress();
    }
    return true;
  }

  private List<String> leftovers() {
    var found =
        present().stream()
            .flatMap(member -> member.life().stream())
            .flatMap(life -> Budgets.leftIn(life).stream())
            .toList();
    return found.isEmpty() && !areAtOneEntry()
        ? List.of("some members have not applied all entries")
        : found;
  }

  /**
   * Chooses enough members for a majority, and perhaps more. An added member that never ran is
   * started now.
   *
   * @return the other usable members
   */
  private List<SimulatedMember> chooseCore() {
    var configurations = world.monitor().configurations();
    var others = new ArrayList<>(world.members());
    var gone = others.stream().filter(member -> configurations.isRemoved(member.id())).toList();
    var lost = others.stream().filter(this::isOfNoMoreUse).toList();
    others.removeIf(member -> member.isRetired() || gone.contains(member) || lost.contains(member));
    int drawn = chance.between(1, Math.max(1, others.size()));
    int wanted =
        has(Settings.Tasks.FAULT_PAIR) || world.badStores().hasStruck() ? others.size() : drawn;
    while (!others.isEmpty()
        && (core.size() < wanted || !configurations.canDecide(this::isSureToVote))) {
      core.add(others.remove(chance.nextInt(others.size())));
    }
    unusable.addAll(gone);
    unusable.addAll(lost);
    return others;
  }

  /**
   * A wiped member, or one with a corrupt or lying disk that the majority can do without. Any other
   * one must serve, or stop.
   */
  private boolean isOfNoMoreUse(SimulatedMember member) {
    boolean unreliable = member.isDamaged() || member.mayRefuseToStart();
    return member.isWiped() || (unreliable && world.canDecideWithout(member));
  }

  private boolean isSureToVote(long id) {
    return world.find(id).filter(core::contains).isPresent() && world.hasEntries(id);
  }

  private void heal() {
    world.network().heal();
    world.handshakes().heal();
    world.lowDisks().heal();
    for (var one : core) {
      for (var two : core) {
        world.network().restore(one.id(), two.id());
      }
    }
    for (var member : core) {
      member.resume();
      member.healDisk();
      member.rouse();
      member.life().ifPresent(life -> life.pace().slowDisk(1));
      member.life().ifPresent(life -> life.pace().delaySyncs(0));
      member.life().ifPresent(MemberLife::endStalls);
      for (var other : core) {
        member.life().ifPresent(life -> life.plan(0, () -> life.router().onConnected(other.id())));
      }
    }
    world.badStores().heal(core);
    world.log("healed: %s", core.stream().map(SimulatedMember::name).toList());
  }

  /** The chosen members that can serve every request. */
  private List<SimulatedMember> voters() {
    return core.stream().filter(this::isVoter).toList();
  }

  private boolean isVoter(SimulatedMember member) {
    return world.monitor().configurations().committed().isVoter(member.id());
  }

  /**
   * The chosen members that are in the committed configuration: one may still be removed, or its
   * addition may have failed.
   */
  private List<SimulatedMember> present() {
    var committed = world.monitor().configurations().committed();
    return core.stream().filter(member -> committed.contains(member.id())).toList();
  }

  private boolean isWell() {
    return trial.isPassed()
        && world.mishaps().areOver()
        && present().stream().allMatch(world.badStores()::isRepaired)
        && world.leader().isPresent()
        && areAtOneEntry()
        && world.clients().stream().allMatch(Client::isUpToDate);
  }

  private boolean areAtOneEntry() {
    long applied = -1;
    for (var member : present()) {
      if (member.life().isEmpty()) {
        return false;
      }
      long there = member.life().get().core().store().current().applied().index();
      if (applied >= 0 && there != applied) {
        return false;
      }
      applied = there;
    }
    return true;
  }

  private String complaint() {
    var text =
        new StringBuilder("the cluster did not recover within a minute: " + trial.describe());
    for (var member : core) {
      text.append(", ")
          .append(member.name())
          .append(' ')
          .append(
              member
                  .life()
                  .map(
                      life ->
                          life.core().replica().status()
                              + " applied "
                              + life.core().store().current().applied())
                  .orElse("down"));
    }
    for (var client : world.clients()) {
      if (!client.isUpToDate()) {
        text.append(", ").append(client.describe());
      }
    }
    return text.toString();
  }

  /** I24: all members hold the same bytes, leases, alarms and members included. */
  private void end() {
    long hash = 0;
    SimulatedMember first = null;
    for (var member : present()) {
      long own = member.life().orElseThrow().core().store().current().contentHash();
      if (first != null && own != hash) {
        throw new SimulationFailure(
            "I24", "%s and %s differ".formatted(first.name(), member.name()));
      }
      first = member;
      hash = own;
    }
    world.timeline().mark(hash);
    // I25: restarted from their disks, the members have the same state again.
    for (var member : present()) {
      member.powerLoss(Survival.NOTHING, SECOND);
    }
    boolean goesOn = world.runUntil(world.timeline().now() + 2 * SECOND);
    for (var member : goesOn ? present() : List.<SimulatedMember>of()) {
      if (member.life().isEmpty() && !member.hasBeenLiedTo()) {
        throw new SimulationFailure("I25", member.name() + " did not recover");
      }
    }
  }
}
