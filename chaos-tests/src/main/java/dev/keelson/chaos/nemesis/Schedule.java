package dev.keelson.chaos.nemesis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;

/**
 * The faults of a run over time, drawn from a seed: mostly one at a time, sometimes two, or a storm
 * of restarts.
 *
 * @param <K> the kinds of faults
 */
public record Schedule<K>(List<Step<K>> steps) {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  /**
   * Faults that begin and end together.
   *
   * @param quiet time without faults afterwards
   */
  public record Step<K>(List<K> kinds, Duration lasts, Duration quiet) {
    public Step {
      kinds = List.copyOf(kinds);
    }
  }

  public Schedule {
    steps = List.copyOf(steps);
  }

  /** Every kind comes once before any comes again, as far as there is time. */
  public static Schedule<FaultKind> draw(long seed, List<FaultKind> kinds, Duration total) {
    return draw(seed, kinds, total, FaultKind::isAlone);
  }

  /**
   * Draws a schedule of any kinds of faults.
   *
   * @param isAlone whether a fault needs a step of its own
   */
  public static <K> Schedule<K> draw(
      long seed, List<K> kinds, Duration total, Predicate<K> isAlone) {
    var random = new Random(seed);
    var steps = new ArrayList<Step<K>>();
    var left = new ArrayList<K>();
    Duration planned = Duration.ZERO;
    while (planned.compareTo(total) < 0) {
      int together = random.nextInt(10) < 7 ? 1 : 2 + random.nextInt(2);
      var chosen = new ArrayList<K>();
      for (int i = 0; i < together; i++) {
        if (left.isEmpty()) {
          left.addAll(kinds);
        }
        K kind = left.remove(random.nextInt(left.size()));
        if (!chosen.contains(kind)) {
          chosen.add(kind);
        }
      }
      Duration lasts = lasts(random, total);
      Duration quiet = Duration.ofMillis(1_000 + random.nextInt(2_000));
      for (var kindsOfStep : apart(chosen, isAlone)) {
        steps.add(new Step<>(kindsOfStep, lasts, quiet));
        planned = planned.plus(lasts).plus(quiet);
      }
    }
    return new Schedule<>(steps);
  }

  /** Mostly seconds; in longer runs some faults last for ten, and a few for a minute. */
  private static Duration lasts(Random random, Duration total) {
    int dice = random.nextInt(40);
    if (dice == 0 && total.compareTo(MINUTE.multipliedBy(2)) >= 0) {
      return MINUTE;
    }
    if (dice < 5 && total.compareTo(MINUTE) >= 0) {
      return Duration.ofSeconds(10);
    }
    return Duration.ofMillis(1_500 + random.nextInt(3_500));
  }

  /** Keeps the order; a fault that needs healthy members gets a step of its own. */
  private static <K> List<List<K>> apart(List<K> chosen, Predicate<K> isAlone) {
    var steps = new ArrayList<List<K>>();
    boolean open = false;
    for (var kind : chosen) {
      if (!open || isAlone.test(kind)) {
        steps.add(new ArrayList<>());
      }
      steps.getLast().add(kind);
      open = !isAlone.test(kind);
    }
    return steps;
  }
}
