package dev.keelson.chaos.compose;

import dev.keelson.chaos.checkers.Findings;
import dev.keelson.chaos.checkers.Verdict;
import dev.keelson.chaos.compose.ActiveFaults.Active;
import dev.keelson.chaos.history.Fault;
import dev.keelson.chaos.history.History;
import dev.keelson.chaos.history.Item;
import dev.keelson.chaos.nemesis.Schedule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/** Injects the faults of a seed until the user's command ends, and records them. */
final class ScheduledRun {
  /** Schedules are finite, and a test that runs for a week is unlikely. */
  private static final Duration LONGEST = Duration.ofDays(7);

  private static final Duration RECOVERY = Duration.ofSeconds(60);
  private static final Duration POLL = Duration.ofMillis(500);

  /**
   * What the user has chosen.
   *
   * @param services of the user that may get faults
   * @param hold the minimum duration of a fault
   */
  record Plan(long seed, List<ScheduledFault> kinds, List<String> services, Duration hold) {}

  private record Chosen(ScheduledFault kind, Injection fault) {}

  private record Begun(ScheduledFault kind, Active active, long nanos) {}

  private final ActiveFaults faults;
  private final Holder holder;
  private final Consumer<String> log;
  private final long start = System.nanoTime();
  private final List<Item> items = new ArrayList<>();
  private final Findings findings = new Findings();

  ScheduledRun(ActiveFaults faults, Holder holder, Consumer<String> log) {
    this.faults = faults;
    this.holder = holder;
    this.log = log;
  }

  /** Returns when the holder is stopped. The caller heals what is left after an exception. */
  void run(Plan plan) {
    items.add(new Item.Mark(Item.Moment.WORK_STARTED, 0));
    var random = new Random(plan.seed());
    for (var step : Schedule.draw(plan.seed(), plan.kinds(), LONGEST, _ -> false).steps()) {
      if (!holder.hold(step.quiet()) || !awaitRecovery(plan.services())) {
        break;
      }
      // All targets are chosen first, because the first fault can leave no leader.
      Project project = faults.project();
      var chosen = new ArrayList<Chosen>();
      for (ScheduledFault kind : step.kinds()) {
        int choice = random.nextInt(Integer.MAX_VALUE);
        attempt(
            kind,
            () -> chosen.add(new Chosen(kind, kind.resolve(project, plan.services(), choice))));
      }
      // The effect of another fault could not be checked on a killed container.
      chosen.sort(Comparator.comparing(one -> one.fault().effect() == Injection.Effect.KILL));
      hold(chosen, step.lasts().plus(plan.hold()));
    }
    items.add(new Item.Mark(Item.Moment.WORK_ENDED, now()));
  }

  private void hold(List<Chosen> chosen, Duration duration) {
    var begun = new ArrayList<Begun>();
    for (Chosen one : chosen) {
      attempt(
          one.kind(),
          () -> {
            long since = now();
            begun.add(new Begun(one.kind(), faults.inject(one.fault()), since));
            say(
                "%s for %d s: %s"
                    .formatted(one.kind().word(), duration.toSeconds(), one.fault().text()));
          });
    }
    if (begun.isEmpty()) {
      return;
    }
    List<Active> own = begun.stream().map(Begun::active).toList();
    List<Active> lasted = own;
    try {
      lasted = holder.holdAndHeal(own, duration);
      say("healed");
    } catch (IllegalStateException e) {
      gap(String.valueOf(e.getMessage()));
    }
    for (Begun one : begun) {
      String text = one.active().fault().text();
      boolean isVerified = lasted.contains(one.active());
      items.add(
          new Fault(one.kind().word(), text, one.nanos(), now(), isVerified, one.kind().word()));
      if (!isVerified) {
        gap(text + " ended early, because it was healed or its container was removed");
      }
    }
  }

  private void attempt(ScheduledFault kind, Runnable action) {
    try {
      action.run();
    } catch (IllegalArgumentException | IllegalStateException e) {
      gap("skipped " + kind.word() + ": " + e.getMessage());
    }
  }

  /** The next fault should hit a working cluster. False if the run has been stopped. */
  private boolean awaitRecovery(List<String> services) {
    long since = now();
    while (!faults.project().isWhole()
        || !services.stream().allMatch(faults.project()::isRunning)) {
      if (now() - since > RECOVERY.toNanos()) {
        gap("a member had no leader, or a service did not run, for " + RECOVERY.toSeconds() + " s");
        break;
      }
      if (!holder.hold(POLL)) {
        return false;
      }
    }
    return true;
  }

  private void gap(String explanation) {
    say(explanation);
    findings.gap(explanation);
  }

  private void say(String message) {
    log.accept("[%d s] %s".formatted(Duration.ofNanos(now()).toSeconds(), message));
  }

  private long now() {
    return System.nanoTime() - start;
  }

  History history() {
    return History.of(items);
  }

  /**
   * The result of the run.
   *
   * @param exitCode of the user's command; empty if the command was interrupted
   */
  Verdict verdict(String exitCode) {
    long injected = history().faults().stream().filter(Fault::verified).count();
    findings.checked("faults whose effect was seen", injected);
    if (history().faults().isEmpty() && !exitCode.isEmpty()) {
      gap("the command ended before the first fault, so the run has tested nothing");
    }
    if (exitCode.isEmpty()) {
      findings.gap("the run was interrupted");
    } else if (!exitCode.equals("0")) {
      findings.violation("your command", "exited with code " + exitCode);
    }
    return findings.verdict();
  }
}
