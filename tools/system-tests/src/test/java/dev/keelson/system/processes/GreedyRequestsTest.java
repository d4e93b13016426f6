package dev.keelson.system.processes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.keelson.api.etcdserverpb.Compare;
import dev.keelson.api.etcdserverpb.Compare.CompareResult;
import dev.keelson.api.etcdserverpb.Compare.CompareTarget;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.mvccpb.Event;
import dev.keelson.api.status.EtcdError;
import dev.keelson.conformance.store.Store;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.Members;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import dev.keelson.testing.Tier;
import io.grpc.StatusRuntimeException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Small requests with large effects, on a store that is larger than the member's heap. Every member
 * applies what is committed, and again after a restart: a request that takes too much memory would
 * end the cluster for good.
 */
@Tag("JV-depth")
@Tag("safety")
@Tag("full")
class GreedyRequestsTest {
  private static final int VALUES = Tier.choose(150, 250);

  private static final ByteString VALUE = ByteString.copyFrom(new byte[1 << 20]);
  private static final ByteString EVERYTHING = ByteString.copyFrom(new byte[1]);

  /** A copy of the values that the test stores would not fit next to the rest of the member. */
  private static final Program SMALL = with("-Xmx160m");

  private static Program with(String... heap) {
    // With all compilers: these members have much to do.
    return Members.ofThisBuild(
        Stream.concat(Stream.of(heap), Stream.of("-XX:TieredStopAtLevel=4"))
            .toArray(String[]::new));
  }

  @Test
  @Tag("MEM-bound")
  @Tag("MEM-stream")
  void noRequestTakesAMemberMoreMemoryThanItHas() throws Exception {
    try (var cluster = ProcessCluster.start(SMALL, 1, List.of(Clusters.PATIENT))) {
      MemberProcess member = cluster.member(0);
      try (var store = Store.connect(member.endpoint())) {
        IntStream.range(0, VALUES).forEach(i -> store.put(put(i).setValue(VALUE)));

        readsMoreThanFits(store);
        comparesEverything(store);
        keepsValuesWithoutSendingThem(store);
        answersNobodyCouldHold(store);
        nestsAsDeepAsTheDoorAllows(store);
      }
      member.kill();
      member.start();
      member.awaitServing();
      try (var store = Store.connect(member.endpoint())) {
        deletesEverythingBeforeAWatcher(store);
        assertThat(store.range(everything()).getCount()).isZero();
      }
    }
  }

  private static void readsMoreThanFits(Store store) throws Exception {
    var all = KVGrpc.newBlockingStub(store.channel()).range(everything().build()).getKvsList();
    assertThat(all.stream().filter(kv -> kv.getValue().equals(VALUE)).count()).isEqualTo(VALUES);
    try (var client = HttpClient.newHttpClient()) {
      var url = URI.create("http://" + store.endpoint() + "/v3/kv/range");
      var get = HttpRequest.BodyPublishers.ofString("{\"key\":\"AA==\",\"range_end\":\"AA==\"}");
      var answer =
          client.send(HttpRequest.newBuilder(url).POST(get).build(), BodyHandlers.ofInputStream());
      try (var json = answer.body()) {
        json.skipNBytes((long) VALUES * VALUE.size() / 3 * 4);
        assertThat(new String(json.readAllBytes(), UTF_8))
            .endsWith("\"}],\"count\":\"" + VALUES + "\"}");
      }
    }
    // The writes of a transaction take effect even if its answer is too large to send.
    var txn =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestPut(put(VALUES)))
            .addSuccess(RequestOp.newBuilder().setRequestRange(everything()));
    assertRefused(EtcdError.APPLIED_ANSWER_TOO_LARGE, () -> txn(store, txn));
    assertThat(store.range(everything().setCountOnly(true)).getCount()).isEqualTo(VALUES + 1);
  }

  private static void comparesEverything(Store store) {
    var compare =
        Compare.newBuilder()
            .setKey(EVERYTHING)
            .setRangeEnd(EVERYTHING)
            .setTarget(CompareTarget.VALUE)
            .setResult(CompareResult.NOT_EQUAL)
            .setValue(ByteString.copyFromUtf8("x"));
    var txn =
        TxnRequest.newBuilder()
            .addCompare(compare)
            .addSuccess(RequestOp.newBuilder().setRequestPut(put(VALUES)));
    TxnResponse response = txn(store, txn);
    assertThat(response.getSucceeded()).isTrue();
  }

  /**
   * Fifty bytes in the log, and a megabyte in the store: in one transaction, and one after the
   * other.
   */
  private static void keepsValuesWithoutSendingThem(Store store) {
    var txn = TxnRequest.newBuilder();
    IntStream.range(0, 100)
        .forEach(
            i -> txn.addSuccess(RequestOp.newBuilder().setRequestPut(put(i).setIgnoreValue(true))));
    assertThat(txn(store, txn).getSucceeded()).isTrue();
    IntStream.range(0, VALUES).forEach(_ -> store.put(put(1).setIgnoreValue(true)));
  }

  /** Answers with the same keys many times: from reads, and as previous values of puts. */
  private static void answersNobodyCouldHold(Store store) {
    var read = RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key(1)));
    assertRefused(EtcdError.ANSWER_TOO_LARGE, () -> txn(store, nested(_ -> read)));
    assertRefused(
        EtcdError.APPLIED_ANSWER_TOO_LARGE,
        () ->
            txn(store, nested(_ -> read).addSuccess(RequestOp.newBuilder().setRequestPut(put(0)))));
    assertRefused(
        EtcdError.APPLIED_ANSWER_TOO_LARGE,
        () ->
            txn(
                store,
                nested(
                    i ->
                        RequestOp.newBuilder()
                            .setRequestPut(put(i).setIgnoreLease(true).setPrevKv(true)))));
    assertThat(store.range(RangeRequest.newBuilder().setKey(key(1))).getKvs(0).getValue())
        .as("what was written all the same")
        .isEmpty();
    IntStream.range(0, VALUES).forEach(i -> store.put(put(i).setValue(VALUE)));
  }

  /** As many operations as there are keys, in nested transactions. */
  private static TxnRequest.Builder nested(IntFunction<RequestOp.Builder> operation) {
    int inEach = 50;
    var txn = TxnRequest.newBuilder();
    for (int from = 0; from < VALUES; from += inEach) {
      var inner = TxnRequest.newBuilder();
      IntStream.range(from, from + inEach).forEach(i -> inner.addSuccess(operation.apply(i)));
      txn.addSuccess(RequestOp.newBuilder().setRequestTxn(inner));
    }
    return txn;
  }

  /**
   * All events belong to one revision, and their previous values do not fit into the member's heap.
   */
  private static void deletesEverythingBeforeAWatcher(Store store) {
    var watch =
        WatchCreateRequest.newBuilder().setKey(EVERYTHING).setRangeEnd(EVERYTHING).setPrevKv(true);
    try (var watcher = store.watch()) {
      long id = watcher.create(watch).getWatchId();
      var all = DeleteRangeRequest.newBuilder().setKey(EVERYTHING).setRangeEnd(EVERYTHING);
      assertThat(store.delete(all).getDeleted()).isEqualTo(VALUES + 1);
      assertThat(watcher.events(id, VALUES + 1)).allMatch(Event::hasPrevKv);
    }
  }

  /** The log nests the request one level deeper than the client did. */
  private static void nestsAsDeepAsTheDoorAllows(Store store) {
    var fields = UnknownFieldSet.getDefaultInstance();
    for (int depth = 0; depth < 1_000; depth++) {
      var group = UnknownFieldSet.Field.newBuilder().addGroup(fields).build();
      fields = UnknownFieldSet.newBuilder().addField(1_000, group).build();
    }
    store.put(put(VALUES).setUnknownFields(fields));
  }

  private static TxnResponse txn(Store store, TxnRequest.Builder txn) {
    return KVGrpc.newBlockingStub(store.channel()).txn(txn.build());
  }

  private static PutRequest.Builder put(int key) {
    return PutRequest.newBuilder().setKey(key(key));
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("k" + number);
  }

  private static RangeRequest.Builder everything() {
    return RangeRequest.newBuilder().setKey(EVERYTHING).setRangeEnd(EVERYTHING);
  }

  private static void assertRefused(EtcdError error, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessageContaining(error.message());
  }
}
