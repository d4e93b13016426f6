package dev.keelson.server.state.quota;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.api.quota.QuotaRuleSet;
import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.StoreContent;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The records in which the store keeps quotas. All are part of the state hash, so their encoding
 * never changes. A pattern contains no control characters, so one can end it in a record's name.
 *
 * <ul>
 *   <li>{@code quotas}: all rules
 *   <li>{@code quota/PATTERN 0x00}: the cursor of a rule that is counting
 *   <li>{@code quota/PATTERN 0x01 PREFIX}: the keys and bytes of a counter
 * </ul>
 */
public final class QuotaRecords {
  private static final Bytes RULES = utf8("quotas");
  private static final String USAGE = "quota/";
  private static final Bytes USAGE_END = utf8("quota0");
  private static final byte CURSOR = 0;
  private static final byte COUNTER = 1;

  private QuotaRecords() {}

  /** The rules of clients in a view, ordered by client. */
  public static List<QuotaRule> clientRules(StoreContent content) {
    return rules(content).stream().filter(QuotaRule::hasClient).toList();
  }

  /** The rules of a view: those of prefixes, then those of clients. */
  public static List<QuotaRule> rules(StoreContent content) {
    return decode(content.meta(RULES)).getRulesList();
  }

  /** Decodes a record of the store; empty if it is not the record of the rules. */
  public static Optional<QuotaRuleSet> ofMeta(Bytes key, Optional<Bytes> value) {
    return key.equals(RULES) ? Optional.of(decode(value)) : Optional.empty();
  }

  private static QuotaRuleSet decode(Optional<Bytes> stored) {
    try {
      return QuotaRuleSet.parseFrom(stored.orElse(Bytes.EMPTY).toArray());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("failed to parse the stored quotas", e);
    }
  }

  /** The rules of a view with their usage, by pattern. */
  static SortedMap<String, Ledger> read(StoreContent content) {
    var ledgers = new TreeMap<String, Ledger>();
    rules(content).stream()
        .filter(rule -> !rule.hasClient())
        .forEach(rule -> ledgers.put(rule.getPattern(), new Ledger(rule)));
    if (!ledgers.isEmpty()) {
      content.forEachMeta(utf8(USAGE), USAGE_END, (name, value) -> read(name, value, ledgers));
    }
    return ledgers;
  }

  private static void read(Bytes name, Bytes value, Map<String, Ledger> ledgers) {
    int end = USAGE.length();
    while (name.at(end) != CURSOR && name.at(end) != COUNTER) {
      end++;
    }
    var ledger = ledgers.get(new String(name.slice(USAGE.length(), end).toArray(), UTF_8));
    if (ledger == null) {
      throw new IllegalStateException("the store has usage for a quota that does not exist");
    }
    if (name.at(end) == CURSOR) {
      ledger.cursor = value;
    } else {
      var counter = new Counter(ledger, name.slice(end + 1, name.length()));
      var numbers = ByteBuffer.wrap(value.toArray());
      counter.keys = numbers.getLong();
      counter.bytes = numbers.getLong();
      ledger.counters.put(counter.prefix, counter);
    }
  }

  static void writeRules(MvccStore store, QuotaRules rules) {
    var all = QuotaRuleSet.newBuilder().addAllRules(rules.all()).addAllRules(rules.clients());
    store.putMeta(RULES, Bytes.wrap(all.build().toByteArray()));
  }

  static void writeCursor(MvccStore store, Ledger ledger) {
    store.putDerived(name(ledger, CURSOR, Bytes.EMPTY), Optional.ofNullable(ledger.cursor));
  }

  /** Writes a counter, or removes it if it has no keys. */
  static void write(MvccStore store, Counter counter) {
    var numbers = ByteBuffer.allocate(2 * Long.BYTES).putLong(counter.keys).putLong(counter.bytes);
    store.putDerived(
        name(counter.ledger, COUNTER, counter.prefix),
        counter.keys == 0 ? Optional.empty() : Optional.of(Bytes.wrap(numbers.array())));
  }

  private static Bytes name(Ledger ledger, byte kind, Bytes prefix) {
    byte[] start = (USAGE + ledger.rule.getPattern()).getBytes(UTF_8);
    var name = ByteBuffer.allocate(start.length + 1 + prefix.length()).put(start).put(kind);
    return Bytes.wrap(
        name.put(prefix.backingArray(), prefix.backingOffset(), prefix.length()).array());
  }

  private static Bytes utf8(String text) {
    return Bytes.wrap(text.getBytes(UTF_8));
  }
}
