package dev.keelson.cli.undo;

import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Interruption;
import dev.keelson.cli.ctl.Prompt;
import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.ctl.Terminal;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.ctl.print.JsonObject;
import dev.keelson.cli.undo.PlanRun.Mode;
import dev.keelson.client.KeelsonException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Shows a plan, asks for confirmation, has the plan written and reports the outcome. */
final class Dialogue {
  /** How long Ctrl-C waits for the transaction in progress. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private final Session session;
  private final Terminal terminal;
  private final PlanRun run;
  private final FollowUps followUps;
  private final Goal goal;
  private final Plan plan;
  private final Outcome outcome;
  private final QuotaForecast quotas;
  private final boolean json;

  /** Standard output, unless that is reserved for JSON. */
  private final Consumer<String> text;

  Dialogue(
      PlanRun run,
      FollowUps followUps,
      Goal goal,
      Plan plan,
      Outcome outcome,
      QuotaForecast quotas) {
    this.run = run;
    this.session = run.session();
    this.terminal = session.terminal();
    this.followUps = followUps;
    this.goal = goal;
    this.plan = plan;
    this.outcome = outcome;
    this.quotas = quotas;
    this.json = session.settings().format() == Format.JSON;
    this.text = json ? terminal::say : terminal.out()::escapedLine;
  }

  /** Returns the exit code. */
  int run(String title, String cluster, PlanWriter writer) throws CtlException {
    Mode mode = run.mode();
    boolean brief = mode != Mode.DRY_RUN && !run.diff() && Prompt.isPossible(terminal);
    var report =
        new TextReport(
            text, goal instanceof Goal.Import, brief ? TextReport.SHORT_LIST : Long.MAX_VALUE);
    if (!json || mode == Mode.ASK) {
      report.plan(title, plan, run.batchKeys());
    }
    if (plan.writeCount() == 0) {
      return finish("done");
    }
    long deletes = plan.keys().count(Action.DELETE);
    if (deletes > run.maxDeletes()) {
      return fail(
          "the plan deletes %s, which exceeds --max-deletes=%d. Nothing was changed"
              .formatted(TextReport.keys(deletes), run.maxDeletes()));
    }
    quotas.unchecked().ifPresent(reason -> terminal.say("Note: " + reason + "."));
    if (quotas.refusal().isPresent()) {
      say(
          "Nothing was changed. When the plan fits, apply it with: "
              + followUps.resume(goal, plan));
      return fail(quotas.refusal().get());
    }
    if (mode == Mode.DRY_RUN) {
      say("Dry run: nothing was changed. To apply this plan: " + followUps.resume(goal, plan));
      return finish("planned");
    }

    if (mode == Mode.ASK && !Prompt.confirms(terminal, "Apply it to " + cluster + "?")) {
      say("Canceled: nothing was changed.");
      printJson("canceled", Optional.empty());
      return CtlException.FAILED;
    }
    try (var _ = Interruption.runs(writer::stop, terminal, STOP_TIMEOUT)) {
      return write(writer, run.tuning().space());
    }
  }

  private int write(PlanWriter writer, SortedSpool.Space space) {
    if (!plan.isAtomic(run.batchKeys())) {
      terminal.say("If this is interrupted, resume with: " + followUps.resume(goal, plan));
    }
    terminal.out().flush();
    Optional<String> failure = Optional.empty();
    try (var progress = new Progress(terminal, plan.writeCount())) {
      writer.write(() -> progress.show(outcome.done()));
    } catch (CtlException e) {
      failure = Optional.of(e.line());
    } catch (KeelsonException e) {
      failure = Optional.of(session.line(e));
    } catch (UncheckedIOException e) {
      failure = Optional.of(space.describe(e));
    }
    if (!json) {
      // No later command can list the keys that were skipped just now.
      new TextReport(text, goal instanceof Goal.Import, Long.MAX_VALUE).outcome(plan, outcome);
    }
    if (!outcome.revisions().isEmpty()) {
      String command = goal instanceof Goal.Import ? "import" : "undo";
      say("To undo this " + command + ": " + followUps.revert(plan, outcome.revisions()));
      followUps.afterWrite().forEach(this::say);
    }
    if (failure.isEmpty()) {
      return finish("done");
    }
    if (outcome.isUncertain()) {
      say("The last transaction may have been applied. Resuming is safe in both cases.");
    }
    say("To resume: " + followUps.resume(goal, plan));
    return fail(failure.get());
  }

  private int fail(String cause) {
    String reason = session.followUp().in(cause);
    printJson("failed", Optional.of(reason));
    terminal.out().flush();
    terminal.say("Error: " + reason);
    return CtlException.FAILED;
  }

  private int finish(String status) {
    if (plan.keys().count(Action.CONFLICT) > 0) {
      followUps.afterConflict(goal, plan).forEach(this::say);
    }
    printJson(status, Optional.empty());
    terminal.out().flush();
    return TextReport.skipped(plan, outcome) > 0 ? UndoCommand.SKIPPED : 0;
  }

  private void say(String line) {
    if (!json) {
      text.accept(line);
    }
  }

  private void printJson(String status, Optional<String> failure) {
    if (json) {
      new JsonReport(terminal.out()).print(plan, outcome, head -> summary(head, status, failure));
    }
  }

  private void summary(JsonObject head, String status, Optional<String> failure) {
    boolean finished = status.equals("done");
    Revisions written = outcome.revisions();
    head.text("status", status)
        .text("error", failure.orElse(""))
        .number("to_revision", goal.base())
        .number("plan_revision", plan.revision())
        .raw("atomic", Boolean.toString(plan.isAtomic(run.batchKeys())))
        .raw("planned", Long.toString(plan.writeCount()))
        .raw("written", Long.toString(outcome.written()))
        .raw("skipped", Long.toString(TextReport.skipped(plan, outcome)))
        .raw("unchanged", Long.toString(plan.unchanged() + outcome.unchanged()))
        .text("unchecked", plan.gap().or(outcome::gap).map(History.Gap::text).orElse(""))
        .text("quotas_unchecked", quotas.unchecked().orElse(""))
        .texts("revisions", written.words())
        .text("undo_command", written.isEmpty() ? "" : followUps.revert(plan, written))
        .text("resume_command", finished ? "" : followUps.resume(goal, plan));
  }
}
