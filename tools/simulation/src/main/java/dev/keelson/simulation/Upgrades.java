package dev.keelson.simulation;

import dev.keelson.api.command.VersionChange;
import dev.keelson.server.cluster.version.ClusterVersion;
import dev.keelson.server.state.apply.VersionRegister;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Members of the oldest version, which are exchanged for the newest one after the other. An older
 * one agrees on nothing: what the cluster speaks is decided by the others.
 */
final class Upgrades {
  private final World world;
  private final boolean areUnderWay;
  private final Set<SimulatedMember> upgraded = new HashSet<>();
  private final Map<SimulatedMember, Long> applied = new HashMap<>();

  /** Members agree on a version only where some are exchanged: runs without stay as they were. */
  Upgrades(World world, List<Fault> faults) {
    this.world = world;
    this.areUnderWay = faults.stream().anyMatch(fault -> fault.kind() == Fault.Kind.EXCHANGE);
  }

  /**
   * The victim comes back as the other version. It may become older again while another one still
   * is; once all are upgraded an operator enables a downgrade first, and waits for all members.
   */
  void strike(SimulatedMember victim, long downNanos) {
    if (!upgraded.contains(victim)) {
      upgraded.add(victim);
      victim.kill(downNanos);
    } else if (!upgraded.containsAll(world.members()) || areAllToldToGoBack()) {
      upgraded.remove(victim);
      victim.kill(downNanos);
    } else {
      victim.life().ifPresent(Upgrades::enableDowngrade);
    }
  }

  private boolean areAllToldToGoBack() {
    return world.members().stream()
        .map(member -> member.life().map(life -> life.core().store().version().current()))
        .allMatch(
            version ->
                version.filter(it -> it.isDowngrading() && it.minor() == it.target()).isPresent());
  }

  private static void enableDowngrade(MemberLife life) {
    var change = VersionChange.newBuilder().setDowngradeTo(ClusterVersion.OLDEST).build();
    life.core().replica().propose(VersionRegister.command(change).build(), _ -> {});
  }

  private int spokenBy(SimulatedMember member) {
    return !areUnderWay || upgraded.contains(member)
        ? ClusterVersion.NEWEST
        : ClusterVersion.OLDEST;
  }

  /** The oldest release has no task that agrees on a cluster version. */
  boolean runsVersionTask(SimulatedMember member, boolean allTasks) {
    return areUnderWay ? upgraded.contains(member) : allTasks;
  }

  int heard(MemberLife by, long peer) {
    boolean isCut = world.network().isCut(by.id(), peer) || world.network().isCut(peer, by.id());
    return world
        .find(peer)
        .filter(there -> !isCut && there.life().isPresent())
        .map(this::spokenBy)
        .orElse(ClusterVersion.AWAY);
  }

  /** After a start it does not know yet what it knew before, and writes nothing. */
  private boolean readsItsLogAgain(MemberLife life) {
    long now = life.core().store().current().applied().index();
    return now < applied.merge(life.member(), now, Math::max);
  }

  /** I29: nobody writes at a version that one member does not know, were it away. */
  void look(MemberLife life) {
    if (!areUnderWay || readsItsLogAgain(life)) {
      return;
    }
    int spoken = life.core().store().version().current().minor();
    int lowest = world.members().stream().mapToInt(this::spokenBy).min().orElse(spoken);
    if (spoken > lowest) {
      throw new SimulationFailure(
          "I29",
          "%s uses cluster version %s, but another member supports only %s"
              .formatted(
                  life.member().name(), ClusterVersion.text(spoken), ClusterVersion.text(lowest)));
    }
    if (spoken == ClusterVersion.NEWEST) {
      world.count("events in clusters that were upgraded");
    } else if (life.core().store().version().current().isDowngrading()) {
      world.count("events in clusters that were downgraded");
    }
  }
}
