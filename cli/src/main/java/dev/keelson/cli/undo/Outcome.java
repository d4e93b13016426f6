package dev.keelson.cli.undo;

import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/** What has become of a plan's writes so far. */
final class Outcome implements AutoCloseable {
  private final Map<Action, Long> written = new EnumMap<>(Action.class);
  private final Revisions revisions = new Revisions();
  private final KeyList skipped;
  private long unchanged;
  private boolean uncertain;
  private Optional<History.Gap> gap = Optional.empty();

  Outcome(SortedSpool.Space space) {
    skipped = new KeyList(space, false);
  }

  void addWritten(Step step, long revision) {
    written.merge(step.action(), 1L, Long::sum);
    if (revision != 0 && !revisions.contains(revision)) {
      revisions.add(revision, revision);
    }
  }

  /** Another client has made the same change. */
  void addUnchanged() {
    unchanged++;
  }

  void setUncertain(boolean now) {
    uncertain = now;
  }

  void setGap(History.Gap found) {
    gap = Optional.of(new History.Gap(gap.orElse(found).first(), found.last()));
  }

  /** Revisions after the plan that could not be searched for deletes. */
  Optional<History.Gap> gap() {
    return gap;
  }

  long written(Action action) {
    return written.getOrDefault(action, 0L);
  }

  long written() {
    return written.values().stream().mapToLong(Long::longValue).sum();
  }

  long unchanged() {
    return unchanged;
  }

  /** The planned writes that are settled, in any way. */
  long done() {
    return written() + unchanged + skipped.count(Action::skips);
  }

  /** The revisions that the undo wrote. */
  Revisions revisions() {
    return revisions;
  }

  /** Keys that the plan did not skip yet. */
  KeyList skipped() {
    return skipped;
  }

  /** Whether a transaction that got no response may have been applied. */
  boolean isUncertain() {
    return uncertain;
  }

  @Override
  public void close() {
    skipped.close();
  }
}
