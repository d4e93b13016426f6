package dev.keelson.simulation;

import static org.assertj.core.api.Assertions.fail;

import dev.keelson.raft.InvariantViolation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;

/**
 * Looks for a run that shows a planted bug.
 *
 * @param first the seed known to show it: others are tried only if that no longer does
 */
record Hunt(LongFunction<Plan> plans, long first) {
  /** Stands for a member's own checks, which find the bug and stop the member. */
  static final String MEMBER = "member";

  private static final int SEEDS = 400;
  private static final Set<Fault.Kind> LATER_FAULTS =
      Set.of(Fault.Kind.NEARLY_FULL_DISK, Fault.Kind.BAD_STORE, Fault.Kind.NARROW);

  /** In the plans that seeds draw. */
  static Hunt from(long first) {
    return withFixedSchedule(Plan::draw, first);
  }

  /** In the plans of a template. */
  static Hunt in(Template template, long first) {
    return withFixedSchedule(template::plan, first);
  }

  /** In the plans of an ordeal. */
  static Hunt through(Ordeal ordeal, long first) {
    return withFixedSchedule(ordeal::plan, first);
  }

  /**
   * Without optional tasks, low disks and bad stores, which would change the schedule for which the
   * seed is known.
   */
  private static Hunt withFixedSchedule(LongFunction<Plan> plans, long first) {
    return new Hunt(
        seed -> {
          var plan = plans.apply(seed);
          var faults = plan.faults().stream().filter(fault -> !LATER_FAULTS.contains(fault.kind()));
          return plan.with(faults.toList()).with(plan.settings().with(Settings.Tasks.ONLY_NEEDED));
        },
        first);
  }

  /** Fails unless one of these invariants finds the bug; other failures do not count. */
  void mustFind(Planted mistake, List<String> invariants) {
    var others = new ArrayList<String>();
    if (isFoundBy(invariants, mistake, first, others)) {
      return;
    }
    for (long seed = 0; seed < SEEDS; seed++) {
      if (isFoundBy(invariants, mistake, seed, others)) {
        System.out.printf("%s is shown by seed %d, no more by %d%n", mistake, seed, first);
        return;
      }
    }
    fail("%s survives %d seeds, but for %s", mistake, SEEDS, others);
  }

  private boolean isFoundBy(
      List<String> invariants, Planted mistake, long seed, List<String> others) {
    var failure = Simulation.run(plans.apply(seed), mistake).failure();
    boolean found = failure.filter(by -> invariants.contains(finder(by))).isPresent();
    if (!found) {
      failure.ifPresent(other -> others.add(seed + ": " + other.message()));
    }
    return found;
  }

  private static String finder(Simulation.Failure failure) {
    var cause = failure.cause();
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause instanceof InvariantViolation ? MEMBER : failure.invariant();
  }
}
