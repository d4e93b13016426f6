package dev.keelson.simulation;

import dev.keelson.machine.testing.FaultPlan.Operation;
import dev.keelson.simulation.DiskFaults.Place;
import dev.keelson.simulation.Fault.Kind;
import dev.keelson.simulation.Fault.Victim;
import dev.keelson.simulation.Settings.Sizes;
import dev.keelson.simulation.Settings.Speeds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Adapts the settings of the seed to a template, and collects its faults. */
final class Scenario {
  private static final double SECOND = 1e9;

  final Chance chance;
  private final List<Fault> faults = new ArrayList<>();
  private Settings settings;

  Scenario(Chance chance, Settings drawn) {
    this.chance = chance;
    var speeds = drawn.speeds();
    // Fast enough for all that must happen within a beat.
    this.settings =
        drawn
            .with(drawn.tasks().with(0, 0))
            .with(
                new Speeds(
                    Math.min(speeds.networkNanos(), 5_000_000),
                    Math.min(speeds.syncNanos(), 5_000_000),
                    Math.min(speeds.threadNanos(), 500_000),
                    0,
                    0))
            .with(
                drawn
                    .load()
                    .withOnly(0, drawn.load().patienceNanos(), 0, 0)
                    .withLeases(0)
                    .withBank(0));
  }

  void voters(int count) {
    settings = settings.withVoters(count);
  }

  /** Flushes after so many entries, and keeps so many behind a flush. */
  void snapshots(long entries, long kept) {
    var sizes = settings.sizes();
    settings =
        settings.with(
            new Sizes(
                4 << 10,
                sizes.allocationBytes(),
                1 + chance.nextInt(2_000),
                entries,
                kept,
                sizes.watchStreamDeliveries(),
                sizes.scanRevisions(),
                sizes.scanChanges(),
                sizes.compactionBatch()));
  }

  void clients(int writers, int watchers, int holders) {
    settings = settings.with(settings.load().withClients(writers, watchers, holders));
  }

  void clientMemory(long bytes) {
    settings = settings.with(new Settings.Tasks(1, 0, 0, settings.tasks().retentionNanos(), bytes));
  }

  void lockers(int count) {
    settings = settings.with(settings.tasks().with(count, 0));
  }

  void faultPair() {
    settings = settings.with(settings.tasks().with(0, Settings.Tasks.FAULT_PAIR));
  }

  void keys(int count) {
    var load = settings.load();
    settings = settings.with(load.withThought(load.thinkNanos(), count, load.compactions()));
  }

  /** Sets the pause between a client's requests, and the share of compactions among them. */
  void busy(int thinkMillis, double compactions) {
    var load = settings.load();
    settings = settings.with(load.withThought(thinkMillis * 1_000_000L, load.keys(), compactions));
  }

  void lossy(double drop, double twice) {
    var speeds = settings.speeds();
    settings =
        settings.with(
            new Speeds(
                speeds.networkNanos(), speeds.syncNanos(), speeds.threadNanos(), drop, twice));
  }

  void only(long changes, long patience, long quota, long auth) {
    settings = settings.with(settings.load().withOnly(changes, patience, quota, auth));
  }

  /** Leases live so long, and their remaining time is recorded. */
  void leases(int seconds) {
    settings = settings.with(settings.load().withLeases(seconds));
  }

  /** Clients move money between so many accounts. */
  void bank(int accounts) {
    settings = settings.with(settings.load().withBank(accounts));
  }

  /** Two mishaps of one kind, while the leader fails once. */
  void mishap(int voters, Kind kind, double forSeconds) {
    voters(voters > 1 && chance.happens(0.25) ? voters + 2 : voters);
    only(0, 0, 0, 0);
    if (chance.happens(0.5)) {
      snapshots(10, 5);
    }
    at(3).strike(0, kind, Victim.ANY, forSeconds);
    at(4 + chance.nextInt(20)).strike(0, Kind.POWER_LOSS, Victim.LEADER, 1);
    at(18).strike(0, kind, Victim.LEADER, forSeconds);
  }

  Moment at(double seconds) {
    return new Moment(this, seconds);
  }

  /** Repeats the beat from the first election until the faults must end. */
  void every(double seconds, Beat beat) {
    for (double at = 2.5; at + seconds < settings.horizonNanos() / SECOND; at += seconds) {
      beat.play(at(at));
    }
  }

  Plan plan(long seed) {
    faults.removeIf(fault -> fault.atNanos() >= settings.horizonNanos());
    faults.sort(Comparator.comparingLong(Fault::atNanos));
    return new Plan(seed, settings, faults);
  }

  /** A group of faults that a scenario repeats. */
  @FunctionalInterface
  interface Beat {
    void play(Moment moment);
  }

  /** A point in time that later faults refer to. */
  static final class Moment {
    private final Scenario scenario;
    private final double seconds;

    Moment(Scenario scenario, double seconds) {
      this.scenario = scenario;
      this.seconds = seconds;
    }

    boolean chance(double probability) {
      return scenario.chance.happens(probability);
    }

    /** Adds a fault about so much later, for about so long. */
    void strike(double later, Kind kind, Victim victim, double forSeconds) {
      long at = after(later);
      add(at, kind, victim, scenario.chance.nextInt(1 << 20), forSeconds);
    }

    /** Adds a fault for the member with this number. */
    void strike(Kind kind, int member, double forSeconds) {
      add(after(0), kind, Victim.ANY, member, forSeconds);
    }

    /** Stalls one worker of the victim. */
    void stall(double later, String worker, Victim victim, double forSeconds) {
      add(after(later), Kind.STALL, victim, Nemesis.toStall(worker), forSeconds);
    }

    /** The victim's next operation of a kind fails: a crash, or a full disk. */
    void disk(double later, Kind kind, Victim victim, Operation operation, Place place) {
      boolean second = kind == Kind.CRASH_OF_ALL_AT && chance(0.5);
      add(after(later), kind, victim, DiskFaults.toMeet(operation, place, second), 0);
    }

    private long after(double later) {
      return (long) (seconds * SECOND) + nanos(later);
    }

    private void add(long at, Kind kind, Victim victim, int choice, double forSeconds) {
      scenario.faults.add(new Fault(at, kind, victim, choice, nanos(forSeconds)));
    }

    private long nanos(double about) {
      return (long) (about * SECOND * (0.8 + 0.4 * scenario.chance.nextInt(1_000) / 1_000));
    }
  }
}
