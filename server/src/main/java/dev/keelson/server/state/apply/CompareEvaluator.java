package dev.keelson.server.state.apply;

import dev.keelson.api.etcdserverpb.Compare;
import dev.keelson.api.etcdserverpb.Compare.CompareTarget;
import dev.keelson.api.status.EtcdError;
import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.KeyValue;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Evaluates the compares of a transaction against the state before it (T1 to T7). One instance
 * serves one transaction with all that is nested in it.
 */
final class CompareEvaluator {
  /**
   * The most keys in the ranges of all compares. They take some seconds, in which no member applies
   * anything else. Equal on all members, whatever their speed.
   */
  private static final int MAX_KEYS = 10_000_000;

  private final KvReader state;
  private int keys;

  CompareEvaluator(KvReader state) {
    this.state = state;
  }

  boolean allHold(List<Compare> compares) {
    for (var compare : compares) {
      if (!holds(compare)) {
        return false;
      }
    }
    return true;
  }

  /** Why the transaction is refused, whatever the compares found; empty if it is not. */
  Optional<EtcdError> refusal() {
    return keys > MAX_KEYS ? Optional.of(EtcdError.REQUEST_TOO_LARGE) : Optional.empty();
  }

  private boolean holds(Compare compare) {
    var key = WireBytes.of(compare.getKey());
    if (compare.getRangeEnd().isEmpty()) {
      return state.get(key).map(kv -> holds(compare, kv)).orElseGet(() -> holdsAbsent(compare));
    }
    var judge = new RangeJudge(compare);
    state.walk(
        KeyRange.of(key, WireBytes.of(compare.getRangeEnd())),
        compare.getTarget() == CompareTarget.VALUE,
        judge);
    // T5: an empty range counts as one absent key
    return judge.sawKeys ? judge.holds : holdsAbsent(compare);
  }

  /** Judges one key at a time and keeps none, as a range may have any size. */
  private final class RangeJudge implements Predicate<KeyValue> {
    private final Compare compare;
    private boolean sawKeys;
    private boolean holds = true;

    RangeJudge(Compare compare) {
      this.compare = compare;
    }

    @Override
    public boolean test(KeyValue kv) {
      sawKeys = true;
      holds = ++keys <= MAX_KEYS && holds(compare, kv);
      return holds;
    }
  }

  /** An absent key compares as all zeros (T2), except that no compare by value holds (T3). */
  private static boolean holdsAbsent(Compare compare) {
    if (compare.getTarget() == CompareTarget.VALUE) {
      return false;
    }
    return holds(compare, new KeyValue(Bytes.EMPTY, 0, 0, 0, Bytes.EMPTY, 0));
  }

  private static boolean holds(Compare compare, KeyValue kv) {
    // T6: an operand that does not fit the target counts as 0 or empty.
    int order =
        switch (compare.getTarget()) {
          case VERSION -> Long.compare(kv.version(), compare.getVersion());
          case CREATE -> Long.compare(kv.createRevision(), compare.getCreateRevision());
          case MOD -> Long.compare(kv.modRevision(), compare.getModRevision());
          case VALUE -> kv.value().compareTo(WireBytes.of(compare.getValue()));
          case LEASE -> Long.compare(kv.lease(), compare.getLease());
          case UNRECOGNIZED -> 0;
        };
    return switch (compare.getResult()) {
      case EQUAL -> order == 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
      case NOT_EQUAL -> order != 0;
      case UNRECOGNIZED -> true;
    };
  }
}
