package dev.keelson.server.state.quota;

import static dev.keelson.storage.mvcc.SizeListener.ABSENT;

import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.WriteTxn;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Computes the net effect of one command on the counters, before the command changes anything. The
 * operations are passed in order of execution.
 */
final class WriteCheck {
  private final QuotaRegister register;
  private final WriteTxn txn;
  private final Map<Bytes, Written> written = new LinkedHashMap<>();
  private final List<KeyRange> deleted = new ArrayList<>();
  private final Map<Account, Growth> growths = new LinkedHashMap<>();
  private int newCounters;

  private record Account(Ledger ledger, Bytes prefix) {}

  /** A key that the command puts, with its size before the command and after the last operation. */
  private record Written(Growth growth, long before, long after) {}

  WriteCheck(QuotaRegister register, WriteTxn txn) {
    this.register = register;
    this.txn = txn;
  }

  void put(PutRequest put) {
    var key = Bytes.wrap(put.getKey().toByteArray());
    var match = register.rules().find(key).filter(this::limitsSize);
    if (match.isEmpty()) {
      return;
    }
    var earlier = written.get(key);
    long before = txn.sizeOf(key);
    long current = earlier == null ? before : earlier.after;
    long after = put.getIgnoreValue() ? current : (long) key.length() + put.getValue().size();
    written.put(key, new Written(growthOf(match.get()), before, after));
  }

  void delete(DeleteRangeRequest delete) {
    var range =
        KeyRange.of(
            Bytes.wrap(delete.getKey().toByteArray()),
            Bytes.wrap(delete.getRangeEnd().toByteArray()));
    deleted.add(range);
    written.replaceAll(
        (key, put) -> range.contains(key) ? new Written(put.growth, put.before, ABSENT) : put);
  }

  private boolean limitsSize(QuotaRules.Match match) {
    return (match.rule().getMaxBytes() > 0 || match.rule().getMaxKeys() > 0)
        && !register.ledgerOf(match).isCounting();
  }

  private Growth growthOf(QuotaRules.Match match) {
    var ledger = register.ledgerOf(match);
    var planned = growths.get(new Account(ledger, match.prefix()));
    if (planned != null) {
      return planned;
    }
    boolean full = register.freeCounters() <= newCounters;
    var prefix = ledger.counterPrefix(match.prefix(), full);
    return growths.computeIfAbsent(
        new Account(ledger, prefix),
        unused -> {
          newCounters += ledger.counters.containsKey(prefix) ? 0 : 1;
          return new Growth(ledger, prefix);
        });
  }

  /** The counters that the command would raise above their limits. Called once, last. */
  List<Growth> violations() {
    written.values().forEach(put -> put.growth.added.add(put.before, put.after));
    var violations = new ArrayList<Growth>();
    for (var growth : growths.values()) {
      // Deleted keys are read only while the puts alone would not fit.
      for (int i = 0; i < deleted.size() && growth.isViolation(); i++) {
        subtractDeleted(i, growth);
      }
      if (growth.isViolation()) {
        violations.add(growth);
      }
    }
    return violations;
  }

  private void subtractDeleted(int index, Growth growth) {
    var counter = growth.added;
    var prefix =
        counter.prefix.equals(Counter.SHARED) ? counter.ledger.literalPrefix() : counter.prefix;
    var range = deleted.get(index);
    var start =
        switch (range) {
          case KeyRange.Single(var key) -> key;
          case KeyRange.HalfOpen(var from, var unused) -> from;
          case KeyRange.From(var from) -> from;
        };
    var earlier = deleted.subList(0, index);
    txn.walkSizes(
        Ledger.range(prefix, start.compareTo(prefix) > 0 ? start : prefix),
        (key, size) -> {
          if (!range.contains(key)) {
            return false;
          }
          if (!written.containsKey(key)
              && earlier.stream().noneMatch(other -> other.contains(key))
              && belongsTo(key, counter)) {
            counter.add(size, ABSENT);
          }
          return true;
        });
  }

  private boolean belongsTo(Bytes key, Counter counter) {
    return register
        .rules()
        .find(key)
        .filter(match -> register.ledgerOf(match) == counter.ledger)
        .filter(match -> counter.ledger.counterPrefix(match.prefix(), true).equals(counter.prefix))
        .isPresent();
  }
}
