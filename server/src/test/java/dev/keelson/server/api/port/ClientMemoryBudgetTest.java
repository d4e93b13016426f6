package dev.keelson.server.api.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.Compare;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.server.api.call.CallBudget;
import dev.keelson.server.api.call.ClientAccount.Use;
import dev.keelson.server.api.call.MemoryBudget;
import dev.keelson.server.api.call.MemoryReservation;
import dev.keelson.server.api.call.MethodMeasures;
import dev.keelson.server.api.http.JsonStream;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients see of the client memory budget. */
@Timeout(180)
@Tag("MEM-bound")
class ClientMemoryBudgetTest {
  private static final String EXHAUSTED =
      "etcdserver: client memory budget exhausted (limit 16 MiB)";

  private final TestPort port =
      TestPort.start(new CallBudget(16 << 20, 1_000, 4 << 20, 4 << 20, 100, 120_000));
  private final MemoryBudget budget = port.measures.budget().orElseThrow();

  @AfterEach
  void close() {
    port.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"identity", "gzip"})
  void connectionThatNeverEndsItsPutsIsClosedWithAnError(String compression) {
    var other = KVGrpc.newBlockingStub(port.channel());
    other.put(put(10));
    var channel = port.channel();
    Queue<Status> ends = new ConcurrentLinkedQueue<>();

    for (int i = 0; i < 20; i++) {
      var call =
          channel.newCall(KVGrpc.getPutMethod(), CallOptions.DEFAULT.withCompression(compression));
      call.start(
          new ClientCall.Listener<PutResponse>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
              ends.add(status);
            }
          },
          new Metadata());
      call.sendMessage(put(1_000_000));
    }

    patiently().until(() -> budget.evictions() > 0);

    patiently()
        .until(() -> ends.stream().anyMatch(end -> end.getCode() == Status.Code.UNAVAILABLE));
    channel.shutdownNow();
    patiently().until(() -> budget.usedBytes() < 100_000);
    assertThat(other.put(put(1_000_000)).getHeader().getRevision()).isEqualTo(3);
  }

  @Test
  void evictedClientsAreToldWhy() throws IOException {
    try (var grpc = new RawHttp2(port.address());
        var json = JsonStream.open(port.address().getPort(), "/v3/kv/put")) {
      grpc.beginPut(1_000_000, 0);
      patiently().until(() -> putMeasures().started() == 2);

      // Connections that hold less each exhaust the budget, so that the two real ones rank first.
      var others = new ArrayList<MemoryReservation>();
      while (budget.evictions() == 0) {
        others.add(budget.open("other", () -> {}).reservation(Use.STATE));
        others.getLast().set(1_000);
      }
      others.forEach(MemoryReservation::close);

      assertThat(grpc.awaitTrailers()).contains(EXHAUSTED);
      assertThat(json.status()).isEqualTo(503);
      assertThat(json.next().get("message").getAsString()).isEqualTo(EXHAUSTED);
    }
    patiently().until(() -> budget.usedBytes() == 0);
  }

  @Test
  void clientThatReadsNothingIsClosedSoThatOthersCanList() {
    var kv = KVGrpc.newBlockingStub(port.channel());
    kv.put(put(1_000_000));
    var get = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a"));
    new IdleReader(port.channel(), 10).send(get.build());
    patiently().until(() -> budget.usedBytes() > 4_500_000);

    assertThat(kv.range(get.setRangeEnd(ByteString.copyFromUtf8("b")).build()).getCount()).isOne();
    assertThat(budget.evictions()).isOne();
  }

  @Test
  void cancelledWatchStaysChargedUntilTheHubHasDroppedItsKey() {
    var hub = port.dependencies().watch();
    var channel = port.channel();
    var call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
    call.start(new ClientCall.Listener<>() {}, new Metadata());
    var create = WatchCreateRequest.newBuilder().setKey(put(1_000_000).getValue());
    call.sendMessage(WatchRequest.newBuilder().setCreateRequest(create).build());
    var watches = port.measures.method("etcdserverpb.Watch/Watch", "bidi_stream");
    patiently().until(() -> watches.received() == 1);

    channel.shutdownNow();
    patiently().until(() -> watches.handled(Status.Code.CANCELLED.value()) == 1);
    patiently().until(() -> hub.stats().streams() == 0);
    assertThat(budget.usedBytes()).isGreaterThan(1_000_000);

    patiently().until(() -> !hub.turn() && budget.usedBytes() == 0);
  }

  @Test
  void cancelledPutStaysChargedWhileItIsQueued() {
    port.replica.hold();
    var channel = port.channel();
    var _ = KVGrpc.newFutureStub(channel).put(put(1_000_000));
    patiently().until(() -> port.replica.held() == 1);

    channel.shutdownNow();
    patiently().until(() -> putMeasures().handled(Status.Code.CANCELLED.value()) == 1);
    assertThat(budget.usedBytes()).isGreaterThan(1_000_000);

    port.replica.release();
    patiently().until(() -> budget.usedBytes() == 0);
  }

  @Test
  void requestOfTooManyObjectsIsRefusedBeforeItIsParsed() throws IOException {
    var compares = Collections.nCopies(100_000, Compare.getDefaultInstance());
    var txn = TxnRequest.newBuilder().addAllCompare(compares).build();
    var tooLarge = EtcdError.REQUEST_TOO_LARGE.message();

    assertThatThrownBy(() -> KVGrpc.newBlockingStub(port.channel()).txn(txn))
        .hasMessageContaining(tooLarge);
    try (var json = JsonStream.open(port.address().getPort(), "/v3/kv/txn")) {
      json.send("{\"compare\":[" + "{},".repeat(100_000) + "{}]}").end();
      assertThat(json.status()).isEqualTo(400);
      assertThat(json.next().get("message").getAsString()).isEqualTo(tooLarge);
    }
    try (var json = JsonStream.open(port.address().getPort(), "/v3/kv/put")) {
      json.send("{\"key\":\"YQ==\"" + " ".repeat(3_200_000) + "}").end();
      assertThat(json.status()).isEqualTo(429);
      assertThat(json.next().get("message").getAsString()).contains("this member's heap");
    }
  }

  private MethodMeasures putMeasures() {
    return port.measures.method("etcdserverpb.KV/Put", "unary");
  }

  private static ConditionFactory patiently() {
    return await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(10));
  }

  private static PutRequest put(int bytes) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8("a"))
        .setValue(ByteString.copyFrom(new byte[bytes]))
        .build();
  }
}
