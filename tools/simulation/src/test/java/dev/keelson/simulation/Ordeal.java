package dev.keelson.simulation;

import dev.keelson.simulation.Fault.Kind;
import dev.keelson.simulation.Fault.Victim;
import dev.keelson.simulation.Settings.Load;
import dev.keelson.simulation.Settings.Sizes;
import dev.keelson.simulation.Settings.Speeds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Short runs with few clients that repeat the same faults: each is aimed at one bug, so that few
 * seeds are needed to show it.
 *
 * @param beatMillis after which the faults are repeated
 */
record Ordeal(
    int voters, long beatMillis, List<Blow> blows, Speeds speeds, Load load, boolean snapshots) {
  private static final long MILLI = 1_000_000;
  private static final long FIRST_MILLIS = 2_500;
  private static final long END_MILLIS = 12_000;

  /** The operator makes no change in the last 16 seconds. */
  private static final long END_WITH_CHANGES_MILLIS = 26_000;

  /**
   * A fault, at this time after each beat.
   *
   * @param choice as that of a {@link Fault}; {@link #ANY} for one that the seed draws
   */
  record Blow(long afterMillis, Kind kind, Victim victim, long forMillis, int choice) {
    private static final int ANY = -1;

    Blow(long afterMillis, Kind kind, Victim victim, long forMillis) {
      this(afterMillis, kind, victim, forMillis, ANY);
    }
  }

  static Ordeal of(int voters, long beatMillis, Blow... blows) {
    return new Ordeal(
        voters,
        beatMillis,
        List.of(blows),
        new Speeds(2 * MILLI, 2 * MILLI, 50_000, 0, 0),
        new Load(3, 3, 0, 0, 20 * MILLI, 0, 0, 0, 0, 0, 0, 0, 0),
        false);
  }

  /** With these mean delays of messages and syncs. */
  Ordeal slow(long networkMillis, long syncMillis) {
    var slower = new Speeds(networkMillis * MILLI, syncMillis * MILLI, 50_000, 0, 0);
    return new Ordeal(voters, beatMillis, blows, slower, load, snapshots);
  }

  /** With an operator that changes the members this often. */
  Ordeal withChanges(long everyMillis) {
    return with(load.withOnly(everyMillis * MILLI, load.patienceNanos(), 0, 0));
  }

  /** With clients that soon give up and send another request. */
  Ordeal withoutPatience(long millis) {
    return with(load.withOnly(load.changeNanos(), millis * MILLI, 0, 0));
  }

  /** With this number of clients instead of three. */
  Ordeal withClients(int count) {
    return with(load.withClients(count, 0, 0));
  }

  private Ordeal with(Load other) {
    return new Ordeal(voters, beatMillis, blows, speeds, other, snapshots);
  }

  /** With logs so short that a follower that lags gets a snapshot. */
  Ordeal withSnapshots() {
    return new Ordeal(voters, beatMillis, blows, speeds, load, true);
  }

  Plan plan(long seed) {
    var drawn = Plan.draw(seed).settings();
    long end = load.changeNanos() > 0 ? END_WITH_CHANGES_MILLIS : END_MILLIS;
    var settings =
        new Settings(
            voters,
            snapshots ? cutSoon(drawn.sizes()) : drawn.sizes(),
            speeds,
            drawn.faultsPerSecond(),
            load,
            Settings.Tasks.ONLY_NEEDED,
            end * MILLI);
    return new Plan(seed, settings, faults(end, new Chance(seed)));
  }

  private static Sizes cutSoon(Sizes sizes) {
    return new Sizes(
        4 << 10,
        sizes.allocationBytes(),
        1,
        5,
        2,
        sizes.watchStreamDeliveries(),
        sizes.scanRevisions(),
        sizes.scanChanges(),
        sizes.compactionBatch());
  }

  private List<Fault> faults(long end, Chance chance) {
    var faults = new ArrayList<Fault>();
    for (long beat = FIRST_MILLIS; beat < end; beat += beatMillis) {
      for (var blow : blows) {
        long at = beat + blow.afterMillis + chance.nextInt(200);
        int drawn = chance.nextInt(1 << 20);
        int choice = blow.choice == Blow.ANY ? drawn : blow.choice;
        faults.add(new Fault(at * MILLI, blow.kind, blow.victim, choice, blow.forMillis * MILLI));
      }
    }
    faults.sort(Comparator.comparingLong(Fault::atNanos));
    return faults;
  }
}
