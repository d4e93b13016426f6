package dev.keelson.server.state.quota;

import dev.keelson.api.keys.KeyPattern;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.KeyRange;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The usage of one rule: a counter for each prefix that has keys, and the progress of counting. */
final class Ledger {
  final KeyPattern pattern;
  final Map<Bytes, Counter> counters = new HashMap<>();
  QuotaRule rule;

  /** The first key that is not counted yet; null once all keys are counted. */
  @Nullable Bytes cursor;

  Ledger(QuotaRule rule) {
    this.rule = rule;
    this.pattern = KeyPattern.parse(rule.getPattern());
  }

  boolean isCounting() {
    return cursor != null;
  }

  boolean hasCounted(Bytes key) {
    return cursor == null || key.compareTo(cursor) < 0;
  }

  /**
   * The prefix of the counter for a matched prefix. While the shared counter has keys, no prefix
   * gets a new counter, because some of its keys could already be in the shared one.
   *
   * @param full whether the cluster has the maximum number of counters
   */
  Bytes counterPrefix(Bytes matched, boolean full) {
    boolean own =
        counters.containsKey(matched)
            || !pattern.hasWildcard()
            || !(full || counters.containsKey(Counter.SHARED));
    return own ? matched : Counter.SHARED;
  }

  /** The keys from {@code from} on that start with the prefix. */
  static KeyRange range(Bytes prefix, Bytes from) {
    for (int i = prefix.length() - 1; i >= 0; i--) {
      if (prefix.at(i) != (byte) 0xff) {
        byte[] end = prefix.slice(0, i + 1).toArray();
        end[i]++;
        return new KeyRange.HalfOpen(from, Bytes.wrap(end));
      }
    }
    return new KeyRange.From(from);
  }

  /** The bytes that all keys of the rule start with. */
  Bytes literalPrefix() {
    return Bytes.wrap(pattern.literalPrefix());
  }
}
