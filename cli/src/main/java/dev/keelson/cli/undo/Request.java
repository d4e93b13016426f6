package dev.keelson.cli.undo;

import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.api.inspect.Origin;
import dev.keelson.api.inspect.RevisionRequest;
import dev.keelson.api.keys.KeyPattern;
import dev.keelson.cli.ctl.Arguments;
import dev.keelson.cli.ctl.BackupArgument;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.FollowUp;
import dev.keelson.cli.ctl.KeySpan;
import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.cli.history.InspectClient;
import dev.keelson.cli.history.Moment;
import dev.keelson.cli.history.Times;
import dev.keelson.client.AccessDeniedException;
import dev.keelson.client.UnsupportedException;
import dev.keelson.server.support.ShellCommand;
import dev.keelson.server.support.age.Identities;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The command line of an undo: the goal that it names, and the commands that follow from it. */
final class Request implements FollowUps {
  /** The revision of a store before its first change. */
  private static final long EMPTY_REVISION = 1;

  private static final String INCLUDE_LEASED = "--include-leased";

  private final Arguments arguments;
  private final Session session;
  private final Scope scope;
  private final ZonedDateTime now = ZonedDateTime.now(ZoneId.systemDefault());

  /** Checks the arguments without calling the cluster. */
  Request(Arguments arguments, Session session) throws CtlException {
    this.arguments = arguments;
    this.session = session;
    if (arguments.words().isEmpty()) {
      throw CtlException.badArgs(
          "undo needs a revision, or patterns and --to. `keelson log` lists the recent revisions");
    }

    this.scope = isRewind() ? Scope.of(patterns()) : revisionScope();
  }

  private boolean isRewind() {
    return arguments.isGiven("to");
  }

  private List<KeyPattern> patterns() throws CtlException {
    if (arguments.isGiven("prefix")) {
      throw CtlException.badArgs(
          "--prefix applies to revisions. With --to, end the pattern with a slash");
    }
    var patterns = new ArrayList<KeyPattern>();
    for (String word : arguments.words()) {
      if (!RawText.isUtf8(word)) {
        throw CtlException.badArgs(
            Escaped.line(word) + ": a pattern must be UTF-8. Use * for this segment");
      }
      try {
        patterns.add(KeyPattern.parse(word));
      } catch (IllegalArgumentException e) {
        throw CtlException.badArgs("'" + Escaped.line(word) + "': " + e.getMessage());
      }
    }
    return patterns;
  }

  private Scope revisionScope() throws CtlException {
    for (String word : arguments.words()) {
      if (!Revisions.isMeant(word)) {
        throw CtlException.badArgs(
            ("'%s' is not a revision. To return keys to an earlier state,"
                    + " add --to=TIME or --to=REVISION")
                .formatted(Escaped.line(word)));
      }
    }
    for (String flag : List.of("prune", "keep-after")) {
      if (arguments.isGiven(flag)) {
        throw CtlException.badArgs(
            ("--%s needs --to. Undoing a revision always deletes the keys"
                    + " that it created, and keeps later changes")
                .formatted(flag));
      }
    }
    return Scope.of(KeySpan.prefixOrAll(RawText.bytes(arguments.text("prefix"))));
  }

  String backups() {
    return arguments.text("backups");
  }

  Identities identities() throws CtlException {
    return BackupArgument.identities(arguments);
  }

  /** Turns times into revisions. */
  Goal goal(LiveStore store) throws CtlException {
    boolean includeLeased = arguments.isOn("include-leased");
    if (!isRewind()) {
      var revisions = Revisions.parse(arguments.words());
      requireWritten(revisions.last(), store);
      return new Goal.Revert(scope, revisions, includeLeased);
    }
    long base = revisionOf("to", store);
    long keepAfter =
        arguments.isGiven("keep-after") ? revisionOf("keep-after", store) : Long.MAX_VALUE;
    if (keepAfter < base) {
      throw CtlException.badArgs(
          "--keep-after (revision %d) is before --to (revision %d)".formatted(keepAfter, base));
    }
    return new Goal.Rewind(
        scope, patterns(), base, keepAfter, arguments.isOn("prune"), includeLeased);
  }

  private Moment moment(String flag) throws CtlException {
    return Moment.parse("--" + flag, arguments.text(flag), now);
  }

  private long revisionOf(String flag, LiveStore store) throws CtlException {
    var client = new InspectClient(session, true);
    long revision = client.revisionAt(moment(flag));
    if (revision == EMPTY_REVISION && moment(flag) instanceof Moment.Time(var time)) {
      throw beforeHistory(flag, time, client.lookUp(time).getOldestTimeMillis());
    }
    requireWritten(revision, store);
    return revision;
  }

  private static CtlException beforeHistory(String flag, ZonedDateTime time, long oldestMillis) {
    if (oldestMillis == 0) {
      return CtlException.failed("the cluster has no recorded change to undo");
    }
    return CtlException.failed(
        ("%s is before the first recorded change, at %s. Check the date, or use --%s=%d if you"
                + " mean the empty store")
            .formatted(
                Times.withZone(time),
                Times.withZone(Times.at(oldestMillis, time.getZone())),
                flag,
                EMPTY_REVISION));
  }

  private void requireWritten(long revision, LiveStore store) throws CtlException {
    long newest = store.revision(scope);
    if (revision > newest) {
      throw CtlException.failed(
          "revision %d does not exist: the cluster is at revision %d".formatted(revision, newest));
    }
  }

  /** The goal in one line, with the time zone that was assumed. */
  String title(Goal goal, LiveStore store) throws CtlException {
    if (goal instanceof Goal.Revert(var _, var revisions, var _)) {
      boolean single = revisions.first() == revisions.last();
      return "Undo " + revisions.text() + (single ? origin(revisions.first(), true, store) : "");
    }
    String patterns = String.join(" ", arguments.words().stream().map(Escaped::line).toList());
    return moment("to") instanceof Moment.Time(var time)
        ? "Return %s to %s (revision %d)".formatted(patterns, Times.withZone(time), goal.base())
        : "Return %s to revision %d%s"
            .formatted(patterns, goal.base(), origin(goal.base(), false, store));
  }

  private String origin(long revision, boolean withClient, LiveStore store) throws CtlException {
    Origin origin;
    try {
      var request = RevisionRequest.newBuilder().setRevision(revision).setLinearizable(true);
      origin = store.read(InspectGrpc.getRevisionMethod(), request.build()).getOrigin();
    } catch (UnsupportedException | AccessDeniedException e) {
      return "";
    }
    if (origin.getTimeMillis() == 0) {
      return "";
    }
    String time = Times.withZone(Times.at(origin.getTimeMillis(), now.getZone()));
    String client = withClient ? Times.client(origin) : Times.UNKNOWN;
    return " (" + time + (client.equals(Times.UNKNOWN) ? "" : ", " + client) + ")";
  }

  /**
   * The command that writes what is left of a plan. It names revisions instead of times, and keeps
   * every change that the plan did not show.
   */
  @Override
  public String resume(Goal goal, Plan plan) {
    var flags = new ArrayList<String>();
    if (goal instanceof Goal.Rewind rewind) {
      flags.add("--to=" + rewind.base());
      flags.add("--keep-after=" + Math.min(rewind.keepAfter(), plan.revision()));
      if (rewind.prune()) {
        flags.add("--prune");
      }
    }
    if (goal.includeLeased()) {
      flags.add(INCLUDE_LEASED);
    }
    return command(
        arguments.words(),
        flags,
        List.of("prefix", "backups", "identity", "batch-size", "max-deletes"));
  }

  @Override
  public String revert(Plan plan, Revisions written) {
    var flags = new ArrayList<String>();
    if (isRewind() && FollowUp.mayBeRestricted(arguments) && !commonPrefix().isEmpty()) {
      flags.add("--prefix=" + commonPrefix());
    }
    if (plan.writesLeases()) {
      flags.add(INCLUDE_LEASED);
    }
    return command(written.words(), flags, List.of("prefix", "backups", "identity"));
  }

  @Override
  public List<String> afterConflict(Goal goal, Plan plan) {
    if (!(goal instanceof Goal.Revert)) {
      return List.of();
    }
    // The key may not have existed before the revision.
    var flags = new ArrayList<>(List.of("--to=" + goal.base(), "--prune"));
    if (goal.includeLeased() || plan.hasLeasedConflict()) {
      flags.add(INCLUDE_LEASED);
    }
    return List.of(
        "To see a newer change: "
            + session.followUp().command(ShellCommand.of("keelson history KEY")),
        plan.hasPatternConflict()
            ? "To overwrite it, use put or del. A pattern of undo cannot name only a key that ends"
                + " with /, contains * or is not UTF-8."
            : "To overwrite it: " + command(List.of("KEY"), flags, List.of("backups", "identity")));
  }

  private String commonPrefix() {
    var prefixes =
        arguments.words().stream().map(word -> KeyPattern.parse(word).literalPrefix()).toList();
    byte[] first = prefixes.getFirst();
    int length = first.length;
    for (byte[] other : prefixes) {
      int mismatch = Arrays.mismatch(first, other);
      length = mismatch < 0 ? length : Math.min(length, mismatch);
    }
    return RawText.of(Arrays.copyOf(first, length));
  }

  private String command(List<String> words, List<String> flags, List<String> repeated) {
    var options = new ArrayList<>(flags);
    repeated.stream()
        .filter(arguments::isGiven)
        .forEach(name -> options.add("--" + name + "=" + arguments.text(name)));
    return session.followUp().command(ShellCommand.of("keelson undo", words).with(options));
  }
}
