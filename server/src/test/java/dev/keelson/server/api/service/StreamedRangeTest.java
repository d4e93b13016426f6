package dev.keelson.server.api.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.keelson.api.etcdserverpb.Compare;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.api.call.CallBudget;
import dev.keelson.server.api.call.StreamingLimits;
import dev.keelson.server.api.port.IdleReader;
import dev.keelson.server.api.port.TestPort;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.state.apply.LiveStore;
import dev.keelson.server.state.apply.MemberRegister;
import dev.keelson.server.support.LargeValueTurn;
import dev.keelson.storage.mvcc.ForwardingView;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.RangeQuery;
import dev.keelson.storage.mvcc.RangeScan;
import dev.keelson.storage.mvcc.ReadView;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import dev.keelson.testing.Seeds;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Ranges that are streamed from a real store, over gRPC and the JSON gateway. */
@Tag("MEM-stream")
@Tag("full")
@Tag("safety")
class StreamedRangeTest {
  private static final int KEYS = 80;
  private static final int REQUESTS = 150;
  private static final long NEVER = 3_600_000;
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
  private static final RangeRequest EVERYTHING =
      RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).build();

  private final LiveStore live = open(store());
  private final List<TestPort> ports = new ArrayList<>();
  private final List<HttpClient> clients = new ArrayList<>();
  private final AtomicInteger openViews = new AtomicInteger();
  private final AtomicInteger reads = new AtomicInteger();
  private final AtomicInteger scans = new AtomicInteger();

  /** Runs on the read thread after a streamed read has opened its view. */
  private volatile Runnable duringScan = () -> {};

  private long index = 1;

  @AfterEach
  void close() {
    clients.forEach(HttpClient::shutdownNow);
    ports.forEach(TestPort::close);
    ports.forEach(port -> assertThat(port.failures).isEmpty());
    assertThat(openViews).hasValue(0);
    live.close();
  }

  static LongStream seeds() {
    return Seeds.of(StreamedRangeTest.class, 2);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void streamedResponsesEqualAssembledOnes(long seed) throws Exception {
    var random = new Random(seed);
    var assembling = port(CallBudget.DEFAULT);
    assembling.views = live::openView;
    // A share of 24 KiB leaves a sort the memory for about 20 keys.
    var streaming =
        port(budget(24 << 10, new StreamingLimits(0, 1 + random.nextInt(1_500), 1 << 20, NEVER)));
    var expected = assembling.channel();
    var actual = streaming.channel();
    var http = http(seed % 2 == 0 ? HttpClient.Version.HTTP_1_1 : HttpClient.Version.HTTP_2);
    var writes = new Random(~seed);
    for (int i = 0; i < 3 * KEYS; i++) {
      change(writes);
    }
    duringScan = () -> change(writes);

    for (int i = 0; i < REQUESTS; i++) {
      Message request = random.nextInt(4) == 0 ? txn(random) : range(random);
      if (random.nextBoolean()) {
        String whole = grpc(expected, request, CallOptions.DEFAULT);
        var options = CallOptions.DEFAULT.withCompression(random.nextBoolean() ? "gzip" : null);
        assertThat(grpc(actual, request, options))
            .as("seed %d: %s", seed, request)
            .isEqualTo(whole);
      } else {
        String whole = json(http, assembling, request);
        assertThat(json(http, streaming, request))
            .as("seed %d: %s", seed, request)
            .isEqualTo(whole);
      }
      if (random.nextInt(10) == 0) {
        var abandoned = new IdleReader(actual, 1);
        abandoned.send(range(random));
        abandoned.cancel();
        grpc(actual, EVERYTHING, CallOptions.DEFAULT); // the cancellation has arrived
        until(() -> openViews.get() == 0);
      }
    }
    assertThat(scans).hasValueGreaterThan(REQUESTS / 4);
  }

  @Test
  void stalledReadersHoldLittleMemoryAndNoThread() throws Exception {
    fill(200, 50_000);
    var port = port(budget(64 << 20, limits(Integer.MAX_VALUE, NEVER)));
    var stalled = new IdleReader(port.channel(), 10); // the port has two read threads
    stalled.send(EVERYTHING);
    until(() -> scans.get() == 10);

    assertThat(KVGrpc.newBlockingStub(port.channel()).range(EVERYTHING).getKvsCount())
        .isEqualTo(200);
    assertThat(usedBytes(port)).isBetween(10L << 16, 5L << 20);

    stalled.cancel();
    until(() -> openViews.get() == 0 && usedBytes(port) < 256 << 10);
  }

  @Test
  void rangeIsMeasuredOnceWhateverItsSizeAndTheMemory() {
    fill(6, 50_000);
    var limits = limits(Integer.MAX_VALUE, NEVER);
    var large = KVGrpc.newBlockingStub(port(budget(64 << 20, limits)).channel());
    var small = KVGrpc.newBlockingStub(port(budget(1 << 20, limits)).channel());

    assertThat(small.range(EVERYTHING)).isEqualTo(large.range(EVERYTHING));
    assertThat(small.range(EVERYTHING.toBuilder().setLimit(1).build()).getCount()).isEqualTo(6);
    assertThat(scans).hasValue(3);
  }

  @Test
  void rangesThatWaitForAVeryLargeValueLeaveAThreadForOthers() throws Exception {
    fill(1, LargeValueTurn.VERY_LARGE_BYTES + 1);
    var channel = port(budget(1 << 30, limits(Integer.MAX_VALUE, NEVER))).channel();
    var kv = KVGrpc.newFutureStub(channel).withMaxInboundMessageSize(Integer.MAX_VALUE);
    var lists = new ArrayList<Future<RangeResponse>>();
    try (var turn = new LargeValueTurn()) {
      turn.take(Long.MAX_VALUE);
      for (int i = 1; i <= 6; i++) {
        lists.add(kv.range(EVERYTHING));
        int started = i;
        until(() -> reads.get() >= started);
      }

      var count = kv.range(EVERYTHING.toBuilder().setCountOnly(true).build());
      assertThat(count.get(1, TimeUnit.MINUTES).getCount()).isOne();
    }
    for (var list : lists) {
      assertThat(list.get().getKvsCount()).isOne();
    }
  }

  @Test
  void pausedReaderGetsItsRevisionAfterACompaction() throws Exception {
    fill(100, 50_000);
    var port = port(budget(64 << 20, limits(Integer.MAX_VALUE, NEVER)));
    var before = KVGrpc.newBlockingStub(port.channel()).range(EVERYTHING);
    var paused = new PausedCall(port.channel());
    until(() -> scans.get() == 2);

    var txn = live.current().begin();
    txn.deleteRange(new KeyRange.From(key(0)));
    txn.commit();
    commit();
    compact(live.current().revision());

    assertThat(paused.resume().getCode()).isEqualTo(Status.Code.OK);
    assertThat(paused.response).isCompletedWithValue(before);
  }

  @Test
  void stalledReaderLosesItsViewAndGetsAnError() throws Exception {
    fill(100, 50_000);
    var port = port(budget(64 << 20, limits(Integer.MAX_VALUE, 1)));
    var paused = new PausedCall(port.channel());
    until(() -> scans.get() == 1 && openViews.get() == 0);

    var status = paused.resume();

    assertThat(status.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(status.getDescription()).contains("read too slowly");
    assertThat(paused.response).isNotDone();
  }

  @ParameterizedTest
  @EnumSource
  void snapshotEndsAnHttpResponseVisibly(HttpClient.Version version) throws Exception {
    fill(1_000, 50_000); // more than the sockets and the client buffer
    var port = port(budget(64 << 20, limits(Integer.MAX_VALUE, 100)));
    HttpResponse<InputStream> response =
        http(version).send(post(port, EVERYTHING), BodyHandlers.ofInputStream());
    var oldClosed = new CompletableFuture<Boolean>();

    live.replace(store(), () -> oldClosed.complete(true));

    assertThat(oldClosed.get(30, TimeUnit.SECONDS)).isTrue();
    try (var body = response.body()) {
      assertThatThrownBy(() -> body.transferTo(OutputStream.nullOutputStream()))
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void shutdownReleasesTheViewsOfStalledReaders() {
    fill(100, 50_000);
    var port = port(budget(64 << 20, limits(Integer.MAX_VALUE, NEVER)));
    var _ =
        http(HttpClient.Version.HTTP_1_1)
            .sendAsync(post(port, EVERYTHING), BodyHandlers.ofInputStream());
    new IdleReader(port.channel(), 3).send(EVERYTHING);
    until(() -> scans.get() == 4);

    ports.remove(port);
    port.close();

    assertThat(openViews).hasValue(0);
  }

  @Test
  void responseAboveTheLimitFailsButAPageIsShortened() throws Exception {
    fill(100, 50_000);
    var port = port(budget(64 << 20, limits(1 << 20, NEVER)));
    var channel = port.channel();
    var read = RequestOp.newBuilder().setRequestRange(EVERYTHING.toBuilder().setRangeEnd(wire(15)));
    var twice = TxnRequest.newBuilder().addSuccess(read).addSuccess(read).build();
    String error = EtcdError.ANSWER_TOO_LARGE.message();

    assertThat(grpc(channel, EVERYTHING, CallOptions.DEFAULT)).contains(error);
    assertThat(grpc(channel, twice, CallOptions.DEFAULT)).contains(error);
    assertThat(json(http(HttpClient.Version.HTTP_1_1), port, EVERYTHING))
        .startsWith("429")
        .contains(error);
    var page = KVGrpc.newBlockingStub(channel).range(EVERYTHING.toBuilder().setLimit(90).build());
    assertThat(page.getKvsCount()).isEqualTo(20);
    assertThat(page.getMore()).isTrue();
    assertThat(page.getCount()).isEqualTo(100);
  }

  @Test
  void transactionOfSingleKeysIsStreamedOnlyIfItsValuesAreLarge() {
    fill(1, 50_000);
    var kv = KVGrpc.newBlockingStub(port(budget(64 << 20, limits(1 << 20, NEVER))).channel());
    var read = RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(wire(0)));
    var txn = TxnRequest.newBuilder().addSuccess(read);
    var one = kv.txn(txn.build()).getResponses(0);
    assertThat(scans).hasValue(0);

    while (txn.getSuccessCount() < 16) {
      txn.addSuccess(read);
    }

    assertThat(kv.txn(txn.build()).getResponsesList()).hasSize(16).containsOnly(one);
    assertThat(scans).hasValue(16);
    until(() -> openViews.get() == 0);
  }

  @Test
  void sortThatNeedsTooManyPassesFails() {
    fill(100, 50_000);
    var channel = port(budget(512 << 10, limits(Integer.MAX_VALUE, NEVER))).channel();
    var byValue = EVERYTHING.toBuilder().setSortTarget(RangeRequest.SortTarget.VALUE).build();

    assertThat(grpc(channel, byValue, CallOptions.DEFAULT))
        .contains(EtcdError.ANSWER_TOO_LARGE.message());
  }

  // Requests

  private RangeRequest range(Random random) {
    var request = EVERYTHING.toBuilder().setSerializable(random.nextBoolean());
    switch (random.nextInt(6)) {
      case 0 -> request.setKey(wire(random.nextInt(KEYS))).setRangeEnd(wire(random.nextInt(KEYS)));
      case 1 -> request.setKey(wire(random.nextInt(KEYS))).clearRangeEnd();
      case 2 -> request.setKey(wire(random.nextInt(KEYS)));
      default -> {}
    }
    request
        .setSortOrderValue(random.nextInt(3))
        .setSortTargetValue(random.nextBoolean() ? 0 : random.nextInt(5))
        .setLimit(random.nextBoolean() ? 0 : random.nextInt(KEYS) - 1)
        .setRevision(random.nextInt(3) == 0 ? revision(random) : 0)
        .setKeysOnly(random.nextInt(4) == 0)
        .setCountOnly(random.nextInt(12) == 0);
    switch (random.nextInt(12)) {
      case 0 -> request.setMinModRevision(revision(random));
      case 1 -> request.setMaxModRevision(revision(random));
      case 2 -> request.setMinCreateRevision(revision(random));
      case 3 -> request.setMaxCreateRevision(revision(random));
      default -> {}
    }
    return request.build();
  }

  private long revision(Random random) {
    return live.current().revision() + 2 - random.nextInt(KEYS / 2);
  }

  private TxnRequest txn(Random random) {
    var txn =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(wire(random.nextInt(KEYS)))
                    .setResult(Compare.CompareResult.GREATER)
                    .setVersion(1));
    for (int i = random.nextInt(4); i >= 0; i--) {
      txn.addSuccess(RequestOp.newBuilder().setRequestRange(range(random)));
      txn.addFailure(RequestOp.newBuilder().setRequestRange(range(random)));
    }
    return txn.build();
  }

  /** The bytes of the response, or its status. */
  private static String grpc(Channel channel, Message request, CallOptions options) {
    var bytes = new RawMessage();
    var method = request instanceof TxnRequest ? KVGrpc.getTxnMethod() : KVGrpc.getRangeMethod();
    try {
      return HexFormat.of()
          .formatHex(
              ClientCalls.blockingUnaryCall(
                  channel, method.toBuilder(bytes, bytes).build(), options, request.toByteArray()));
    } catch (StatusRuntimeException e) {
      return e.toString();
    }
  }

  private static final class RawMessage implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] value) {
      return new ByteArrayInputStream(value);
    }

    @Override
    public byte[] parse(InputStream stream) {
      try {
        return stream.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private static String json(HttpClient http, TestPort port, Message request) throws Exception {
    var response = http.send(post(port, request), BodyHandlers.ofString());
    return response.statusCode() + " " + response.body();
  }

  private static HttpRequest post(TestPort port, Message request) {
    String path = request instanceof TxnRequest ? "txn" : "range";
    var url = URI.create("http://127.0.0.1:" + port.address().getPort() + "/v3/kv/" + path);
    try {
      var body = HttpRequest.BodyPublishers.ofString(JsonFormat.printer().print(request));
      return HttpRequest.newBuilder(url).POST(body).build();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private HttpClient http(HttpClient.Version version) {
    clients.add(HttpClient.newBuilder().version(version).build());
    return clients.getLast();
  }

  /** A range of everything whose response is not read until {@link #resume}. */
  private static final class PausedCall extends ClientCall.Listener<RangeResponse> {
    final CompletableFuture<RangeResponse> response = new CompletableFuture<>();
    private final CompletableFuture<Status> status = new CompletableFuture<>();
    private final ClientCall<RangeRequest, RangeResponse> call;

    PausedCall(Channel channel) {
      call = channel.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
      call.start(this, new Metadata());
      call.sendMessage(EVERYTHING);
      call.halfClose();
    }

    Status resume() throws Exception {
      call.request(1);
      return status.get(60, TimeUnit.SECONDS);
    }

    @Override
    public void onMessage(RangeResponse message) {
      response.complete(message);
    }

    @Override
    public void onClose(Status end, Metadata trailers) {
      status.complete(end);
    }
  }

  // The member

  private static StreamingLimits limits(int maxBytes, long checkMillis) {
    return new StreamingLimits(100_000, 64 << 10, maxBytes, checkMillis);
  }

  private static CallBudget budget(long responseBytes, StreamingLimits limits) {
    return new CallBudget(512 << 20, 1_000, 1 << 20, responseBytes, 100, 60_000, limits);
  }

  private static long usedBytes(TestPort port) {
    return port.measures.budget().orElseThrow().usedBytes();
  }

  private static void until(Callable<Boolean> condition) {
    await()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(2))
        .atMost(Duration.ofMinutes(1))
        .until(condition);
  }

  private TestPort port(CallBudget budget) {
    var port = TestPort.start(budget);
    port.views = this::openView;
    ports.add(port);
    return port;
  }

  private ReadView openView() {
    openViews.incrementAndGet();
    reads.incrementAndGet();
    return new ForwardingView(live.openView()) {
      @Override
      public RangeScan scan(RangeQuery query, RangeScan.Limits limits) {
        var scan = super.scan(query, limits);
        duringScan.run();
        scans.incrementAndGet();
        return scan;
      }

      @Override
      public void close() {
        super.close();
        openViews.decrementAndGet();
      }
    };
  }

  /** Writes, deletes or compacts. */
  private synchronized void change(Random random) {
    var txn = live.current().begin();
    int first = random.nextInt(KEYS);
    if (random.nextInt(8) == 0) {
      txn.deleteRange(new KeyRange.HalfOpen(key(first), key(first + random.nextInt(4))));
    } else {
      for (int i = random.nextInt(3); i >= 0; i--) {
        byte[] value = new byte[random.nextInt(4) == 0 ? random.nextInt(300) : random.nextInt(3)];
        Arrays.fill(value, (byte) (100 * random.nextInt(3)));
        txn.put(key((first + 7 * i) % KEYS), Bytes.wrap(value), 0);
      }
    }
    txn.commit();
    commit();
    if (random.nextInt(20) == 0) {
      compact(live.current().revision() - random.nextInt(KEYS / 2));
    }
  }

  private void compact(long revision) {
    if (revision > 0) {
      live.current().scheduleCompaction(revision);
      commit();
      for (int step = 0; step < 1_000 && live.current().compactor().step(); step++) {
        live.current().flush();
      }
    }
  }

  private void fill(int keys, int valueBytes) {
    var txn = live.current().begin();
    for (int i = 0; i < keys; i++) {
      txn.put(key(i), Bytes.wrap(new byte[valueBytes]), 0);
    }
    txn.commit();
    commit();
  }

  private void commit() {
    live.current().commitBatch(new LogPosition(1, ++index));
  }

  private static Bytes key(int number) {
    return Bytes.wrap(wire(number).toByteArray());
  }

  private static ByteString wire(int number) {
    return ByteString.copyFromUtf8("key/%04d".formatted(number));
  }

  private static LiveStore open(MvccStore store) {
    return new LiveStore(
        store,
        MemberRegister.load(store).orElseThrow(),
        _ -> new ManualWorker(),
        cause -> {
          throw new AssertionError(cause);
        });
  }

  private static MvccStore store() {
    try {
      var disk = new SimulatedDisk(1);
      var path = Path.of("/state");
      disk.createDirectories(path);
      var store = MvccStore.open(MemoryEngine.open(disk, path), MvccConfig.defaults());
      var member = new Member(1, "m1", List.of("http://m1"), List.of(), false);
      MemberRegister.create(store, new MemberTable(7, List.of(member)));
      store.commitBatch(new LogPosition(1, 1));
      return store;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
