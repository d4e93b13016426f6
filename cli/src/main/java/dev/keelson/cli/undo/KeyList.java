package dev.keelson.cli.undo;

import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Keys for the user to read, sorted by action and name, with their numbers. */
final class KeyList implements Iterable<Step>, AutoCloseable {
  private final SortedSpool<Step> steps;
  private final Map<Action, Long> counts = new EnumMap<>(Action.class);

  private final boolean withValues;

  KeyList(SortedSpool.Space space, boolean withValues) {
    this.withValues = withValues;
    steps = new SortedSpool<>(space, Step.LIST_ORDER, Step::read);
  }

  void add(Step step) {
    steps.add(
        withValues && step.action().writes() ? step : step.listed(step.action(), step.found()));
    counts.merge(step.action(), 1L, Long::sum);
  }

  /** Empty unless the user has asked for values. */
  List<String> diff(Step step) {
    return withValues ? ValueDiff.of(step) : List.of();
  }

  long count(Action action) {
    return counts.getOrDefault(action, 0L);
  }

  long count(Predicate<Action> which) {
    return counts.keySet().stream().filter(which).mapToLong(this::count).sum();
  }

  @Override
  public Iterator<Step> iterator() {
    return steps.iterator();
  }

  @Override
  public void close() {
    steps.close();
  }
}
