package dev.keelson.cli.undo;

import dev.keelson.api.keys.KeyPattern;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** What the user wants undone or imported. */
sealed interface Goal {
  /** The keys that may be affected. */
  Scope scope();

  /** The revision whose keys are wanted back. */
  long base();

  /** Whether the keys of live leases are changed too. */
  boolean includeLeased();

  /** Reverts the changes of some revisions. Any later change of a key is a conflict. */
  record Revert(Scope scope, Revisions revisions, boolean includeLeased) implements Goal {
    @Override
    public long base() {
      return revisions.first() - 1;
    }
  }

  /**
   * Returns keys to their state at a revision.
   *
   * @param patterns each must match a key
   * @param keepAfter a change after this revision is a conflict
   * @param prune whether keys that did not exist then are deleted
   */
  record Rewind(
      Scope scope,
      List<KeyPattern> patterns,
      long base,
      long keepAfter,
      boolean prune,
      boolean includeLeased)
      implements Goal {}

  /**
   * Gives keys the values of a file.
   *
   * @param keys delivers the keys of the file, which have revision 0
   * @param prune whether other keys of the scope are deleted
   * @param reviewed an earlier plan, after which any change of a key is a conflict
   */
  record Import(
      Scope scope,
      Consumer<Consumer<Version>> keys,
      boolean prune,
      boolean includeLeased,
      Optional<ReviewedPlan> reviewed)
      implements Goal {
    @Override
    public long base() {
      return 0;
    }
  }
}
