package dev.keelson.cli.undo;

import java.util.Optional;

/** What an undo will do, decided from the keys of one revision. */
final class Plan implements AutoCloseable {
  private final long revision;
  private final Scope scope;
  private final Optional<History.Gap> gap;
  private final SortedSpool<Step> writes;
  private final KeyList keys;
  private long writeBytes;
  private long unchanged;
  private long absentKeys;
  private boolean writesLeases;
  private boolean hasLeasedConflict;
  private boolean hasPatternConflict;

  /**
   * An empty plan.
   *
   * @param gap later revisions that could not be searched for deletes
   */
  Plan(
      long revision,
      Scope scope,
      Optional<History.Gap> gap,
      SortedSpool.Space space,
      boolean listsValues) {
    this.revision = revision;
    this.scope = scope;
    this.gap = gap;
    this.writes = new SortedSpool<>(space, Step.WRITE_ORDER, Step::read);
    this.keys = new KeyList(space, listsValues);
  }

  void add(Step step) {
    keys.add(step);
    if (step.action().writes()) {
      writes.add(
          new Step(step.action(), step.wanted(), step.found().withoutValue(), step.addedBytes()));
      writeBytes += Batch.bytes(step);
      writesLeases |= step.lease() != 0 || step.found().kv().getLease() != 0;
    }
    if (step.action() == Action.CONFLICT) {
      hasLeasedConflict |= step.found().kv().getLease() != 0;
      String key = step.key().toStringUtf8();
      hasPatternConflict |= key.endsWith("/") || key.contains("*") || !step.key().isValidUtf8();
    }
  }

  void addUnchanged() {
    unchanged++;
  }

  void addAbsent() {
    absentKeys++;
  }

  /** The keys of an imported file that do not exist, or were created after the reviewed plan. */
  long absentKeys() {
    return absentKeys;
  }

  long revision() {
    return revision;
  }

  Scope scope() {
    return scope;
  }

  Optional<History.Gap> gap() {
    return gap;
  }

  /** In the order in which they are written. */
  Iterable<Step> writes() {
    return writes;
  }

  long writeCount() {
    return keys.count(Action::writes);
  }

  /** Whether a written key has a lease, before or afterwards. */
  boolean writesLeases() {
    return writesLeases;
  }

  /** Whether a key that is skipped because of a newer change has a lease. */
  boolean hasLeasedConflict() {
    return hasLeasedConflict;
  }

  /** Whether no pattern matches only such a key. */
  boolean hasPatternConflict() {
    return hasPatternConflict;
  }

  KeyList keys() {
    return keys;
  }

  /** The keys that already have the wanted state. */
  long unchanged() {
    return unchanged;
  }

  /** Whether all writes fit one transaction of at most this many keys. */
  boolean isAtomic(int batchKeys) {
    return writeCount() <= 1 || (writeCount() <= batchKeys && writeBytes <= Batch.MAX_BYTES);
  }

  @Override
  public void close() {
    try (keys) {
      writes.close();
    }
  }
}
