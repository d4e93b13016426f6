package dev.keelson.cli.undo;

import com.google.protobuf.ByteString;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.cli.ctl.Arguments;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Flag;
import dev.keelson.cli.ctl.FollowUp;
import dev.keelson.cli.ctl.KeySpan;
import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.client.AccessDeniedException;
import dev.keelson.server.support.ShellCommand;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Collects the keys of a file in limited memory, and then plans and writes them as undo does. */
public final class KeyImport implements AutoCloseable {
  public static final Flag DRY_RUN = Flag.on("dry-run", "print the whole plan and change nothing");
  public static final Flag YES = Flag.on("yes", "do not ask for confirmation");
  public static final Flag BATCH_SIZE =
      Flag.number("batch-size", Batch.MAX_KEYS, "maximum number of keys in one transaction");

  public static final Flag DIFF = Flag.on("diff", "show the old and new values in the plan");
  public static final Flag MAX_DELETES =
      Flag.text("max-deletes", "", "change nothing if the plan deletes more keys than this");
  public static final Flag PLAN =
      Flag.text("plan", "", "write only the plan for which --dry-run has printed this value");

  private static final String PERMISSION =
      "import must read the keys from the file's first to its last, and with --prune the whole"
          + " prefix";

  private final Arguments arguments;
  private final PlanRun run;
  private final Optional<ReviewedPlan> reviewed;

  /** The line of a key is its revision of creation, which makes it the order of the writes. */
  private final SortedSpool<Version> keys;

  /**
   * The keys of the file that are imported, and their names in the cluster.
   *
   * @param from the prefix in the file
   * @param to what replaces it
   */
  public record Target(ByteString from, ByteString to, boolean prune, boolean includeLeased) {}

  /** Checks the flags without calling the cluster. */
  public KeyImport(Arguments arguments, Session session) throws CtlException {
    this.arguments = arguments;
    this.reviewed =
        arguments.isGiven(PLAN.name())
            ? Optional.of(ReviewedPlan.parse(arguments.text(PLAN.name())))
            : Optional.empty();
    this.run = PlanRun.of("import", arguments, session, UndoCommand.Tuning.standard());
    this.keys =
        new SortedSpool<>(
            run.tuning().space(),
            Comparator.comparing(Version::key, Version.KEY_ORDER),
            Version::read);
  }

  /** Adds a key of the file. */
  public void add(ByteString key, ByteString value, long lease, long line) throws CtlException {
    try {
      keys.add(
          new Version(
              KeyValue.newBuilder()
                  .setKey(key)
                  .setValue(value)
                  .setLease(lease)
                  .setCreateRevision(line)
                  .build()));
    } catch (UncheckedIOException e) {
      throw CtlException.failed(run.tuning().space().describe(e));
    }
  }

  /** Shows the plan, writes it if the user agrees, and returns the exit code. */
  public int apply(String file, Target target) throws CtlException {
    var store = new LiveStore(run.session(), PERMISSION);
    try {
      Scope scope = scope(file, target);
      var goal =
          new Goal.Import(
              scope,
              consumer -> deliver(target, consumer),
              target.prune(),
              target.includeLeased(),
              reviewed);
      boolean hasUndo = store.supportsUndo(scope);
      String checksum = ReviewedPlan.checksum(goal.keys(), target, store.identity());
      if (reviewed.isPresent()
          && (!reviewed.get().checksum().equals(checksum)
              || reviewed.get().revision() > store.revision(scope))) {
        throw CtlException.failed(
            "the file, the flags or the cluster are not those of the plan. " + ReviewedPlan.AGAIN);
      }
      String title =
          "Import " + file + (target.to().isEmpty() ? "" : " into " + Escaped.line(target.to()));
      return run.run(title, goal, new Advice(target, hasUndo, checksum), store, Optional.empty());
    } catch (AccessDeniedException e) {
      throw store.explain(e);
    } catch (UncheckedIOException e) {
      throw CtlException.failed(run.tuning().space().describe(e));
    }
  }

  private void deliver(Target target, Consumer<Version> consumer) {
    for (Version version : keys) {
      if (version.key().startsWith(target.from())) {
        consumer.accept(
            new Version(version.kv().toBuilder().setKey(renamed(version, target)).build()));
      }
    }
  }

  private static ByteString renamed(Version version, Target target) {
    return target.to().concat(version.key().substring(target.from().size()));
  }

  /** Checks the keys of the file, and returns those of the cluster that the plan must read. */
  private Scope scope(String file, Target target) throws CtlException {
    var selected = new ChangedKeys();
    long inside = 0;
    long outside = 0;
    Version previous = null;
    for (Version version : keys) {
      long line = version.kv().getCreateRevision();
      if (previous != null && previous.key().equals(version.key())) {
        long other = previous.kv().getCreateRevision();
        throw invalid(
            file,
            Math.max(line, other),
            "the key %s is already on line %d"
                .formatted(Escaped.line(version.key()), Math.min(line, other)));
      }
      previous = version;
      if (!version.key().startsWith(target.from())) {
        outside++;
      } else if (renamed(version, target).isEmpty()) {
        throw invalid(file, line, "the key would be empty without its prefix");
      } else {
        inside++;
        selected.add(renamed(version, target));
      }
    }
    if (outside > 0 && inside == 0) {
      throw CtlException.failed(
          "no key of %s has the prefix %s".formatted(file, Escaped.line(target.from())));
    }
    if (outside > 0) {
      run.session()
          .terminal()
          .say(
              "Note: ignoring %s of the file without the prefix %s."
                  .formatted(TextReport.keys(outside), Escaped.line(target.from())));
    }
    if (inside == 0) {
      run.session()
          .terminal()
          .say(
              "Warning: "
                  + file
                  + " has no keys"
                  + (target.prune()
                      ? ", so --prune deletes ALL keys of the destination. To limit deletes, add"
                          + " --max-deletes."
                      : "."));
    }
    var prefix = KeySpan.prefixOrAll(target.to());
    if (target.prune()) {
      return Scope.of(prefix);
    }
    return inside == 0 ? new Scope(List.of(), List.of(prefix), _ -> false) : selected.scope();
  }

  /** The error for a line of a file. */
  public static CtlException invalid(String file, long line, String problem) {
    return new CtlException(
        CtlException.BAD_INPUT,
        "%s, line %d: %s. Nothing was imported".formatted(file, line, problem));
  }

  @Override
  public void close() {
    keys.close();
  }

  private final class Advice implements FollowUps {
    private final Target target;
    private final boolean hasUndo;

    private final String checksum;

    Advice(Target target, boolean hasUndo, String checksum) {
      this.checksum = checksum;
      this.target = target;
      this.hasUndo = hasUndo;
    }

    /** The command skips keys that are already equal, and those that changed after the plan. */
    @Override
    public String resume(Goal goal, Plan plan) {
      var flags = new ArrayList<String>();
      Stream.of("prefix", "dest-prefix", BATCH_SIZE.name(), MAX_DELETES.name())
          .filter(arguments::isGiven)
          .forEach(name -> flags.add("--" + name + "=" + arguments.text(name)));
      Stream.of("prune", "include-leased")
          .filter(arguments::isOn)
          .forEach(name -> flags.add("--" + name));
      flags.add(
          "--plan="
              + reviewed
                  .orElse(new ReviewedPlan(plan.revision(), plan.absentKeys(), checksum))
                  .text());
      return command(ShellCommand.of("keelson import", input()).with(flags));
    }

    /** A pipe cannot be read again. A program that reads JSON supplies the same input itself. */
    private String input() {
      String file = arguments.words().getFirst();
      boolean isFile =
          !file.equals("-") && !file.startsWith("/dev/") && Files.isRegularFile(RawText.path(file));
      if (!isFile && run.session().settings().format() != Format.JSON) {
        return "FILE_WITH_THE_SAME_INPUT";
      }
      return file.matches("(?s)-.+") ? "./" + file : file;
    }

    @Override
    public String revert(Plan plan, Revisions written) {
      // A shell cannot pass a zero byte, but a shorter prefix covers the same keys.
      String prefix = RawText.of(hasUndo ? target.to() : writtenPrefix(plan)).split("\0", 2)[0];
      List<String> leased = plan.writesLeases() ? List.of("--include-leased") : List.of();
      if (!hasUndo) {
        String file = "before-" + plan.revision() + ".json";
        var export = ShellCommand.of("keelson export", prefix).with("--at=" + plan.revision());
        var restore = ShellCommand.of("keelson import", file).with("--prune");
        return "%s > %s && %s"
            .formatted(command(export.with(leased)), file, command(restore.with(leased)));
      }
      var flags =
          FollowUp.mayBeRestricted(arguments) && !prefix.isEmpty()
              ? List.of("--prefix=" + prefix)
              : List.<String>of();
      return command(ShellCommand.of("keelson undo", written.words()).with(flags).with(leased));
    }

    @Override
    public List<String> afterWrite() {
      return hasUndo
          ? List.of()
          : List.of(
              "That command also reverts other clients' later changes with its prefix: read its"
                  + " plan.");
    }

    /** The longest prefix of all planned keys that ends with a slash, within the destination. */
    private ByteString writtenPrefix(Plan plan) {
      ByteString common = null;
      for (Step step : plan.writes()) {
        common = common == null ? step.key() : common;
        while (common.size() > target.to().size()
            && !(step.key().startsWith(common) && common.byteAt(common.size() - 1) == '/')) {
          common = common.substring(0, common.size() - 1);
        }
      }
      return common == null ? target.to() : common;
    }

    private String command(ShellCommand command) {
      return run.session().followUp().command(command);
    }
  }
}
