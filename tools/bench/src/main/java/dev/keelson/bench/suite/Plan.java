package dev.keelson.bench.suite;

import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;

/**
 * What is run for how long.
 *
 * @param stores how many are compared
 * @param seconds that most loads are measured for
 */
record Plan(List<Load> loads, int stores, int rounds, int seconds) {
  /** Loads that show most, and need no long warm-up. */
  static final List<Load> QUICK =
      List.of(Load.PUT, Load.GET, Load.TXN, Load.RANGE_1000, Load.WATCH, Load.LEASE_KEEPALIVE);

  static final int QUICK_SECONDS = 2;

  /** The loads that run by default: none of them needs much disk space or another program. */
  static final List<Load> USUAL =
      Stream.concat(
              EnumSet.range(Load.IDLE, Load.FAN_OUT).stream(),
              Stream.of(Load.LEADER_KILLED, Load.MILLION))
          .toList();

  /** An election, and the start of the killed member. */
  private static final double KILL_SECONDS = 1.7;

  // About how long it takes to write the keys of these scenarios.
  private static final double MILLION_SECONDS = 45;
  private static final double LARGE_SECONDS = 400;

  private static final double START_SECONDS = 4;

  /** Connecting, writing the keys, the last answers. */
  private static final double BESIDE_SECONDS = 2;

  /** Longer ones would fill etcd's quota, as nothing is compacted. */
  private static final int MOST_SECONDS = 60;

  Plan {
    loads = List.copyOf(loads);
  }

  /**
   * The plan that takes about so long.
   *
   * @throws IllegalArgumentException if that is too short
   */
  static Plan lasting(int minutes, List<Load> loads, int stores, int rounds) {
    var shortest = new Plan(loads, stores, rounds, 1);
    if (shortest.totalSeconds() > minutes * 60.0) {
      throw new IllegalArgumentException(
          "--minutes %d is too short for %d rounds of these loads, which need at least %d"
              .formatted(minutes, rounds, (int) Math.ceil(shortest.totalSeconds() / 60)));
    }
    var plan = shortest;
    while (plan.seconds < MOST_SECONDS) {
      var longer = new Plan(loads, stores, rounds, plan.seconds + 1);
      if (longer.totalSeconds() > minutes * 60.0) {
        break;
      }
      plan = longer;
    }
    return plan;
  }

  /**
   * Load before a measurement; none where the start is what is measured. The first load that reads
   * has more of it, since members compile their code then.
   */
  int warmupSeconds(Load load) {
    return switch (load) {
      case IDLE, PUT_1000_START -> 0;
      case GET, GET_TLS -> 3 * seconds;
      case PUT_TLS, STALLS -> 10 * seconds;
      default -> load.isKubernetes() ? 3 * seconds : seconds;
    };
  }

  int measuredSeconds(Load load) {
    return switch (load) {
      case PUT_1000_START -> 3 * seconds;
      case PUT_START -> 9 * seconds;
      // Longer than the 10 s after which a session expires without renewals.
      case STALLS -> Math.max(15, 5 * seconds);
      case FAN_OUT, MILLION -> 2 * seconds;
      default -> seconds;
    };
  }

  /** How often a round kills the leader. The shortest plan only shows that all works. */
  int kills() {
    return seconds == 1 ? 2 : 20;
  }

  /** Load before the first round, until the load generator's own code is compiled. */
  int rehearsalSeconds() {
    return Math.min(10, 2 * seconds);
  }

  /** About how long a load takes on one store. */
  double secondsOf(Load load) {
    boolean starts = load.fromStart() || load.equals(loads.getFirst());
    return switch (load) {
      case DELETES, TREE, DU -> MILLION_SECONDS;
      case LEADER_KILLED -> START_SECONDS + kills() * KILL_SECONDS;
      case MILLION -> MILLION_SECONDS + 3 * measuredSeconds(load);
      case LARGE -> LARGE_SECONDS;
      case UNPAGED_RANGE, UNDO -> 20;
      case FLOODS -> 35 + 9 * seconds;
      case FLOODS_CLUSTER -> 50 + 6 * seconds;
      case PRODUCTION -> 90;
      case STEADY_STATE -> 90 + (seconds + 1) * SteadyState.PERIOD_SECONDS;
      case CAPACITY -> 70 + 4 * seconds;
      case CONSOLE, QUOTA -> 15 + 6 * seconds;
      case LIGHT -> START_SECONDS + 26;
      case GET_COMMAND -> START_SECONDS;
      case FAULTS -> 40;
      case DISRUPTIONS -> 65;
      case STALLS -> 40 + 4 * (10 + warmupSeconds(load) + measuredSeconds(load));
      case DISK_LOST, QUORUM_LOST, DISK_FULL, COMMANDS, UP -> 15;
      case SNAPSHOTS, SNAPSHOTS_PACED -> MILLION_SECONDS + 4 * seconds;
      default ->
          warmupSeconds(load)
              + measuredSeconds(load)
              + BESIDE_SECONDS
              + (starts ? START_SECONDS : 0);
    };
  }

  double totalSeconds() {
    double trial = loads.stream().mapToDouble(this::secondsOf).sum();
    return START_SECONDS + rehearsalSeconds() + rounds * stores * trial;
  }
}
