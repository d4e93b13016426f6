package dev.keelson.server.api.fair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.quota.QuotaGrpc;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.api.quota.QuotaSetRequest;
import dev.keelson.api.v3lockpb.LockGrpc;
import dev.keelson.api.v3lockpb.LockRequest;
import dev.keelson.server.Scrape;
import dev.keelson.server.SignedIn;
import dev.keelson.server.TestCluster;
import io.grpc.Channel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Rate quotas on a real member. Each excess takes minutes to pay, so no test depends on speed. */
@Tag("full")
@Timeout(180)
class RateScenarioTest {
  private static final String REJECTED = "RESOURCE_EXHAUSTED: etcdserver: too many requests";

  private static TestCluster cluster;
  private static Channel root;
  private static KVGrpc.KVBlockingStub kv;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    cluster = new TestCluster(directory, 1, "--bcrypt-cost=4").startAll();
    cluster.awaitLeader();
    var admin = SignedIn.switchOn(cluster.client(0).channel());
    admin.addUserWithRole("stranger");
    root = admin.channel();
    kv = KVGrpc.newBlockingStub(root);
    for (var rule :
        List.of(
            QuotaRule.newBuilder().setPattern("/w/*/").setWritesPerSecond(1),
            QuotaRule.newBuilder().setPattern("/r/*/").setReadBytesPerSecond(100))) {
      var request = QuotaSetRequest.newBuilder().setRule(rule).build();
      await().ignoreExceptions().until(() -> QuotaGrpc.newBlockingStub(root).set(request) != null);
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void onlyPermittedPutsUseTheWriteRateOfTheirPrefix() throws Exception {
    var stranger =
        KVGrpc.newBlockingStub(SignedIn.as(cluster.client(0).channel(), "stranger").channel());
    double delayed = limitedWrites("delayed");
    double rejected = limitedWrites("rejected");
    var delete = DeleteRangeRequest.newBuilder().setKey(bytes("/w/a/k")).build();
    for (int i = 0; i < 5; i++) {
      assertThatThrownBy(() -> stranger.put(put("/w/a/k", 1))).hasMessageContaining("denied");
      kv.deleteRange(delete);
      kv.txn(txn(RequestOp.newBuilder().setRequestDeleteRange(delete)));
      kv.put(put("/w/other-" + i + "/k", 1));
    }
    assertThat(limitedWrites("delayed") + limitedWrites("rejected")).isEqualTo(delayed + rejected);

    var nested = txn(RequestOp.newBuilder().setRequestPut(put("/w/a/k", 1)));
    var async = KVGrpc.newFutureStub(root);
    var writes =
        IntStream.range(0, 200)
            .mapToObj(_ -> async.txn(txn(RequestOp.newBuilder().setRequestTxn(nested))))
            .toList();
    await().until(() -> writes.stream().allMatch(write -> write.isDone()));

    var failed = writes.stream().filter(write -> write.state() == Future.State.FAILED).toList();
    assertThat(failed)
        .isNotEmpty()
        .allMatch(write -> REJECTED.equals(write.exceptionNow().getMessage()));
    assertThat(limitedWrites("rejected")).isEqualTo(rejected + failed.size());
    assertThat(kv.range(range("/w/a/")).getKvs(0).getVersion()).isEqualTo(200 - failed.size());
  }

  /** On a slow machine the delay may end before the call does, so the attempt is repeated. */
  @Test
  void aLockThatIsCancelledWhileDelayedIsNotTaken() {
    var ttl = LeaseGrantRequest.newBuilder().setTTL(3_600).build();
    long lease = LeaseGrpc.newBlockingStub(root).leaseGrant(ttl).getID();

    assertThat(IntStream.range(0, 10).anyMatch(n -> cancelsLock("/w/lock-" + n + "/", lease)))
        .as("a cancelled lock has left no key")
        .isTrue();
  }

  private static boolean cancelsLock(String prefix, long lease) {
    double delayed = limitedWrites("delayed");
    kv.put(put(prefix + "other", 1));
    var request = LockRequest.newBuilder().setName(bytes(prefix + "name")).setLease(lease).build();
    var lock = LockGrpc.newFutureStub(root).lock(request);
    await()
        .pollInterval(Duration.ofMillis(10))
        .until(() -> lock.isDone() || limitedWrites("delayed") > delayed);
    boolean cancelled = lock.cancel(true);
    // Gets the token after the lock's, and so is proposed later.
    await().ignoreExceptions().until(() -> kv.put(put(prefix + "other", 1)) != null);
    return cancelled && kv.range(range(prefix + "name/")).getCount() == 0;
  }

  @Test
  void everyKindOfReadPaysAfterwards() {
    List.of("get", "txn", "stream").forEach(kind -> kv.put(put("/r/" + kind + "/k", 100_000)));
    for (var kind : List.of("count", "streamed-count")) {
      for (int part = 0; part < 3; part++) {
        var puts = TxnRequest.newBuilder();
        for (int i = 0; i < 128; i++) {
          puts.addSuccessBuilder().setRequestPut(put("/r/" + kind + "/" + part + "-" + i, 0));
        }
        kv.txn(puts.build());
      }
    }
    List<Runnable> reads =
        List.of(
            () -> kv.range(RangeRequest.newBuilder().setKey(bytes("/r/get/k")).build()),
            () -> kv.txn(txn(RequestOp.newBuilder().setRequestRange(range("/r/txn/")))),
            () -> kv.rangeStream(range("/r/stream/")).forEachRemaining(_ -> {}),
            () -> kv.range(count("/r/count/")),
            () -> kv.rangeStream(count("/r/streamed-count/")).forEachRemaining(_ -> {}));

    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      reads.stream()
          .map(read -> CompletableFuture.runAsync(() -> passesAndIsThenRejected(read), threads))
          .toList()
          .forEach(CompletableFuture::join);
    }

    assertThat(kv.range(range("/r/other/")).getCount()).isZero();
  }

  /** A scan is charged just after its response, so further reads may pass. */
  private static void passesAndIsThenRejected(Runnable read) {
    read.run();
    assertThatThrownBy(() -> IntStream.range(0, 100).forEach(_ -> read.run())).hasMessage(REJECTED);
  }

  private static double limitedWrites(String action) {
    return Scrape.of(cluster.clientPort(0))
        .value("keelson_quota_rate_limited_total{action=\"" + action + "\",rate=\"write\"}");
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static PutRequest put(String key, int size) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes("v".repeat(size))).build();
  }

  private static RangeRequest range(String prefix) {
    return RangeRequest.newBuilder().setKey(bytes(prefix)).setRangeEnd(bytes(prefix + "~")).build();
  }

  private static RangeRequest count(String prefix) {
    return range(prefix).toBuilder().setCountOnly(true).build();
  }

  private static TxnRequest txn(RequestOp.Builder operation) {
    return TxnRequest.newBuilder().addSuccess(operation).build();
  }
}
