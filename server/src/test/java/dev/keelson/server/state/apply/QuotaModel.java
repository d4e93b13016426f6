package dev.keelson.server.state.apply;

import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.quota.QuotaRule;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Quotas by their definition: run the command on a copy, and count everything before and after. */
final class QuotaModel {
  /** The most specific first. */
  static final List<String> PATTERNS =
      List.of("/a/x/1", "/a/x/", "/a/*/", "/*/x/", "/*/*/", "/b/", "/*/", "/a", "/");

  private static final List<Pattern> EXPRESSIONS =
      PATTERNS.stream().map(text -> Pattern.compile(text.replace("*", "[^/]*"))).toList();

  final Map<String, QuotaRule> rules = new TreeMap<>();
  private NavigableMap<String, Value> keys = new TreeMap<>();

  private record Value(int length, long lease) {}

  record Account(String pattern, String prefix) {}

  record Usage(long keys, long bytes) {
    static final Usage NONE = new Usage(0, 0);

    Usage plus(Usage other) {
      return new Usage(keys + other.keys, bytes + other.bytes);
    }
  }

  Map<Account, Usage> usage() {
    return usage(keys);
  }

  private Map<Account, Usage> usage(Map<String, Value> of) {
    var usage = new HashMap<Account, Usage>();
    of.forEach(
        (key, value) ->
            account(key)
                .ifPresent(
                    account ->
                        usage.merge(
                            account,
                            new Usage(1, (long) key.length() + value.length),
                            Usage::plus)));
    return usage;
  }

  private Optional<Account> account(String key) {
    for (int i = 0; i < PATTERNS.size(); i++) {
      var match = EXPRESSIONS.get(i).matcher(key);
      if (rules.containsKey(PATTERNS.get(i)) && match.lookingAt()) {
        return Optional.of(new Account(PATTERNS.get(i), match.group()));
      }
    }
    return Optional.empty();
  }

  /** Whether a rule that is not counting rejects the transaction. */
  boolean rejects(TxnRequest txn, Set<String> counting) {
    var before = usage();
    return usage(after(txn)).entrySet().stream()
        .filter(entry -> !counting.contains(entry.getKey().pattern))
        .anyMatch(
            entry ->
                exceeds(
                    Objects.requireNonNull(rules.get(entry.getKey().pattern)),
                    before.getOrDefault(entry.getKey(), Usage.NONE),
                    entry.getValue()));
  }

  private static boolean exceeds(QuotaRule rule, Usage before, Usage after) {
    boolean moreKeys = after.keys > before.keys;
    long maxBytes = moreKeys ? rule.getMaxBytes() : rule.getMaxBytes() * 11 / 10;
    return !rule.getWarnOnly()
        && ((rule.getMaxKeys() > 0 && moreKeys && after.keys > rule.getMaxKeys())
            || (maxBytes > 0 && after.bytes > before.bytes && after.bytes > maxBytes));
  }

  void commit(TxnRequest txn) {
    keys = after(txn);
  }

  void revoke(long lease) {
    keys.values().removeIf(value -> value.lease == lease);
  }

  private NavigableMap<String, Value> after(TxnRequest txn) {
    var copy = new TreeMap<>(keys);
    run(txn, copy);
    return copy;
  }

  /** Every compare asks whether a key existed before the command. */
  private void run(TxnRequest txn, NavigableMap<String, Value> into) {
    boolean holds =
        txn.getCompareList().stream()
            .allMatch(compare -> keys.containsKey(compare.getKey().toStringUtf8()));
    for (var operation : holds ? txn.getSuccessList() : txn.getFailureList()) {
      if (operation.hasRequestTxn()) {
        run(operation.getRequestTxn(), into);
      } else if (operation.hasRequestPut()) {
        var put = operation.getRequestPut();
        String key = put.getKey().toStringUtf8();
        into.put(
            key,
            new Value(
                put.getIgnoreValue()
                    ? Objects.requireNonNull(into.get(key)).length
                    : put.getValue().size(),
                put.getLease()));
      } else {
        String from = operation.getRequestDeleteRange().getKey().toStringUtf8();
        String to = operation.getRequestDeleteRange().getRangeEnd().toStringUtf8();
        into.keySet()
            .removeIf(
                key ->
                    to.isEmpty()
                        ? key.equals(from)
                        : key.compareTo(from) >= 0 && (to.equals("\0") || key.compareTo(to) < 0));
      }
    }
  }
}
