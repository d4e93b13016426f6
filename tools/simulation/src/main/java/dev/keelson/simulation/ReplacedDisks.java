package dev.keelson.simulation;

import java.util.ArrayList;
import java.util.List;

/** Machines that get an empty disk, and whose members come back by themselves. */
final class ReplacedDisks {
  private static final long RETRY_NANOS = 100_000_000;

  private final World world;
  private final List<SimulatedMember> returned = new ArrayList<>();

  ReplacedDisks(World world) {
    this.world = world;
  }

  /** The victim's machine starts again, with the flags that it had. */
  void strike(SimulatedMember victim, long downNanos) {
    victim.retire();
    var machine = world.addMachine(victim.url(), victim.name(), "--rejoin=true");
    returned.add(machine);
    world.log("%s replaces %s with an empty disk", machine.name(), victim.name());
    world.timeline().plan(downNanos, machine.actor(), () -> start(machine));
  }

  /** Not before another member runs: without an answer it would begin as at the birth. */
  private void start(SimulatedMember machine) {
    if (world.members().stream().anyMatch(one -> one.life().isPresent() && !one.isPaused())) {
      machine.start();
    } else {
      world.timeline().plan(RETRY_NANOS, machine.actor(), () -> start(machine));
    }
  }

  /** A member knows its id. */
  void entered(SimulatedMember member) {
    if (returned.contains(member)) {
      world.monitor().configurations().cameBack(member.id());
    }
  }

  void count() {
    for (var member : returned) {
      if (world.monitor().configurations().committed().isVoter(member.id())) {
        world.count("members that vote again after they lost their data");
      }
    }
  }
}
