package dev.keelson.server.api.service;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.keelson.api.etcdserverpb.Compare;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.KVGrpc.KVBlockingStub;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.api.port.TestPort;
import dev.keelson.server.state.apply.WireKeyValues;
import dev.keelson.server.support.LargeValueTurn;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.ReadMemory;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A read of several keys waits for its turn before it loads a very large value. */
@Tag("MEM-bound")
@Tag("safety")
@Tag("full")
class LargeValueTurnTest {
  private static final int SIZE = LargeValueTurn.VERY_LARGE_BYTES + 1;
  private static final long WAIT_SECONDS = 30;
  private static final RangeRequest ALL =
      RangeRequest.newBuilder().setKey(copyFromUtf8("a")).setRangeEnd(copyFromUtf8("z")).build();

  private static MvccStore store;
  private static TestPort port;

  @BeforeAll
  static void start() {
    var engine = MemoryEngine.open(new SimulatedDisk(1), Path.of("/state"));
    store = MvccStore.open(engine, MvccConfig.defaults());
    var txn = store.begin();
    txn.put(Bytes.wrap(new byte[] {'a'}), Bytes.EMPTY, 0);
    txn.put(Bytes.wrap(new byte[] {'b'}), Bytes.wrap(new byte[SIZE]), 0);
    txn.commit();
    store.commitBatch(new LogPosition(1, 1));
    port = TestPort.start();
    port.views = store::openView;
  }

  @AfterAll
  static void stop() {
    port.close();
    store.close();
  }

  @Test
  void sortByValueWaitsForAValueThatItDoesNotReturn() throws Exception {
    var sorted =
        ALL.toBuilder()
            .setSortTarget(RangeRequest.SortTarget.VALUE)
            .setSortOrder(RangeRequest.SortOrder.ASCEND)
            .setLimit(1);
    assertWaits(kv -> assertThat(kv.range(sorted.build()).getKvsCount()).isOne());
  }

  @Test
  void rangeStreamWaits() throws Exception {
    assertWaits(kv -> kv.rangeStream(ALL).forEachRemaining(_ -> {}));
  }

  @Test
  void comparisonOfValuesWaits() throws Exception {
    var txn = TxnRequest.newBuilder();
    txn.addCompareBuilder()
        .setKey(ALL.getKey())
        .setRangeEnd(ALL.getRangeEnd())
        .setTarget(Compare.CompareTarget.VALUE)
        .setResult(Compare.CompareResult.NOT_EQUAL)
        .setValue(copyFromUtf8("x"));
    assertWaits(kv -> assertThat(kv.txn(txn.build()).getSucceeded()).isTrue());
  }

  /** An event loop passes such a read on to a read thread by refusing its memory. */
  @Test
  void valueWithoutMemoryIsNotLoaded() {
    var loads = new ArrayList<Long>();
    ReadMemory none =
        _ -> {
          throw new IllegalStateException("no memory");
        };
    try (var view = store.openView()) {
      view.observeLoads(loads::add);
      var query = WireKeyValues.queryOf(ALL.toBuilder().setKey(copyFromUtf8("b")).build());
      assertThatThrownBy(() -> view.range(query, none)).hasMessage("no memory");
    }
    assertThat(loads).isEmpty();
  }

  private static void assertWaits(Consumer<KVBlockingStub> read) throws Exception {
    var kv = KVGrpc.newBlockingStub(port.channel()).withDeadlineAfter(WAIT_SECONDS, SECONDS);
    var call = new FutureTask<>(() -> read.accept(kv), true);
    try (var otherRead = new LargeValueTurn()) {
      otherRead.take(SIZE);
      Thread.ofVirtual().start(call);
      await().atMost(Duration.ofSeconds(WAIT_SECONDS)).until(() -> call.isDone() || isWaiting());
      assertThat(call).isNotDone();
    }
    assertThat(call.get(WAIT_SECONDS, SECONDS)).isTrue();
  }

  private static boolean isWaiting() {
    return Thread.getAllStackTraces().values().stream()
        .flatMap(Arrays::stream)
        .anyMatch(frame -> frame.getClassName().equals(LargeValueTurn.class.getName()));
  }
}
