package dev.keelson.server.api.service;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.api.port.TestPort;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.EngineIterator;
import dev.keelson.storage.mvcc.engine.EngineSnapshot;
import dev.keelson.storage.mvcc.engine.Family;
import dev.keelson.storage.mvcc.engine.ForwardingEngine;
import dev.keelson.storage.mvcc.engine.KvEngine;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

/** A read that waits for the disk delays no other call of its connection. */
class SlowReadTest {
  private static final long WAIT_SECONDS = 30;

  private final Semaphore disk = new Semaphore(0);

  @Test
  void getsWaitForTheDiskInParallelWhileCachedKeysAreServed() throws Exception {
    var engine = MemoryEngine.open(new SimulatedDisk(1), Path.of("/state"));
    put(MvccStore.open(engine, MvccConfig.defaults()), "cold");
    try (var store = MvccStore.open(slow(engine), MvccConfig.defaults());
        var port = TestPort.start()) {
      put(store, "cached");
      port.views = store::openView;
      var kv = KVGrpc.newFutureStub(port.channel());
      var get = kv.range(range("cold"));
      var txn =
          kv.txn(
              TxnRequest.newBuilder()
                  .addSuccess(RequestOp.newBuilder().setRequestRange(range("cold")))
                  .build());
      try {
        await().until(() -> disk.getQueueLength() == 2);

        assertThat(kv.range(range("cached")).get(WAIT_SECONDS, SECONDS).getCount()).isOne();
        assertThat(kv.range(range("absent")).get(WAIT_SECONDS, SECONDS).getCount()).isZero();
      } finally {
        disk.release(2);
      }
      assertThat(get.get(WAIT_SECONDS, SECONDS).getKvsList())
          .hasSize(1)
          .isEqualTo(
              txn.get(WAIT_SECONDS, SECONDS).getResponses(0).getResponseRange().getKvsList());
    }
  }

  private KvEngine slow(KvEngine engine) {
    return new ForwardingEngine(engine) {
      @Override
      public EngineSnapshot snapshot() {
        return new SlowSnapshot(sound.snapshot(), disk);
      }
    };
  }

  private record SlowSnapshot(EngineSnapshot fast, Semaphore disk) implements EngineSnapshot {
    @Override
    public Optional<byte[]> get(Family family, byte[] key) {
      if (family == Family.CHANGES) {
        disk.acquireUninterruptibly();
      }
      return fast.get(family, key);
    }

    @Override
    public EngineIterator iterate(Family family, byte[] from, byte[] to) {
      return fast.iterate(family, from, to);
    }

    @Override
    public void close() {
      fast.close();
    }
  }

  private static RangeRequest range(String key) {
    return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
  }

  private static void put(MvccStore store, String key) {
    var bytes = Bytes.wrap(key.getBytes(StandardCharsets.UTF_8));
    var txn = store.begin();
    txn.put(bytes, bytes, 0);
    txn.commit();
    store.commitBatch(new LogPosition(1, store.applied().index() + 1));
  }
}
