package dev.keelson.cli.undo;

import dev.keelson.cli.ctl.print.Escaped;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** Prints a plan and its outcome for people. */
final class TextReport {
  /** Of each action, on a terminal. */
  static final long SHORT_LIST = 20;

  private final Consumer<String> out;
  private final boolean importing;
  private final long listed;

  /**
   * @param listed how many keys are named for each action
   */
  TextReport(Consumer<String> out, boolean importing, long listed) {
    this.importing = importing;
    this.out = out;
    this.listed = listed;
  }

  void plan(String title, Plan plan, int batchKeys) {
    out.accept(title);
    list(plan.keys());
    out.accept("");
    if (plan.unchanged() > 0) {
      out.accept(
          (importing ? "Already equal: " : "Already in the earlier state: ")
              + keys(plan.unchanged())
              + ".");
    }
    plan.gap().ifPresent(this::warn);
    if (plan.writeCount() == 0) {
      out.accept("Nothing to write.");
    } else if (plan.isAtomic(batchKeys)) {
      out.accept("This changes %s in one atomic transaction.".formatted(keys(plan.writeCount())));
    } else {
      out.accept(
          ("This changes %s in several transactions. It is NOT atomic: clients see the keys change"
                  + " in parts.")
              .formatted(keys(plan.writeCount())));
    }
  }

  private void warn(History.Gap gap) {
    out.accept(
        ("Warning: neither the cluster nor its backups have %s. A key is restored even if it was"
                + " deleted again in that time.")
            .formatted(gap.text()));
  }

  private void list(KeyList keys) {
    Action section = null;
    long shown = 0;
    for (Step step : keys) {
      long count = keys.count(step.action());
      if (step.action() != section) {
        section = step.action();
        shown = 0;
        out.accept("");
        out.accept(heading(section).formatted(keys(count)));
      }
      if (shown < listed) {
        out.accept("  " + Escaped.line(step.key()) + detail(step) + lease(step));
        keys.diff(step)
            .forEach(line -> out.accept("      " + Escaped.block(line).replace("\r", "\\r")));
      } else if (shown == listed) {
        out.accept("  ... and %s more (--dry-run lists all)".formatted(number(count - listed)));
      }
      shown++;
    }
  }

  private String heading(Action action) {
    return switch (action) {
      case CREATE -> "Create %s:";
      case RESTORE -> "Restore %s:";
      case OVERWRITE -> "OVERWRITE the current value of %s:";
      case DELETE ->
          importing
              ? "DELETE %s that the file does not have:"
              : "DELETE %s that did not exist before:";
      case KEEP -> "Keep %s that did not exist before (add --prune to delete):";
      case CONFLICT -> "Skip %s with a newer change:";
      case LEASE_ENDED -> "Skip %s whose lease has expired or was revoked:";
      case LIVE_LEASE ->
          "Skip %s of a live lease, such as a lock (add --include-leased to change):";
      case LEASED -> "Skip %s with a lease (add --include-leased to change):";
      case LOCK -> "Skip %s of a lock or election, which nobody would release:";
      case TOO_LARGE -> "Skip %s above the members' --max-request-bytes:";
    };
  }

  /** Marks a write that affects the owner of a lease. */
  private static String lease(Step step) {
    long current = step.found().kv().getLease();
    long lease = current != 0 ? current : step.lease();
    return step.action().writes() && lease != 0 ? "  (live lease %016x)".formatted(lease) : "";
  }

  private String detail(Step step) {
    Version found = step.found();
    if (step.action() == Action.LEASE_ENDED || step.action() == Action.LIVE_LEASE) {
      return "  (lease %016x)".formatted(step.listedLease());
    }
    if (EnumSet.of(Action.CREATE, Action.RESTORE, Action.LEASED, Action.LOCK, Action.TOO_LARGE)
        .contains(step.action())) {
      return "";
    }
    if (!found.exists()) {
      return found.revision() == 0
          ? "  (deleted)"
          : "  (deleted at revision " + found.revision() + ")";
    }
    long created = found.kv().getCreateRevision();
    boolean isAnother =
        !importing && step.wanted().exists() && created != step.wanted().kv().getCreateRevision();
    String creation = (isAnother ? "deleted, then " : "") + "created at revision " + created;
    if (created == found.revision()) {
      return "  (" + creation + ")";
    }
    return "  (%schanged at revision %d)"
        .formatted(isAnother ? creation + ", " : "", found.revision());
  }

  /** What was written, and what was skipped in addition to the plan's keys. */
  void outcome(Plan plan, Outcome outcome) {
    if (outcome.skipped().count(Action::skips) > 0) {
      out.accept("");
      out.accept("Some planned keys could not be written.");
      list(outcome.skipped());
      out.accept("");
    }
    outcome.gap().ifPresent(this::warn);
    var parts = new ArrayList<String>();
    addCount(parts, outcome.written(Action.CREATE), "created");
    addCount(parts, outcome.written(Action.RESTORE), "restored");
    addCount(parts, outcome.written(Action.OVERWRITE), "overwritten");
    addCount(parts, outcome.written(Action.DELETE), "deleted");
    addCount(
        parts,
        outcome.unchanged(),
        importing ? "already written by another client" : "already changed back by another client");
    addCount(parts, skipped(plan, outcome), "SKIPPED");
    long left = plan.writeCount() - outcome.done();
    addCount(parts, left, outcome.isUncertain() ? "not confirmed" : "not written");
    out.accept((left == 0 ? "Done: " : "Stopped: ") + String.join(", ", parts) + ".");
  }

  static long skipped(Plan plan, Outcome outcome) {
    return plan.keys().count(Action::skips) + outcome.skipped().count(Action::skips);
  }

  private static void addCount(List<String> parts, long count, String what) {
    if (count > 0) {
      parts.add((parts.isEmpty() ? keys(count) : number(count)) + " " + what);
    }
  }

  static String keys(long count) {
    return number(count) + (count == 1 ? " key" : " keys");
  }

  static String number(long count) {
    return String.format(Locale.ROOT, "%,d", count);
  }
}
