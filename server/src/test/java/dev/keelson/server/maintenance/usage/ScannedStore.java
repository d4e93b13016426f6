package dev.keelson.server.maintenance.usage;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.api.usage.Space;
import dev.keelson.api.usage.UsageCursor;
import dev.keelson.api.usage.UsageRequest;
import dev.keelson.api.usage.UsageResponse;
import dev.keelson.machine.disk.MemoryDisk;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.server.state.apply.MemberRegister;
import dev.keelson.storage.mvcc.KeyInterval;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** A store in memory with a space scan, on a clock that the test moves. */
final class ScannedStore implements AutoCloseable {
  static final long QUOTA_BYTES = 1_000_000_000;

  final MvccStore store =
      MvccStore.open(
          MemoryEngine.open(new MemoryDisk(1 << 30), Path.of("/kv")), MvccConfig.defaults());
  final SpaceScan scan;
  private final LiveStore live;
  private long nanos;
  private long index;

  /** By how much the clock advances whenever it is read. */
  long tickNanos;

  /** The number of calls that the last {@link #ask} needed. */
  int calls;

  ScannedStore(int keptPrefixes) {
    var member = new Member(1, "m1", List.of("http://m1"), List.of(), false);
    var members = MemberRegister.create(store, new MemberTable(7, List.of(member)));
    live = new LiveStore(store, members, _ -> new ManualWorker(), ScannedStore::rethrow);
    scan = new SpaceScan(live, () -> QUOTA_BYTES, this::now, ScannedStore::rethrow, keptPrefixes);
  }

  private long now() {
    nanos += tickNanos;
    return nanos;
  }

  /** One byte for each character. */
  static Bytes key(String text) {
    return Bytes.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  static UsageRequest.Builder request(String prefix) {
    return UsageRequest.newBuilder().setPrefix(Prefixes.wire(key(prefix)));
  }

  void put(String key, int valueBytes) {
    var txn = store.begin();
    txn.put(key(key), Bytes.wrap(new byte[valueBytes]), 0);
    txn.commit();
    commit();
  }

  void delete(KeyRange range) {
    var txn = store.begin();
    txn.deleteRange(range);
    txn.commit();
    commit();
  }

  /** Only schedules the removal. */
  void compact(long revision) {
    store.scheduleCompaction(revision);
    commit();
  }

  void compactAndRemove() {
    compact(store.revision());
    while (store.compactor().step()) {}
  }

  private void commit() {
    store.commitBatch(new LogPosition(1, ++index));
  }

  /** Lets time pass, runs one step of the scan, and returns the pause until the next one. */
  Duration after(Duration time) {
    nanos += time.toNanos();
    return Duration.ofNanos(scan.run());
  }

  UsageResponse ask(UsageRequest request) {
    var whole = KeyInterval.ofPrefix(Prefixes.bytes(request.getPrefix()));
    return ask(request, List.of(whole), () -> false, () -> {});
  }

  /** Follows the cursors as a client does. Every prefix counts as large. */
  UsageResponse ask(
      UsageRequest request,
      List<KeyInterval> readable,
      BooleanSupplier timeIsUp,
      Runnable between) {
    var children = new ArrayList<Space>();
    Optional<UsageCursor> cursor = Optional.empty();
    for (calls = 1; calls < 100_000; calls++) {
      UsageResponse.Builder page;
      try (var view = live.openView()) {
        var reader = new SpaceQuery.Reader(1, view, readable, true, timeIsUp);
        page = new SpaceQuery(scan, request, reader, 0).respond(cursor);
      }
      if (page.getChildrenCount() > Breakdown.limitOf(request)) {
        throw new AssertionError("too many children: " + page.getChildrenCount());
      }
      if (request.getAll() || page.getCursor().isEmpty()) {
        children.addAll(page.getChildrenList());
      }
      if (page.getCursor().isEmpty()) {
        return page.clearChildren().addAllChildren(children).build();
      }
      try {
        cursor = Optional.of(UsageCursor.parseFrom(page.getCursor()));
      } catch (InvalidProtocolBufferException e) {
        throw new AssertionError(e);
      }
      between.run();
    }
    throw new AssertionError("the count does not end");
  }

  private static void rethrow(Throwable cause) {
    throw new AssertionError(cause);
  }

  @Override
  public void close() {
    live.close();
  }
}
