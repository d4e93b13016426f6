package dev.keelson.testkit.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.client.DefiniteException;
import dev.keelson.client.IndefiniteException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The outcome of each attempted change, by the unique mark that the change writes. Thread-safe. */
final class Ledger {
  private final AtomicLong marks = new AtomicLong();
  private final Set<String> done = ConcurrentHashMap.newKeySet();
  private final Set<String> refused = ConcurrentHashMap.newKeySet();
  private final Set<String> unknown = ConcurrentHashMap.newKeySet();

  String mark() {
    return "m" + marks.incrementAndGet();
  }

  /** Makes a change that writes the mark; rethrows its failure. */
  void record(String mark, Runnable change) {
    try {
      change.run();
      done.add(mark);
    } catch (DefiniteException e) {
      refused.add(mark);
      throw e;
    } catch (IndefiniteException e) {
      unknown.add(mark);
      throw e;
    }
  }

  /**
   * An acknowledged change must have happened once, a refused one never, and any other at most
   * once.
   */
  void judge(List<String> made) {
    var distinct = new HashSet<>(made);
    assertThat(made).as("changes that were made, none of them twice").hasSize(distinct.size());
    assertThat(without(done, distinct)).as("acknowledged and not made").isEmpty();
    assertThat(without(distinct, done, unknown)).as("refused and made").isEmpty();
    done.clear();
    refused.clear();
    unknown.clear();
  }

  private static Set<String> without(Set<String> some, Set<?>... others) {
    var left = new HashSet<>(some);
    for (Set<?> other : others) {
      left.removeAll(other);
    }
    return left;
  }
}
