package dev.keelson.cli.undo;

import dev.keelson.cli.ctl.Arguments;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Prompt;
import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.cli.undo.UndoCommand.Tuning;
import java.util.Optional;

/** Takes a goal from its plan to its outcome, for {@code undo} and {@code import}. */
record PlanRun(
    Session session, Tuning tuning, Mode mode, int batchKeys, boolean diff, long maxDeletes) {
  private static final int PLAN_ATTEMPTS = 3;

  /** Whether the plan is written. */
  enum Mode {
    DRY_RUN,
    ASK,
    YES
  }

  /** Checks the flags without calling the cluster. */
  static PlanRun of(String command, Arguments arguments, Session session, Tuning tuning)
      throws CtlException {
    long batch = arguments.number("batch-size");
    if (batch < 1 || batch > Batch.MAX_KEYS) {
      throw CtlException.badArgs("--batch-size must be between 1 and " + Batch.MAX_KEYS);
    }
    Mode mode =
        arguments.isOn("dry-run") ? Mode.DRY_RUN : arguments.isOn("yes") ? Mode.YES : Mode.ASK;
    if (mode == Mode.ASK && !Prompt.isPossible(session.terminal())) {
      throw CtlException.badArgs(
          command
              + " asks for confirmation, which needs a terminal. Add --dry-run to see the plan, or"
              + " --yes to apply it");
    }
    String deletes = arguments.text("max-deletes");
    if (arguments.isGiven("max-deletes") && !deletes.matches("[0-9]{1,18}")) {
      throw CtlException.badArgs("--max-deletes must be a number of keys, such as 0 or 10");
    }
    return new PlanRun(
        session,
        tuning,
        mode,
        (int) batch,
        arguments.isOn("diff"),
        deletes.isEmpty() ? Long.MAX_VALUE : Long.parseLong(deletes));
  }

  /**
   * Returns the exit code.
   *
   * @param history empty for an import
   */
  int run(String title, Goal goal, FollowUps followUps, LiveStore store, Optional<History> history)
      throws CtlException {
    try (var plan = plan(goal, store, history);
        var outcome = new Outcome(tuning.space())) {
      var quotas = QuotaForecast.of(plan, batchKeys, store);
      var sender = tuning.writes().apply(store::write);
      var writer = new PlanWriter(plan, batchKeys, store, history, sender, outcome);
      String endpoints = String.join(",", session.settings().endpoints());
      String name = mode == Mode.ASK ? store.clusterName() : "";
      String cluster =
          name.isEmpty() ? endpoints : "the cluster " + Escaped.line(name) + " at " + endpoints;
      return new Dialogue(this, followUps, goal, plan, outcome, quotas).run(title, cluster, writer);
    }
  }

  private Plan plan(Goal goal, LiveStore store, Optional<History> history) throws CtlException {
    for (int attempt = 0; attempt < PLAN_ATTEMPTS; attempt++) {
      try (var planner = new Planner(goal, store, history, tuning.space())) {
        var plan = planner.plan(diff);
        if (plan.isPresent()) {
          return plan.get();
        }
      }
    }
    throw CtlException.failed(
        "the cluster compacts faster than its keys can be read: pause the compaction, or change"
            + " fewer keys at a time");
  }
}
