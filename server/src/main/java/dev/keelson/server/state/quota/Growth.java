package dev.keelson.server.state.quota;

import dev.keelson.api.keys.KeyText;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.raft.Bytes;

/** What one command would add to one counter. */
final class Growth {
  /**
   * Existing keys may exceed the byte limit by 10%, because Kubernetes often updates an object in
   * order to delete it.
   */
  private static final int GRACE_DIVISOR = 10;

  /** The net change, which may be negative. */
  final Counter added;

  private final Counter used;

  Growth(Ledger ledger, Bytes prefix) {
    this.added = new Counter(ledger, prefix);
    var known = ledger.counters.get(prefix);
    this.used = known == null ? new Counter(ledger, prefix) : known;
  }

  boolean isViolation() {
    return exceedsKeys() || exceedsBytes();
  }

  private boolean exceedsKeys() {
    long limit = rule().getMaxKeys();
    return limit > 0 && added.keys > 0 && used.keys + added.keys > limit;
  }

  private boolean exceedsBytes() {
    long limit = rule().getMaxBytes();
    long grace = added.keys > 0 ? 0 : limit / GRACE_DIVISOR;
    return limit > 0 && added.bytes > 0 && used.bytes + added.bytes - grace > limit;
  }

  boolean isWarnOnly() {
    return rule().getWarnOnly();
  }

  /** Whether this is the first violation of a stored counter since its rule was set. */
  boolean markLogged() {
    boolean first = used.keys > 0 && !used.logged;
    used.logged = true;
    return first;
  }

  String message() {
    String subject =
        used.prefix.equals(Counter.SHARED)
            ? "the prefixes that share a counter use"
            : "prefix " + quoted(used.prefix.toArray()) + " uses";
    String usage =
        exceedsKeys()
            ? used.keys + " of " + rule().getMaxKeys() + " keys, and the request adds " + added.keys
            : used.bytes
                + " of "
                + rule().getMaxBytes()
                + " bytes, and the request adds "
                + added.bytes;
    return "prefix quota exceeded: %s %s (rule %s)"
        .formatted(subject, usage, quoted(rule().getPatternBytes().toByteArray()));
  }

  private static String quoted(byte[] key) {
    return '"' + KeyText.of(key) + '"';
  }

  private QuotaRule rule() {
    return used.ledger.rule;
  }
}
