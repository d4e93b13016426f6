package dev.keelson.simulation;

import dev.keelson.machine.testing.Survival;
import dev.keelson.server.admin.StoppedMember;
import dev.keelson.server.admin.Survivors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Half of an even number of members are lost for good. An operator compares the others, which have
 * every acknowledged write between them, and goes on with the newest.
 */
final class LostQuorum {
  static final String RECOVERIES = "clusters recovered on a survivor";

  private LostQuorum() {}

  static void strike(World world, SimulatedMember spared, Fault fault) {
    int count = world.members().size();
    var left = new ArrayList<>(List.of(spared));
    int from = spared.number() + 1 + fault.choice() % (count - 1);
    for (int step = 0; left.size() < count / 2; step++) {
      var next = world.members().get((from + step) % count);
      if (next != spared) {
        left.add(next);
      }
    }
    for (var member : world.members()) {
      if (left.contains(member)) {
        member.powerLoss(Survival.NOTHING, fault.durationNanos());
      } else {
        member.retire();
      }
    }
    recover(world, left);
  }

  private static void recover(World world, List<SimulatedMember> left) {
    var data = new ArrayList<StoppedMember>();
    try {
      for (var member : left) {
        data.add(member.data());
      }
      var survivors = Survivors.of(data);
      var chosen = world.planted().recoversOn(survivors);
      survivors.recoverOn(chosen, 0);
      for (var one : data) {
        one.close();
      }
      for (var member : left) {
        if (member.id() != chosen.id()) {
          member.retire();
        }
      }
      world.monitor().configurations().recoversOn(chosen.id());
      world.count(RECOVERIES);
      world.log("only %s is left, after %s", chosen.name(), chosen.last());
    } catch (IOException e) {
      throw new SimulationFailure("recovery", "refused: " + e.getMessage(), e);
    }
  }
}
