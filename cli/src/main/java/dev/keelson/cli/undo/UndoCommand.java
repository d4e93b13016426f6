package dev.keelson.cli.undo;

import dev.keelson.api.status.StatusCode;
import dev.keelson.cli.ctl.Arguments;
import dev.keelson.cli.ctl.BackupFlags;
import dev.keelson.cli.ctl.CtlCommand;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Flag;
import dev.keelson.cli.ctl.Prompt;
import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.client.AccessDeniedException;
import dev.keelson.server.backup.Scratch;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/** {@code undo}: reverts revisions, or returns keys to an earlier state. */
public final class UndoCommand implements CtlCommand {
  /** The exit code if keys were skipped. */
  static final int SKIPPED = 6;

  private static final long SPOOL_BYTES = 32 << 20;
  private static final Duration OUTAGE_LIMIT = Duration.ofMinutes(1);

  /** Members save to a bucket every ten seconds. */
  private static final Duration BACKUP_CATCH_UP = Duration.ofSeconds(25);

  private static final int PLAN_ATTEMPTS = 3;

  private final Tuning tuning;

  /**
   * What tests change.
   *
   * @param writes wraps the sending of each transaction
   */
  record Tuning(
      SortedSpool.Space space,
      Duration outageLimit,
      Duration backupCatchUp,
      UnaryOperator<PlanWriter.Sender> writes) {}

  public UndoCommand() {
    this(
        new Tuning(
            new SortedSpool.Space(Scratch.path(), SPOOL_BYTES),
            OUTAGE_LIMIT,
            BACKUP_CATCH_UP,
            UnaryOperator.identity()));
  }

  UndoCommand(Tuning tuning) {
    this.tuning = tuning;
  }

  @Override
  public String name() {
    return "undo";
  }

  @Override
  public String synopsis() {
    return "REVISION... | PATTERN... --to=TIME";
  }

  @Override
  public String summary() {
    return "revert a change, or return keys to an earlier state, on the running cluster";
  }

  @Override
  public List<Flag> flags() {
    return List.of(
        Flag.text(
            "to",
            "",
            "time (14:05, 10m) or revision to return to; a pattern is a key or a prefix that ends"
                + " with /, with * for one segment and ** for several"),
        Flag.on("prune", "with --to, also delete the keys that did not exist then"),
        Flag.text(
            "keep-after", "", "with --to, skip keys that changed after this time or revision"),
        Flag.text("prefix", "", "revert only the revision's changes to keys with this prefix"),
        Flag.on("include-leased", "also change keys of live leases, such as locks that are held"),
        Flag.on("dry-run", "print the whole plan and change nothing"),
        Flag.on("yes", "do not ask for confirmation"),
        Flag.text(
            "backups",
            "",
            "directory or s3://BUCKET/PREFIX for compacted revisions, instead of the members'"
                + " --backup-dir"),
        BackupFlags.IDENTITY,
        Flag.number("batch-size", Batch.MAX_KEYS, "maximum number of keys in one transaction"));
  }

  @Override
  public List<Format> formats() {
    return List.of(Format.SIMPLE, Format.JSON);
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    var request = new Request(arguments, session);
    Mode mode = Mode.of(arguments);
    if (mode == Mode.ASK && !Prompt.isPossible(session.terminal())) {
      throw CtlException.badArgs(
          "undo asks for confirmation, which needs a terminal. Add --dry-run to see the plan, or"
              + " --yes to apply it");
    }
    try {
      return run(request, mode, session);
    } catch (AccessDeniedException e) {
      throw e.code() == StatusCode.PERMISSION_DENIED
          ? LiveStore.denied()
          : CtlException.failed(session.line(e));
    } catch (UncheckedIOException e) {
      throw CtlException.failed(tuning.space().describe(e));
    }
  }

  private int run(Request request, Mode mode, Session session) throws CtlException {
    var store = new LiveStore(session, tuning.outageLimit());
    Goal goal = request.goal(store);
    store.requireSupport(goal.scope());
    String title = request.title(goal, store);
    var options =
        new BackupReader.Options(
            request.backups(),
            request.identities(),
            goal.base(),
            goal.scope(),
            tuning.backupCatchUp());
    try (var backups = new BackupReader(store, options, session.terminal()::say)) {
      var history = new History(store, backups);
      try (var plan = plan(goal, store, history);
          var outcome = new Outcome(tuning.space())) {
        var quotas = QuotaForecast.of(plan, request.batchKeys(), store);
        var sender = tuning.writes().apply(store::write);
        var writer = new PlanWriter(plan, request.batchKeys(), store, history, sender, outcome);
        return new Dialogue(session, request, goal, plan, outcome, quotas)
            .run(title, mode, writer, tuning.space());
      }
    }
  }

  private Plan plan(Goal goal, LiveStore store, History history) throws CtlException {
    for (int attempt = 0; attempt < PLAN_ATTEMPTS; attempt++) {
      try (var planner = new Planner(goal, store, history, tuning.space())) {
        var plan = planner.plan();
        if (plan.isPresent()) {
          return plan.get();
        }
      }
    }
    throw CtlException.failed(
        "the cluster compacts faster than its keys can be read: pause the compaction, or undo"
            + " fewer keys at a time");
  }

  /** Whether the plan is written. */
  enum Mode {
    DRY_RUN,
    ASK,
    YES;

    static Mode of(Arguments arguments) {
      if (arguments.isOn("dry-run")) {
        return DRY_RUN;
      }
      return arguments.isOn("yes") ? YES : ASK;
    }
  }
}
