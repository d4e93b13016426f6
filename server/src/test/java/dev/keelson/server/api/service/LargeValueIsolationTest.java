package dev.keelson.server.api.service;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.KVGrpc.KVFutureStub;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.api.call.CallBudget;
import dev.keelson.server.api.call.ClientAccount.Use;
import dev.keelson.server.api.port.TestPort;
import dev.keelson.server.support.LargeValueTurn;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The limits on large values and responses do not delay the small requests of other clients. */
@Tag("MEM-bound")
@Tag("safety")
@Tag("full")
class LargeValueIsolationTest {
  private static final long WAIT_SECONDS = 30;
  private static final int WRITES = 8;

  @Test
  void largeResultDoesNotDelayTheWritesOfOtherConnections() throws Exception {
    try (var port = portWithSmallHeap()) {
      deleteLargeValues(port, KVGrpc.newFutureStub(port.channel()), 15);
      port.replica.hold();

      var updates = update(KVGrpc.newFutureStub(port.channel()));

      awaitProposed(port, WRITES);
      port.replica.release();
      assertThat(updates.get(WAIT_SECONDS, SECONDS)).hasSize(WRITES);
    }
  }

  @Test
  void largeResultDelaysTheWritesOfItsOwnConnection() throws Exception {
    try (var port = portWithSmallHeap()) {
      var kv = KVGrpc.newFutureStub(port.channel());
      deleteLargeValues(port, kv, 15);
      port.replica.hold();

      var updates = update(kv);
      var _ = get(kv, "after the updates").get(WAIT_SECONDS, SECONDS);

      awaitProposed(port, 3); // their reservations fill the share of responses
      port.replica.release();
      assertThat(updates.get(WAIT_SECONDS, SECONDS)).hasSize(WRITES);
    }
  }

  @Test
  void floodOfLargeResultsDoesNotDelayTheWritesOfOtherConnections() throws Exception {
    try (var port = portWithSmallHeap()) {
      var known = KVGrpc.newFutureStub(port.channel());
      var _ = update(known).get(WAIT_SECONDS, SECONDS);
      var flooder = KVGrpc.newFutureStub(port.channel());
      deleteLargeValues(port, flooder, 1);
      port.replica.hold();
      for (int i = 0; i < 10; i++) {
        var _ = update(flooder);
      }
      var _ = get(flooder, "after the updates").get(WAIT_SECONDS, SECONDS);
      int flood = port.replica.held();

      var _ = update(known);
      awaitProposed(port, flood + WRITES);
      var fresh = KVGrpc.newFutureStub(port.channel());
      var _ = update(fresh);
      var _ = get(fresh, "after the updates").get(WAIT_SECONDS, SECONDS);
      awaitProposed(port, flood + WRITES + 1); // until its first result is known
    }
  }

  @Test
  void unreadResponsesDoNotDelayTheWritesOfOtherConnections() throws Exception {
    try (var port = portWithSmallHeap()) {
      deleteLargeValues(port, KVGrpc.newFutureStub(port.channel()), 1);
      var memoryBudget = port.measures.budget().orElseThrow();
      // Not OUTPUT, which would be evicted after some seconds.
      var unread = memoryBudget.open("flooder", () -> {}).reservation(Use.BUILDING);
      unread.set(memoryBudget.limitBytes() / 4 * 3 - (512 << 10));
      var kv = KVGrpc.newFutureStub(port.channel());

      var put = PutRequest.newBuilder().setKey(copyFromUtf8("k")).setPrevKv(true).build();
      assertThat(kv.put(put).get(WAIT_SECONDS, SECONDS).hasPrevKv()).isFalse();
      assertThat(update(kv).get(WAIT_SECONDS, SECONDS)).hasSize(WRITES);
      unread.close();
    }
  }

  @Test
  void readOfAVeryLargeValueDoesNotBlockItsEventLoop() throws Exception {
    int size = LargeValueTurn.VERY_LARGE_BYTES + 1;
    var engine = MemoryEngine.open(new SimulatedDisk(1), Path.of("/state"));
    try (var store = MvccStore.open(engine, MvccConfig.defaults());
        var port = TestPort.start()) {
      var txn = store.begin();
      txn.put(Bytes.wrap(new byte[] {'a'}), Bytes.wrap(new byte[size]), 0);
      txn.commit();
      store.commitBatch(new LogPosition(1, 1));
      port.views = store::openView;
      var kv = KVGrpc.newFutureStub(port.channel());
      var _ = get(kv, "connect").get(WAIT_SECONDS, SECONDS);

      ListenableFuture<RangeResponse> large;
      try (var otherRead = new LargeValueTurn()) {
        otherRead.take(size);
        large = get(kv, "a");
        assertThat(get(kv, "b").get(WAIT_SECONDS, SECONDS).getCount()).isZero();
      }

      assertThat(large.get(WAIT_SECONDS, SECONDS).getKvs(0).getValue().size()).isEqualTo(size);
    }
  }

  private static TestPort portWithSmallHeap() {
    return TestPort.start(CallBudget.fitting(128 << 20, TestPort.MAX_REQUEST_BYTES));
  }

  private static void deleteLargeValues(TestPort port, KVFutureStub kv, int count)
      throws Exception {
    var value = Bytes.wrap(new byte[1 << 20]);
    for (byte i = 0; i < count; i++) {
      var _ = port.store.put(Bytes.wrap(new byte[] {'a', i}), value, 0);
    }
    var delete =
        DeleteRangeRequest.newBuilder().setKey(copyFromUtf8("a")).setRangeEnd(copyFromUtf8("b"));
    var deleted = kv.deleteRange(delete.setPrevKv(true).build()).get(WAIT_SECONDS, SECONDS);
    assertThat(deleted.getPrevKvsCount()).isEqualTo(count);
  }

  /** As Kubernetes does, each reads its key if the comparison fails. */
  private static ListenableFuture<List<TxnResponse>> update(KVFutureStub kv) {
    var txn = TxnRequest.newBuilder();
    txn.addSuccessBuilder().getRequestPutBuilder().setKey(copyFromUtf8("k"));
    txn.addFailureBuilder().getRequestRangeBuilder().setKey(copyFromUtf8("k"));
    return Futures.allAsList(
        IntStream.range(0, WRITES).mapToObj(_ -> kv.txn(txn.build())).toList());
  }

  private static ListenableFuture<RangeResponse> get(KVFutureStub kv, String key) {
    var request = RangeRequest.newBuilder().setKey(copyFromUtf8(key)).setSerializable(true);
    return kv.range(request.build());
  }

  private static void awaitProposed(TestPort port, int writes) {
    await()
        .atMost(Duration.ofSeconds(WAIT_SECONDS))
        .untilAsserted(() -> assertThat(port.replica.held()).isEqualTo(writes));
  }
}
