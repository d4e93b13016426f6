package dev.keelson.server.api.service;

import static dev.keelson.server.api.service.KvServiceTest.assertError;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.HashKVRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.server.api.call.CallBudget;
import dev.keelson.server.api.port.IdleReader;
import dev.keelson.server.api.port.RawHttp2;
import dev.keelson.server.api.port.TestPort;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
class OverloadTest {
  private static final ByteString EVERYTHING = ByteString.copyFrom(new byte[1]);

  @Test
  @Tag("OV-shed")
  void callsPastTheBudgetAreRefusedUntilOthersEnd() {
    try (var port = TestPort.start(new CallBudget(2, 1 << 20, 1 << 20, 10))) {
      port.replica.hold();
      var kv = KVGrpc.newBlockingStub(port.channel());
      var async = KVGrpc.newFutureStub(port.channel());
      var first = async.put(put(10));
      var second = async.range(get("a"));
      await().until(() -> port.replica.held() == 2);

      assertError(EtcdError.REQUEST_TOO_MANY_REQUESTS, () -> kv.put(put(10)));
      assertThat(port.replica.proposals()).isEqualTo(1);
      port.replica.release();

      await().until(() -> first.isDone() && second.isDone());
      // What they held is given back when their answers are written, perhaps after they are read.
      await()
          .ignoreExceptions()
          .untilAsserted(() -> assertThat(kv.put(put(10)).getHeader().getRevision()).isEqualTo(3));
    }
  }

  @Test
  @Tag("MEM-bound")
  void bytesPastTheBudgetAreRefusedUntilOthersEnd() {
    try (var port = TestPort.start(new CallBudget(100, 100_000, 1 << 20, 10))) {
      port.replica.hold();
      var kv = KVGrpc.newBlockingStub(port.channel());
      var large = KVGrpc.newFutureStub(port.channel()).put(put(80_000));
      await().until(() -> port.replica.held() == 1);

      assertError(EtcdError.REQUEST_TOO_MANY_REQUESTS, () -> kv.put(put(80_000)));
      port.replica.release();
      await().until(large::isDone);

      await().ignoreExceptions().untilAsserted(() -> kv.put(put(80_000)));
    }
  }

  @Test
  @Tag("MEM-bound")
  void cancelledCallsGiveTheirShareBack() {
    try (var port = TestPort.start(new CallBudget(1, 1 << 20, 1 << 20, 10))) {
      port.replica.hold();
      var abandoned = KVGrpc.newFutureStub(port.channel()).put(put(10));
      await().until(() -> port.replica.held() == 1);
      abandoned.cancel(true);
      port.replica.release();

      var kv = KVGrpc.newBlockingStub(port.channel());
      await().ignoreExceptions().untilAsserted(() -> kv.put(put(10)));
    }
  }

  /** Each reads all that is stored. */
  @Test
  @Tag("OV-shed")
  void hashesDelayNoRangesAndEndWithTheirCalls() {
    try (var port = TestPort.start()) {
      port.insight.hashing = true;
      var hashes =
          IntStream.range(0, 20)
              .mapToObj(
                  _ ->
                      MaintenanceGrpc.newFutureStub(port.channel())
                          .hashKV(HashKVRequest.getDefaultInstance()))
              .toList();
      await().until(() -> hashes.stream().filter(Future::isDone).count() == 15); // refused

      var range = RangeRequest.newBuilder().setKey(EVERYTHING).setRangeEnd(EVERYTHING).build();
      assertThat(KVGrpc.newBlockingStub(port.channel()).range(range).getCount()).isZero();

      assertThat(port.insight.hashes).hasValue(1);
      hashes.forEach(hash -> hash.cancel(true));
      await().until(() -> port.insight.hashes.get() == 0);
    }
  }

  @Test
  @Tag("MEM-bound")
  void answersThatNobodyTakesAreBounded() {
    try (var port = TestPort.start(new CallBudget(1_000, 64 << 20, 900_000, 10))) {
      var kv = KVGrpc.newBlockingStub(port.channel());
      kv.put(put(1_000_000));
      var wide =
          RangeRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("a"))
              .setRangeEnd(ByteString.copyFrom(new byte[1]))
              .build();
      var idle = new IdleReader(port.channel(), 40);
      idle.send(wide);
      await()
          .untilAsserted(
              () -> {
                assertError(EtcdError.REQUEST_TOO_MANY_REQUESTS, () -> kv.range(wide));
              });
      idle.cancel();
      await()
          .ignoreExceptions()
          .untilAsserted(() -> assertThat(kv.range(wide).getCount()).isEqualTo(1));
    }
  }

  /** As those of API servers that start together do. */
  @Test
  @Tag("OV-shed")
  void rangesWaitWhileTheAnswersOfOthersTakeAllRoom() throws Exception {
    try (var port = TestPort.start(new CallBudget(1_000, 64 << 20, 1 << 20, 10, 60_000))) {
      var kv = KVGrpc.newBlockingStub(port.channel());
      kv.put(put(1_000_000));
      var replacing = put(1_000_000).toBuilder().setPrevKv(true).build();
      var wide = get("a").toBuilder().setRangeEnd(EVERYTHING).build();
      var idle = new IdleReader(port.channel(), 40);
      idle.send(get("a"));
      await()
          .untilAsserted(
              () -> {
                assertError(EtcdError.REQUEST_TOO_MANY_REQUESTS, () -> kv.put(replacing));
              });
      var range = KVGrpc.newFutureStub(port.channel()).range(wide);
      var stream = kv.rangeStream(wide);
      idle.cancel();

      assertThat(range.get().getCount()).isEqualTo(1);
      assertThat(stream.next().getRangeResponse().getCount()).isEqualTo(1);
    }
  }

  /** They are read at once, and small ones must not suffer from large ones. */
  @Test
  @Tag("MEM-bound")
  void largeValuesThatNobodyTakesAreBoundedKeyByKeyToo() {
    try (var port = TestPort.start(new CallBudget(1_000, 64 << 20, 1 << 20, 10))) {
      var kv = KVGrpc.newBlockingStub(port.channel());
      kv.put(put(1_000_000));
      var small = ByteString.copyFromUtf8("small");
      kv.put(PutRequest.newBuilder().setKey(small).build());
      var replacing = put(1_000_000).toBuilder().setPrevKv(true).build();
      var idle = new IdleReader(port.channel(), 40);
      idle.send(get("a"));
      await()
          .untilAsserted(
              () -> {
                assertError(EtcdError.REQUEST_TOO_MANY_REQUESTS, () -> kv.range(get("a")));
                assertError(EtcdError.REQUEST_TOO_MANY_REQUESTS, () -> kv.put(replacing));
              });

      assertThat(kv.range(get("small")).getCount()).isEqualTo(1);
      idle.cancel();
      await()
          .ignoreExceptions()
          .untilAsserted(() -> assertThat(kv.put(replacing).hasPrevKv()).isTrue());
    }
  }

  @Test
  @Tag("P1")
  void oversizedMessageIsRefusedByWhatItAnnounces() throws Exception {
    try (var port = TestPort.start();
        var raw = new RawHttp2(port.address())) {
      int stream = raw.beginPut(2_000_000_000, 0);

      assertThat(raw.awaitTrailers())
          .contains("grpc: received message larger than max (2000000000 vs. 2097152)");
      raw.send(stream, new byte[16_000]); // on its way already when the refusal was written
      raw.endStream(stream);

      raw.beginPut(2_000_000_001, 0);
      assertThat(raw.awaitTrailers()).contains("2000000001");
    }
  }

  private static PutRequest put(int bytes) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8("a"))
        .setValue(ByteString.copyFrom(new byte[bytes]))
        .build();
  }

  private static RangeRequest get(String key) {
    return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
  }
}
