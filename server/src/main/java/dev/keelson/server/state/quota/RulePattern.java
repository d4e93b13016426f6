package dev.keelson.server.state.quota;

import dev.keelson.api.keys.KeyPattern;
import dev.keelson.api.quota.QuotaRule;
import java.util.List;

/**
 * The pattern of a rule, ordered from the least to the most specific. Of two rules that match a
 * key, the one with the longer prefix is more specific. If the prefixes are equal, the one whose
 * first differing segment is not a wildcard is more specific.
 */
record RulePattern(QuotaRule rule, List<String> segments) implements Comparable<RulePattern> {
  static RulePattern of(QuotaRule rule) {
    return new RulePattern(rule, KeyPattern.parse(rule.getPattern()).segments());
  }

  @Override
  public int compareTo(RulePattern other) {
    int order = Integer.compare(segments.size(), other.segments.size());
    if (order == 0) {
      order = Integer.compare(segments.getLast().length(), other.segments.getLast().length());
    }
    for (int i = 0; order == 0 && i < segments.size(); i++) {
      order = Boolean.compare(other.isWildcard(i), isWildcard(i));
    }
    return order;
  }

  /** Whether some key matches both patterns and belongs to this one. */
  boolean overrides(RulePattern other) {
    if (compareTo(other) <= 0) {
      return false;
    }
    int last = other.segments.size() - 1;
    for (int i = 0; i < last; i++) {
      if (!isWildcard(i)
          && !other.isWildcard(i)
          && !segments.get(i).equals(other.segments.get(i))) {
        return false;
      }
    }
    return isWildcard(last) || segments.get(last).startsWith(other.segments.get(last));
  }

  private boolean isWildcard(int segment) {
    return segments.get(segment).equals(KeyPattern.ONE);
  }
}
