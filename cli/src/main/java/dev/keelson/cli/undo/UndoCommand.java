package dev.keelson.cli.undo;

import dev.keelson.cli.ctl.Arguments;
import dev.keelson.cli.ctl.BackupFlags;
import dev.keelson.cli.ctl.CtlCommand;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Flag;
import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.client.AccessDeniedException;
import dev.keelson.server.backup.Scratch;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** {@code undo}: reverts revisions, or returns keys to an earlier state. */
public final class UndoCommand implements CtlCommand {
  /** The exit code if keys were skipped. */
  static final int SKIPPED = 6;

  private static final long SPOOL_BYTES = 32 << 20;

  /** Members save to a bucket every ten seconds. */
  private static final Duration BACKUP_CATCH_UP = Duration.ofSeconds(25);

  private static final String PERMISSION =
      "undo must read every key that a pattern can match, up to its first *."
          + " Undoing a revision reads all keys, unless you add --prefix=PREFIX";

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
      UnaryOperator<PlanWriter.Sender> writes) {
    static Tuning standard() {
      return new Tuning(
          new SortedSpool.Space(Scratch.path(), SPOOL_BYTES),
          LiveStore.OUTAGE_LIMIT,
          BACKUP_CATCH_UP,
          UnaryOperator.identity());
    }
  }

  public UndoCommand() {
    this(Tuning.standard());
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
        KeyImport.MAX_DELETES,
        KeyImport.DRY_RUN,
        KeyImport.DIFF,
        KeyImport.YES,
        Flag.text(
            "backups",
            "",
            "directory or s3://BUCKET/PREFIX for compacted revisions, instead of the members'"
                + " --backup-dir"),
        BackupFlags.IDENTITY,
        KeyImport.BATCH_SIZE);
  }

  @Override
  public List<Format> formats() {
    return List.of(Format.SIMPLE, Format.JSON);
  }

  @Override
  public int run(Arguments arguments, Session session) throws CtlException {
    var request = new Request(arguments, session);
    var run = PlanRun.of(name(), arguments, session, tuning);
    var store = new LiveStore(session, tuning.outageLimit(), PERMISSION);
    try {
      return run(request, run, store);
    } catch (AccessDeniedException e) {
      throw store.explain(e);
    } catch (UncheckedIOException e) {
      throw CtlException.failed(tuning.space().describe(e));
    }
  }

  private int run(Request request, PlanRun run, LiveStore store) throws CtlException {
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
    try (var backups = new BackupReader(store, options, run.session().terminal()::say)) {
      return run.run(title, goal, request, store, Optional.of(new History(store, backups)));
    }
  }
}
