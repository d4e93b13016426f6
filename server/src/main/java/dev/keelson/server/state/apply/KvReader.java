package dev.keelson.server.state.apply;

import dev.keelson.raft.Bytes;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.KeyValue;
import dev.keelson.storage.mvcc.RangeOutcome;
import dev.keelson.storage.mvcc.RangeQuery;
import dev.keelson.storage.mvcc.ReadMemory;
import dev.keelson.storage.mvcc.ReadView;
import dev.keelson.storage.mvcc.WriteTxn;
import java.util.Optional;
import java.util.function.Predicate;

/** Reads for a transaction, from a view or from the transaction's own writes. */
interface KvReader {
  /** The revision before the transaction. */
  long revision();

  /** The compacted revision; -1 if nothing was ever compacted. */
  long compactRevision();

  Optional<KeyValue> get(Bytes key);

  RangeOutcome range(RangeQuery query, ReadMemory memory);

  /** See {@link ReadView#walk}. */
  void walk(KeyRange range, boolean withValues, Predicate<KeyValue> goOn);

  static KvReader of(WriteTxn txn) {
    return new KvReader() {
      @Override
      public long revision() {
        return txn.baseRevision();
      }

      @Override
      public long compactRevision() {
        return txn.compactRevision();
      }

      @Override
      public Optional<KeyValue> get(Bytes key) {
        return txn.get(key);
      }

      @Override
      public RangeOutcome range(RangeQuery query, ReadMemory memory) {
        return txn.range(query, memory);
      }

      @Override
      public void walk(KeyRange range, boolean withValues, Predicate<KeyValue> goOn) {
        txn.walk(range, withValues, goOn);
      }
    };
  }

  static KvReader of(ReadView view) {
    return new KvReader() {
      @Override
      public long revision() {
        return view.revision();
      }

      @Override
      public long compactRevision() {
        return view.compactRevision();
      }

      @Override
      public Optional<KeyValue> get(Bytes key) {
        return KvReader.found(view.range(RangeQuery.all(new KeyRange.Single(key)))).kvs().stream()
            .findFirst();
      }

      @Override
      public RangeOutcome range(RangeQuery query, ReadMemory memory) {
        return view.range(query, memory);
      }

      @Override
      public void walk(KeyRange range, boolean withValues, Predicate<KeyValue> goOn) {
        view.walk(range, withValues, goOn);
      }
    };
  }

  /** The result of a read at the latest revision, which is neither compacted nor in the future. */
  static RangeOutcome.Found found(RangeOutcome outcome) {
    return switch (outcome) {
      case RangeOutcome.Found found -> found;
      case RangeOutcome.Compacted compacted ->
          throw new IllegalStateException("checked revision is compacted: " + compacted);
      case RangeOutcome.Future future ->
          throw new IllegalStateException("checked revision is in the future: " + future);
    };
  }
}
