package dev.keelson.cli.undo;

import com.google.protobuf.ByteString;
import dev.keelson.api.keys.KeyPattern;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.KeySpan;
import dev.keelson.cli.ctl.print.Escaped;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Makes one plan: collects the versions of the keys, sorts them by key, and decides each key. */
final class Planner implements AutoCloseable {
  private final Goal goal;
  private final LiveStore store;
  private final Optional<History> history;
  private final SortedSpool.Space space;
  private final SortedSpool<Fact> facts;
  private final List<KeyPattern> unmatched = new ArrayList<>();
  private long sequence;
  private boolean revertsDeletes;

  /**
   * A version from the history, or the current one.
   *
   * @param sequence orders the changes of one revision; {@link #CURRENT} for the current version
   */
  private record Fact(Version version, long sequence) implements SortedSpool.Item {
    static final long CURRENT = Long.MAX_VALUE;

    static final Comparator<Fact> ORDER =
        Comparator.comparing((Fact fact) -> fact.version.key(), Version.KEY_ORDER)
            .thenComparingLong(fact -> fact.version.revision())
            .thenComparingLong(Fact::sequence);

    @Override
    public int bytes() {
      return version.bytes();
    }

    @Override
    public void write(DataOutputStream out) throws IOException {
      version.write(out);
      out.writeLong(sequence);
    }

    static Fact read(DataInputStream in) throws IOException {
      return new Fact(Version.read(in), in.readLong());
    }
  }

  Planner(Goal goal, LiveStore store, Optional<History> history, SortedSpool.Space space) {
    this.goal = goal;
    this.store = store;
    this.history = history;
    this.space = space;
    this.facts = new SortedSpool<>(space, Fact.ORDER, Fact::read);
    if (goal instanceof Goal.Rewind rewind) {
      unmatched.addAll(rewind.patterns());
    }
  }

  /** Empty if a compaction removed the current keys while they were read. */
  Optional<Plan> plan(boolean listsValues) throws CtlException {
    Scope scope = goal instanceof Goal.Revert revert ? changedBy(revert) : goal.scope();
    if (goal instanceof Goal.Import file) {
      file.keys().accept(this::add);
    } else {
      history.orElseThrow().state(scope, goal.base(), this::add);
    }
    // Only now, because the backups may have taken minutes.
    long revision = store.revision(scope);
    for (KeySpan span : scope.read()) {
      boolean complete =
          store.range(
              span,
              revision,
              version -> {
                if (scope.contains(version.key())) {
                  facts.add(new Fact(version, Fact.CURRENT));
                }
              });
      if (!complete) {
        return Optional.empty();
      }
    }
    Optional<ReviewedPlan> reviewed =
        goal instanceof Goal.Import file ? file.reviewed() : Optional.empty();
    boolean isCompacted = reviewed.isPresent() && !addKeysAt(reviewed.get().revision(), scope);
    var plan = new Plan(revision, scope, laterChanges(scope, revision), space, listsValues);
    try {
      decide(plan);
      if (isCompacted && plan.absentKeys() != reviewed.orElseThrow().absentKeys()) {
        throw CtlException.failed(
            "keys of the file were deleted after the plan, and its revision is compacted. "
                + ReviewedPlan.AGAIN);
      }
      requireAllMatched();
      return Optional.of(plan);
    } catch (CtlException | RuntimeException e) {
      plan.close();
      throw e;
    }
  }

  /** Returns false if the revision is compacted. */
  private boolean addKeysAt(long revision, Scope scope) throws CtlException {
    for (KeySpan span : scope.read()) {
      if (!store.range(span, revision, version -> add(version.withoutValue()))) {
        return false;
      }
    }
    return true;
  }

  private void requireAllMatched() throws CtlException {
    if (!unmatched.isEmpty()) {
      String patterns =
          unmatched.stream()
              .map(pattern -> "'" + Escaped.line(pattern.toString()) + "'")
              .collect(Collectors.joining(" or "));
      throw CtlException.failed(
          ("no key matches %s, now or at revision %d. A pattern matches whole keys, unless it ends"
                  + " with a slash")
              .formatted(patterns, goal.base()));
    }
  }

  private void add(Version version) {
    facts.add(new Fact(version, sequence++));
  }

  private Scope changedBy(Goal.Revert revert) throws CtlException {
    Revisions revisions = revert.revisions();
    Revisions withoutChange = revisions.copy();
    var changed = new ChangedKeys();
    history
        .orElseThrow()
        .allChanges(
            revert.scope(),
            revert.base(),
            revisions.last(),
            version -> {
              if (revisions.contains(version.revision())) {
                withoutChange.removeRangeOf(version.revision());
                changed.add(version.key());
                revertsDeletes |= !version.exists();
                add(version.withoutValue());
              }
            });
    if (!withoutChange.isEmpty()) {
      throw CtlException.failed("no matching key changed at " + withoutChange.text());
    }
    Scope scope = changed.scope();
    if (revisions.words().size() > 1) {
      history
          .orElseThrow()
          .allChanges(
              scope,
              revisions.first(),
              revisions.last(),
              version -> {
                if (!revisions.contains(version.revision())) {
                  add(version);
                }
              });
    }
    return scope;
  }

  /** A deleted key does not show when it last changed, so the history must. */
  private Optional<History.Gap> laterChanges(Scope scope, long revision) throws CtlException {
    long after =
        switch (goal) {
          case Goal.Revert revert -> revertsDeletes ? revert.revisions().last() : revision;
          case Goal.Rewind rewind -> rewind.keepAfter();
          case Goal.Import _ -> revision;
        };
    if (history.isEmpty()) {
      return Optional.empty();
    }
    return history
        .get()
        .knownChanges(
            scope,
            after,
            revision,
            version -> {
              if (!version.exists()) {
                add(version);
              }
            });
  }

  private void decide(Plan plan) throws CtlException {
    KeyPast past = null;
    for (Fact fact : facts) {
      if (past != null && !past.current.key().equals(fact.version().key())) {
        past.decide(plan);
        past = null;
      }
      if (past == null) {
        past = new KeyPast(fact.version().key());
      }
      past.add(fact);
    }
    if (past != null) {
      past.decide(plan);
    }
  }

  @Override
  public void close() {
    facts.close();
  }

  /** What the versions of one key add up to. */
  private final class KeyPast {
    private Version wanted;
    private Version current;

    /** The last of the changes that are reverted. */
    private @Nullable Version reverted;

    /** The last change that must not be overwritten. For an import, the reviewed version. */
    private @Nullable Version newer;

    KeyPast(ByteString key) {
      wanted = Version.deleted(key, 0);
      current = wanted;
    }

    void add(Fact fact) {
      Version version = fact.version();
      if (fact.sequence() == Fact.CURRENT) {
        current = version;
      } else if (version.revision() <= goal.base()) {
        wanted = version;
      } else if (!(goal instanceof Goal.Revert revert)) {
        newer = version;
      } else if (revert.revisions().contains(version.revision())) {
        reverted = version;
      } else if (reverted == null) {
        wanted = version;
      } else {
        newer = version;
      }
    }

    /**
     * A lease ID means nothing in another cluster, so an import leaves each key's lease as it is.
     */
    private void decideImport(Goal.Import file, Plan plan) {
      if (!wanted.exists() && !file.prune()) {
        return;
      }
      long reviewed = file.reviewed().map(ReviewedPlan::revision).orElse(Long.MAX_VALUE);
      if (wanted.exists() && (!current.exists() || current.kv().getCreateRevision() > reviewed)) {
        plan.addAbsent();
      }
      long lease = current.kv().getLease();
      Version written = wanted.exists() ? wanted.withLease(lease) : wanted;
      if (current.hasContentOf(written)) {
        plan.addUnchanged();
        return;
      }
      Action action;
      if (current.exists() ? current.revision() > reviewed : newer != null) {
        action = Action.CONFLICT;
      } else if (!file.includeLeased() && (lease != 0 || wanted.kv().getLease() != 0)) {
        action = Action.LEASED;
      } else if (current.exists()) {
        action = wanted.exists() ? Action.OVERWRITE : Action.DELETE;
      } else {
        action = wanted.isLockKey() ? Action.LOCK : Action.CREATE;
      }
      plan.add(new Step(action, written, current, written.quotaBytes() - current.quotaBytes()));
    }

    void decide(Plan plan) throws CtlException {
      if (goal instanceof Goal.Import file) {
        decideImport(file, plan);
        return;
      }
      if (goal instanceof Goal.Revert && reverted == null) {
        return;
      }
      // A resumed undo may already have deleted all keys of a pattern.
      if (wanted.exists() || current.exists() || newer != null) {
        unmatched.removeIf(pattern -> Scope.matches(pattern, current.key().toByteArray()));
      }
      if (!current.hasContentOf(wanted)) {
        Version found = current.exists() || newer == null ? current : newer;
        long addedBytes = wanted.quotaBytes() - current.quotaBytes();
        plan.add(new Step(action(), wanted, found, addedBytes));
      } else if (current.exists() || reverted != null) {
        plan.addUnchanged();
      }
    }

    private Action action() throws CtlException {
      if (!wanted.exists() && goal instanceof Goal.Rewind rewind && !rewind.prune()) {
        return Action.KEEP;
      }
      if (newer != null || isCurrentNewer()) {
        return Action.CONFLICT;
      }
      if (!store.hasLease(wanted.kv().getLease())) {
        return Action.LEASE_ENDED;
      }
      // A restored lock would block others for a client that has released it.
      if (!goal.includeLeased() && (current.kv().getLease() != 0 || wanted.isLockKey())) {
        return Action.LIVE_LEASE;
      }
      if (!wanted.exists()) {
        return Action.DELETE;
      }
      return current.exists() ? Action.OVERWRITE : Action.RESTORE;
    }

    private boolean isCurrentNewer() {
      if (reverted != null) {
        return current.revision() != (reverted.exists() ? reverted.revision() : 0);
      }
      return goal instanceof Goal.Rewind rewind && current.revision() > rewind.keepAfter();
    }
  }
}
