package dev.keelson.server.state.quota;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import dev.keelson.api.keys.QuotaPatterns;
import dev.keelson.api.net.ClientSelectors;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.raft.Bytes;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable set of quota rules. Quotas do not nest: a key belongs only to the most specific rule
 * that matches it. A client is subject to every rule that selects it. Every change of the rules
 * publishes a new instance.
 */
public final class QuotaRules {
  public static final QuotaRules NONE = new QuotaRules(List.of());

  /** Longer prefixes are cut, so that a client's keys cannot make the counters large. */
  public static final int MAX_PREFIX_BYTES = 512;

  private final List<QuotaRule> rules;
  private final List<QuotaRule> clients;
  private final Node root = new Node();

  /**
   * The quota of a key.
   *
   * @param prefix the part of the key that the pattern matched. It shares the key's array, so copy
   *     it before you keep it
   */
  public record Match(QuotaRule rule, Bytes prefix) {}

  /** Indexes rules whose patterns are valid and distinct. */
  public QuotaRules(Collection<QuotaRule> rules) {
    this.rules =
        rules.stream()
            .filter(rule -> !rule.hasClient())
            .sorted(Comparator.comparing(QuotaRule::getPattern))
            .toList();
    this.clients =
        rules.stream()
            .filter(QuotaRule::hasClient)
            .sorted(Comparator.comparing(rule -> ClientSelectors.text(rule.getClient())))
            .toList();
    var ranked = this.rules.stream().map(RulePattern::of).sorted().toList();
    for (int rank = 0; rank < ranked.size(); rank++) {
      var rule = ranked.get(rank).rule();
      var node = root;
      for (byte next : rule.getPattern().getBytes(UTF_8)) {
        node = node.add(next);
      }
      node.rule = rule;
      node.rank = rank;
    }
  }

  /**
   * Checks a rule before it is stored.
   *
   * @throws IllegalArgumentException with the reason and an example
   */
  public static void validate(QuotaRule rule) {
    if (rule.hasClient()) {
      validateClientRule(rule);
      return;
    }
    var unused = QuotaPatterns.parse(rule.getPattern());
    if (rule.getBlocked() || rule.getExpiresMillis() != 0) {
      throw new IllegalArgumentException(
          "invalid quota: only the quota of a client can block or expire");
    }
    var limits =
        LongStream.of(
                rule.getMaxBytes(),
                rule.getMaxKeys(),
                rule.getWritesPerSecond(),
                rule.getReadBytesPerSecond())
            .summaryStatistics();
    if (limits.getMin() < 0 || limits.getMax() == 0) {
      throw new IllegalArgumentException(
          "invalid quota: set at least one limit and no negative one, such as max_keys=500000");
    }
  }

  private static void validateClientRule(QuotaRule rule) {
    var unused = ClientSelectors.canonical(rule.getClient());
    if (!rule.getPattern().isEmpty() || rule.getMaxBytes() != 0 || rule.getMaxKeys() != 0) {
      throw new IllegalArgumentException(
          "invalid quota: the quota of a client has no pattern and no size limit");
    }
    long writes = rule.getWritesPerSecond();
    long reads = rule.getReadBytesPerSecond();
    if (writes < 0 || reads < 0 || rule.getBlocked() == (writes > 0 || reads > 0)) {
      throw new IllegalArgumentException(
          "invalid quota: either block the client, or set a rate such as writes_per_second=5");
    }
  }

  /** Whether the rule of a client has ended at this time. */
  public static boolean isExpired(QuotaRule rule, long epochMillis) {
    return rule.getExpiresMillis() != 0 && rule.getExpiresMillis() <= epochMillis;
  }

  /** Identifies the rule of a client in metrics, which must not reveal the names of users. */
  public static String fingerprint(QuotaRule rule) {
    return Hashing.murmur3_32_fixed().hashBytes(rule.toByteArray()).toString();
  }

  /** The rules of clients, including expired ones, ordered by client. */
  public List<QuotaRule> clients() {
    return clients;
  }

  /** The rules of prefixes, ordered by pattern. */
  public List<QuotaRule> all() {
    return rules;
  }

  public boolean isEmpty() {
    return rules.isEmpty() && clients.isEmpty();
  }

  /** The quota of a key. Visits only the patterns that match so far, not every rule. */
  public Optional<Match> find(Bytes key) {
    var best = search(root, key, 0, null);
    return best == null
        ? Optional.empty()
        : Optional.of(new Match(best.rule, key.slice(0, Math.min(best.end, MAX_PREFIX_BYTES))));
  }

  private record Found(QuotaRule rule, int rank, int end) {}

  private static @Nullable Found search(Node start, Bytes key, int from, @Nullable Found before) {
    var best = before;
    int at = from;
    for (var node = start; node != null; at++) {
      if (node.rule != null && (best == null || node.rank > best.rank)) {
        best = new Found(node.rule, node.rank, at);
      }
      if (node.wildcard != null) {
        int end = at;
        while (end < key.length() && key.at(end) != '/') {
          end++;
        }
        best = search(node.wildcard, key, end, best);
      }
      node = at < key.length() ? node.child(key.at(at)) : null;
    }
    return best;
  }

  /** A node of a trie over the bytes of the patterns. */
  private static final class Node {
    private static final byte[] NO_LABELS = {};
    private static final Node[] NO_CHILDREN = {};

    private byte[] labels = NO_LABELS;
    private Node[] children = NO_CHILDREN;
    private @Nullable Node wildcard;
    private @Nullable QuotaRule rule;
    private int rank;

    @Nullable Node child(byte label) {
      for (int i = 0; i < labels.length; i++) {
        if (labels[i] == label) {
          return children[i];
        }
      }
      return null;
    }

    Node add(byte label) {
      var known = label == '*' ? wildcard : child(label);
      if (known != null) {
        return known;
      }
      var added = new Node();
      if (label == '*') {
        wildcard = added;
      } else {
        labels = Arrays.copyOf(labels, labels.length + 1);
        children = Arrays.copyOf(children, labels.length);
        labels[labels.length - 1] = label;
        children[labels.length - 1] = added;
      }
      return added;
    }
  }
}
