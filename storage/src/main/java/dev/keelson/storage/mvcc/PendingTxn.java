package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import dev.keelson.raft.Invariant;
import java.util.Optional;
import java.util.function.Predicate;

/** The transaction of one command, whose changes are added to the batch. */
final class PendingTxn implements WriteTxn {
  private final PendingBatch batch;
  private final OperationCounts operations;
  private final Runnable spill;
  private final long baseRevision;
  private int nextSub;
  private boolean ended;

  /** Whether the current delete operation has spilled, and so must end with a spill. */
  private boolean spilling;

  private int puts;
  private int deletes;
  private int ranges;
  private long putBytes;

  PendingTxn(PendingBatch batch, OperationCounts operations, Runnable spill) {
    this.batch = batch;
    this.spill = spill;
    this.operations = operations;
    this.baseRevision = batch.revision();
    batch.beginCommand();
  }

  @Override
  public long baseRevision() {
    return baseRevision;
  }

  @Override
  public long compactRevision() {
    return batch.compactRevision();
  }

  @Override
  public boolean changed() {
    return nextSub > 0;
  }

  @Override
  public Optional<KeyValue> get(Bytes key) {
    return batch.get(key);
  }

  @Override
  public RangeOutcome range(RangeQuery query, ReadMemory memory) {
    ranges++;
    batch.step();
    if (query.revision() > baseRevision) {
      return new RangeOutcome.Future(baseRevision);
    }
    if (query.revision() > 0 && query.revision() < batch.compactRevision()) {
      return new RangeOutcome.Compacted(batch.compactRevision());
    }
    if (query.revision() <= 0 && query.range() instanceof KeyRange.Single(var key)) {
      return batch
          .head(key)
          .map(head -> RangeReader.single(query, key, head, () -> batch.load(key, head), memory))
          .orElse(RangeReader.NOTHING);
    }
    if (ScanBounds.isEmpty(query.range())) {
      return RangeReader.NOTHING;
    }
    try (var visibleKeys = visibleKeys(query.range(), query.revision())) {
      return RangeReader.read(query, visibleKeys, memory);
    }
  }

  @Override
  public void walk(KeyRange range, boolean withValues, Predicate<KeyValue> goOn) {
    ranges++;
    if (!ScanBounds.isEmpty(range)) {
      try (var visibleKeys = visibleKeys(range, 0)) {
        RangeReader.walk(
            visibleKeys,
            withValues,
            kv -> {
              batch.step();
              return goOn.test(kv);
            });
      }
    }
  }

  @Override
  public long sizeOf(Bytes key) {
    return batch.head(key).map(head -> head.size(key)).orElse(SizeListener.ABSENT);
  }

  @Override
  public void walkSizes(KeyRange range, SizeVisitor visitor) {
    if (ScanBounds.isEmpty(range)) {
      return;
    }
    try (var keys = visibleKeys(range, 0)) {
      while (keys.next() && visitor.visit(keys.key(), keys.head().size(keys.key()))) {
        batch.step();
      }
    }
  }

  /** The visible keys of a range: from history, or the newest ones merged with the batch. */
  private VisibleKeys visibleKeys(KeyRange range, long revision) {
    // Changes of this command are visible at the latest revision only (T8, T20).
    long at = revision > 0 ? revision : Long.MAX_VALUE;
    if (at < batch.storedRevision()) {
      return batch.visibleKeysBefore(range, at);
    }
    var latest = batch.latestCandidates(range);
    return batch.isUnchanged() ? latest : new PendingVisibleKeys(latest, batch, range, at);
  }

  @Override
  public KeyValue put(Bytes key, Bytes value, long lease) {
    checkOpen();
    spillIfDue();
    puts++;
    putBytes += key.length() + value.length();
    return batch.put(key, value, lease, nextSub++);
  }

  @Override
  public int deleteRange(KeyRange range) {
    checkOpen();
    spillIfDue();
    deletes++;
    int before = nextSub;
    if (range instanceof KeyRange.Single(var key)) {
      batch.head(key).ifPresent(head -> batch.delete(key, head, nextSub++));
      return nextSub - before;
    }
    if (ScanBounds.isEmpty(range)) {
      return 0;
    }
    // Each part has a new iterator, because an open one would keep the engine's memtables alive.
    for (var rest = deletePart(range); rest.isPresent(); rest = deletePart(rest.get())) {
      spillWithinDelete();
    }
    endDelete();
    return nextSub - before;
  }

  /** Deletes keys until a spill is due. Returns the rest of the range, if it has keys. */
  private Optional<KeyRange> deletePart(KeyRange range) {
    batch.step();
    // Deleting during the iteration is safe: the iterator has a copy of the batch's changes, and
    // they are not in the engine yet.
    try (var visibleKeys = visibleKeys(range, 0)) {
      while (visibleKeys.next()) {
        var key = visibleKeys.key();
        if (batch.isDeleteSpillDue()) {
          return Optional.of(
              range instanceof KeyRange.HalfOpen(var unused, var to)
                  ? new KeyRange.HalfOpen(key, to)
                  : new KeyRange.From(key));
        }
        delete(key, visibleKeys.head());
      }
    }
    return Optional.empty();
  }

  @Override
  public int deleteAttached(long lease) {
    checkOpen();
    int deleted = 0;
    for (var key : batch.attachedKeys(lease)) {
      if (batch.isSpillDue()) {
        spillWithinDelete();
      }
      var head = batch.head(key);
      Invariant.check(
          head.isPresent() && head.get().lease() == lease,
          "a key of %d bytes is indexed under lease %d but does not have that lease",
          key.length(),
          lease);
      delete(key, head.get());
      deleted++;
    }
    endDelete();
    return deleted;
  }

  private void delete(Bytes key, VersionHead head) {
    if (spilling) {
      batch.deleteBetweenSpills(key, head, nextSub++);
    } else {
      batch.delete(key, head, nextSub++);
    }
  }

  private void spillWithinDelete() {
    spill.run();
    spilling = true;
  }

  private void endDelete() {
    if (spilling) {
      spill.run();
      spilling = false;
    }
  }

  private void spillIfDue() {
    if (batch.isSpillDue()) {
      spill.run();
    }
  }

  private void checkOpen() {
    Invariant.check(!ended, "a change was made after its command ended");
  }

  @Override
  public long commit() {
    checkOpen();
    ended = true;
    batch.endCommand(changed()); // M2: one main revision for any number of changes
    operations.ended(puts, deletes, ranges, putBytes);
    return batch.revision();
  }
}
