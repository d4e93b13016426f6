package dev.keelson.simulation;

import java.util.Map;
import java.util.TreeMap;

/**
 * Counts the elections and snapshots of each member, which must stop once a cluster has recovered.
 */
final class Unrest {
  private static final int MAX_ELECTIONS = 5;
  private static final int MAX_SNAPSHOTS = 2;

  private final Map<Long, Integer> elections = new TreeMap<>();
  private final Map<Long, Integer> snapshots = new TreeMap<>();

  /** Forgets all counts: before, faults were the reason. */
  void begin() {
    elections.clear();
    snapshots.clear();
  }

  /** The member stands for election in a new term. */
  void stands(long id) {
    elections.merge(id, 1, Integer::sum);
  }

  /** The member has replaced its state by a snapshot. */
  void installs(long id) {
    snapshots.merge(id, 1, Integer::sum);
  }

  /** Checks what was counted since {@link #begin}. */
  void check() {
    check("started an election", elections, MAX_ELECTIONS);
    check("took a snapshot", snapshots, MAX_SNAPSHOTS);
  }

  private static void check(String what, Map<Long, Integer> times, int most) {
    times.forEach(
        (id, count) -> {
          if (count > most) {
            throw new SimulationFailure(
                "liveness", "%x %s %d times after the last fault".formatted(id, what, count));
          }
        });
  }
}
