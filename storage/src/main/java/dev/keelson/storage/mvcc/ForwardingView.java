package dev.keelson.storage.mvcc;

import dev.keelson.raft.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/** Hands every call on to another view, for a class that changes one of them. */
public abstract class ForwardingView implements ReadView {
  private final ReadView view;

  protected ForwardingView(ReadView view) {
    this.view = view;
  }

  @Override
  public long revision() {
    return view.revision();
  }

  @Override
  public long compactRevision() {
    return view.compactRevision();
  }

  @Override
  public RangeOutcome range(RangeQuery query, ReadMemory memory) {
    return view.range(query, memory);
  }

  @Override
  public RangeScan scan(RangeQuery query, RangeScan.Limits limits) {
    return view.scan(query, limits);
  }

  @Override
  public void observeScans(Runnable observer) {
    view.observeScans(observer);
  }

  @Override
  public void observeLoads(LongConsumer observer) {
    view.observeLoads(observer);
  }

  @Override
  public void readDiskOnlyIf(BooleanSupplier allowed) {
    view.readDiskOnlyIf(allowed);
  }

  @Override
  public void scheduleReads(ReadScheduler scheduler) {
    view.scheduleReads(scheduler);
  }

  @Override
  public boolean isReplaced() {
    return view.isReplaced();
  }

  @Override
  public void walk(KeyRange range, boolean withValues, Predicate<KeyValue> goOn) {
    view.walk(range, withValues, goOn);
  }

  @Override
  public Optional<StoredLease> lease(long id) {
    return view.lease(id);
  }

  @Override
  public List<Bytes> attachedKeys(long lease, ReadMemory memory) {
    return view.attachedKeys(lease, memory);
  }

  @Override
  public Iterable<Bytes> attachedKeys(long lease) {
    return view.attachedKeys(lease);
  }

  @Override
  public StoreContent content() {
    return view.content();
  }

  @Override
  public void close() {
    view.close();
  }
}
