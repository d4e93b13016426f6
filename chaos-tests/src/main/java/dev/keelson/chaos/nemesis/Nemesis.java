package dev.keelson.chaos.nemesis;

import dev.keelson.chaos.harness.Environment;
import dev.keelson.chaos.harness.Witness;
import dev.keelson.chaos.history.Fault;
import dev.keelson.chaos.history.Item;
import dev.keelson.chaos.workload.Recorder;
import dev.keelson.chaos.workload.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Injects faults, checks that they take effect, ends them, and records them. */
public final class Nemesis {
  private static final Duration SOON = Duration.ofSeconds(30);
  private static final int STORM = 5;

  private static final int NOBODY = -1;

  private final Environment environment;
  private final Time time;
  private final Recorder recorder;
  private final Witness witness;
  private final Duration patience;
  // Short, since during a fault the expected state may never come.
  private final Duration soon;
  private final Random random;
  private final Consumer<String> status;
  private final LinkFaults links;
  private final MachineFaults machines;
  private final MemberFaults members;
  // Members that a fault of this step has chosen: the next fault chooses others.
  private final Set<Integer> taken = new HashSet<>();

  /**
   * @param witness checks the members whenever the cluster is whole again
   * @param patience how long to wait until clients succeed again after a fault
   */
  public Nemesis(
      Environment environment,
      Recorder recorder,
      Witness witness,
      long seed,
      Duration patience,
      Consumer<String> status) {
    this.environment = environment;
    time = environment.time();
    this.recorder = recorder;
    this.witness = witness;
    this.patience = patience;
    soon = patience.compareTo(SOON) < 0 ? patience : SOON;
    this.status = status;
    random = new Random(seed);
    links = new LinkFaults(environment, recorder, random, this::isAtWork);
    machines = new MachineFaults(environment, recorder, random, soon, this::startAgain);
    members = new MemberFaults(environment, recorder, witness, soon, this::startAgain);
  }

  public void run(Schedule<FaultKind> schedule) {
    for (Schedule.Step<FaultKind> step : schedule.steps()) {
      taken.clear();
      var holding = new ArrayList<Holding>();
      try {
        for (FaultKind kind : step.kinds()) {
          status.accept(kind.word());
          apply(kind, holding);
        }
        time.rest(step.lasts());
        awaitEffects(holding);
      } finally {
        heal(holding);
      }
      status.accept("quiet");
      long before = recorder.succeeded();
      time.rest(step.quiet());
      // The next fault must hit a working cluster.
      boolean whole =
          time.await(
              patience,
              () -> recorder.succeeded() >= before + environment.size() && environment.isWhole());
      if (whole) {
        witness.look();
      }
    }
  }

  /** On a slow machine it takes a while until a cut has dropped anything. */
  private void awaitEffects(List<Holding> holding) {
    time.await(
        soon,
        () ->
            holding.stream()
                .allMatch(
                    one -> one.tookEffect().getAsBoolean() || !one.couldAct().getAsBoolean()));
  }

  private void heal(List<Holding> holding) {
    // All effects are checked before the first fault ends, since ending one may undo another's.
    List<Holding.Seen> seen = holding.stream().map(Holding::look).toList();
    List<Integer> order =
        IntStream.range(0, holding.size())
            .boxed()
            .sorted(Comparator.comparingInt(i -> othersNeeded(holding.get(i).kind())))
            .toList();
    for (int i : order) {
      Holding one = holding.get(i);
      try {
        one.heal().run();
      } finally {
        // Recorded even if ending it fails: the fault explains what follows.
        record(one, seen.get(i));
      }
    }
  }

  private void record(Holding one, Holding.Seen seen) {
    if (seen.tookEffect() || seen.couldAct()) {
      recorder.add(
          new Fault(
              one.kind().word(),
              one.target(),
              one.since(),
              recorder.now(),
              seen.tookEffect(),
              seen.words()));
    }
  }

  /**
   * Faults whose end needs other members come last: clearing an alarm takes a majority, and adding
   * a member takes healthy ones.
   */
  private static int othersNeeded(FaultKind kind) {
    return switch (kind) {
      case REPLACE_FOLLOWER -> 2;
      case FILL_DISK -> 1;
      default -> 0;
    };
  }

  private void apply(FaultKind kind, List<Holding> holding) {
    switch (kind) {
      case KILL_LEADER -> kill(kind, List.of(leader()), holding);
      case KILL_FOLLOWER -> kill(kind, List.of(follower()), holding);
      case KILL_MINORITY -> kill(kind, minority(), holding);
      case KILL_ALL -> kill(kind, all(), holding);
      case POWER_LOSS_LEADER -> holding.add(machines.losePower(kind, List.of(leader())));
      case POWER_LOSS_ALL -> holding.add(machines.losePower(kind, all()));
      case STOP_LEADER -> stop(kind, leader(), holding);
      case ROLLING_RESTART -> rollingRestart(kind, holding);
      case PAUSE_LEADER -> pause(kind, leader(), holding);
      case PAUSE_FOLLOWER -> pause(kind, follower(), holding);
      case ISOLATE_LEADER -> holding.add(links.isolate(kind, leader()));
      case ISOLATE_FOLLOWER -> holding.add(links.isolate(kind, follower()));
      case DEAFEN_LEADER -> holding.add(links.deafen(leader()));
      case MUTE_LEADER -> holding.add(links.mute(leader()));
      case BRIDGE -> holding.add(links.bridge());
      case RING -> holding.add(links.ring());
      case HALVES -> holding.add(links.halves(minority()));
      case SLOW_LINKS -> holding.add(links.slow());
      case NARROW_LINKS -> holding.add(links.narrow());
      case RESTART_STORM -> restartStorm(kind, holding);
      case REPLACE_FOLLOWER -> holding.add(members.replace(follower()));
      case EXCHANGE_LEADER -> exchange(kind, leader(), holding);
      case EXCHANGE_FOLLOWER -> exchange(kind, follower(), holding);
      case LOSE_DISK -> holding.add(members.loseDisk(leader()));
      case LOSE_QUORUM -> loseQuorum(holding);
      case MOVE_LEADER -> moveLeader(holding);
      case DISCONNECT_LEADER -> holding.add(links.disconnect(leader()));
      case FILL_DISK -> holding.add(machines.fillDisk());
      case SLOW_DISK -> holding.add(machines.slowDisk(leader()));
      case HANG_DISK -> holding.add(machines.hangDisk(leader()));
      case SHIFT_CLOCKS -> holding.add(machines.shiftClocks(leader()));
    }
  }

  private void kill(FaultKind kind, List<Integer> victims, List<Holding> holding) {
    long since = recorder.now();
    victims.forEach(environment::kill);
    holding.add(
        new Holding(
            kind,
            "members " + victims,
            since,
            () -> victims.stream().noneMatch(environment::isRunning),
            () -> victims.forEach(this::startAgain)));
  }

  private void stop(FaultKind kind, int victim, List<Holding> holding) {
    if (!isAtWork(victim)) {
      return;
    }
    long since = recorder.now();
    environment.terminate(victim);
    holding.add(
        new Holding(
            kind,
            "member " + victim,
            since,
            () -> !environment.isRunning(victim),
            () -> startAgain(victim)));
  }

  private void rollingRestart(FaultKind kind, List<Holding> holding) {
    long since = recorder.now();
    for (int member : all()) {
      if (isAtWork(member)) {
        environment.terminate(member);
        startAgain(member);
        awaitLeader();
      }
    }
    holding.add(new Holding(kind, "all members", since, () -> true, () -> {}));
  }

  /** Needs a majority without the removed member, and again with the new learner. */
  private void exchange(FaultKind kind, int victim, List<Holding> holding) {
    if (all().stream().allMatch(this::isAtWork)) {
      holding.add(members.exchange(kind, victim));
    }
  }

  private void loseQuorum(List<Holding> holding) {
    if (all().stream().allMatch(this::isAtWork)) {
      int leader = leader();
      holding.add(members.loseQuorum(leader, follower()));
    }
  }

  private void moveLeader(List<Holding> holding) {
    if (all().stream().allMatch(this::isAtWork)) {
      holding.add(members.moveLeader(this::awaitLeader));
    }
  }

  private void restartStorm(FaultKind kind, List<Holding> holding) {
    long since = recorder.now();
    for (int i = 0; i < STORM; i++) {
      // Members that another fault has stopped stay as they are.
      List<Integer> there = all().stream().filter(this::isAtWork).toList();
      if (!there.isEmpty()) {
        int victim = there.get(random.nextInt(there.size()));
        environment.kill(victim);
        startAgain(victim);
      }
      time.rest(Duration.ofMillis(random.nextInt(700)));
    }
    holding.add(new Holding(kind, "members at random", since, () -> true, () -> {}));
  }

  private void pause(FaultKind kind, int victim, List<Holding> holding) {
    if (!environment.isRunning(victim)) {
      return;
    }
    long since = recorder.now();
    environment.pause(victim);
    holding.add(
        new Holding(
            kind,
            "member " + victim,
            since,
            // Another fault may have killed the paused member.
            () -> environment.isPaused(victim) || !environment.isRunning(victim),
            () -> {
              if (environment.isRunning(victim)) {
                environment.resume(victim);
              }
            }));
  }

  private boolean isAtWork(int member) {
    return environment.isRunning(member)
        && !environment.isPaused(member)
        && !machines.hangs(member);
  }

  /** Does nothing if it runs: two faults may have ended the same member. */
  private void startAgain(int member) {
    if (environment.isRunning(member)) {
      return;
    }
    witness.gone(member);
    recorder.add(new Item.MemberStarted(member, recorder.now()));
    environment.start(member);
  }

  private List<Integer> all() {
    return IntStream.range(0, environment.size()).boxed().toList();
  }

  private int leader() {
    int leader = awaitLeader();
    taken.add(leader);
    return leader;
  }

  /** The leader and followers, as many as leave a majority. */
  private List<Integer> minority() {
    var chosen = new ArrayList<>(List.of(leader()));
    while (chosen.size() < (environment.size() - 1) / 2) {
      chosen.add(follower());
    }
    return chosen;
  }

  private int follower() {
    int leader = awaitLeader();
    List<Integer> others =
        all().stream()
            .filter(member -> member != leader && !taken.contains(member))
            .filter(environment::isRunning)
            .toList();
    int chosen = others.isEmpty() ? leader : others.get(random.nextInt(others.size()));
    taken.add(chosen);
    return chosen;
  }

  private int awaitLeader() {
    var found = new AtomicInteger(NOBODY);
    // Without a majority there will be no leader: waiting longer is useless.
    time.await(
        soon,
        () -> {
          if (all().stream().filter(this::isAtWork).count() <= environment.size() / 2) {
            return true;
          }
          environment.leader().ifPresent(found::set);
          return found.get() != NOBODY;
        });
    // A fault may leave no leader: then any member will do.
    return found.get() != NOBODY ? found.get() : random.nextInt(environment.size());
  }
}
