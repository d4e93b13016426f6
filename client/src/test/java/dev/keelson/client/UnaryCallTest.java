package dev.keelson.client;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.AuthenticateRequest;
import dev.keelson.api.etcdserverpb.AuthenticateResponse;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseRevokeRequest;
import dev.keelson.api.etcdserverpb.LeaseRevokeResponse;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.status.EtcdError;
import dev.keelson.machine.net.ReservedPort;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls that end without a normal answer. */
@Timeout(120)
@Tag("safety")
class UnaryCallTest {

  private static ClientBuilder client(String endpoint) {
    // A member that answers slowly once must not be asked again.
    return KeelsonClient.builder()
        .endpoints(endpoint)
        .callTimeout(ofMinutes(60))
        .readAttemptTimeout(ofMinutes(1));
  }

  @Test
  void closingTheClientEndsCallsThatWaitForTheirNextAttempt() {
    try (var way = new CuttingProxy("127.0.0.1:1")) {
      way.refuse(true);
      KeelsonClient client = client(way.endpoint()).build();
      assertThatThrownBy(() -> client.kv().within(ofMillis(100)).put("a", "1"))
          .isInstanceOf(UnavailableException.class);
      var puts = IntStream.range(0, 20).mapToObj(i -> client.kv().async().put("a", "1")).toList();

      client.close();

      for (var put : puts) {
        assertThatThrownBy(put::get).hasCauseInstanceOf(ClientClosedException.class);
      }
    }
  }

  @Test
  @Tag("full")
  void aReadReportsTheMissingLeaderInsteadOfAMemberThatIsDown() {
    var attempts = new ConcurrentHashMap<String, Integer>();
    var leaderless =
        new KVGrpc.KVImplBase() {
          @Override
          public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
            attempts.merge(request.getKey().toStringUtf8(), 1, Integer::sum);
            answer.onError(ScriptedMember.failure(EtcdError.NO_LEADER));
          }
        };
    try (var survivor = new ScriptedMember(leaderless);
        var down = ReservedPort.any()) {
      // The endpoint of the last attempt is random, so one read would prove little.
      int checked = 0;
      for (int read = 0; read < 60 && checked < 10; read++) {
        String key = "key" + read;
        var builder = KeelsonClient.builder().endpoints(survivor.endpoint(), down.endpoint());
        try (var client = builder.callTimeout(ofMillis(900)).build()) {
          var failure = assertThatThrownBy(() -> client.kv().get(key));
          // Only a second attempt proves that the client has received the first response.
          if (attempts.getOrDefault(key, 0) > 1) {
            failure.hasMessageNotContaining("Connection refused");
            checked++;
          }
        }
      }
      assertThat(checked).isPositive();
    }
  }

  /** Answers when the test allows it. */
  private static final class Logins extends AuthGrpc.AuthImplBase {
    final BlockingQueue<StreamObserver<AuthenticateResponse>> waiting = new LinkedBlockingQueue<>();

    @Override
    public void authenticate(
        AuthenticateRequest request, StreamObserver<AuthenticateResponse> answer) {
      waiting.add(answer);
    }

    void accept(String token) throws InterruptedException {
      var answer = waiting.take();
      answer.onNext(AuthenticateResponse.newBuilder().setToken(token).build());
      answer.onCompleted();
    }
  }

  /** Answers at once, or when the test allows it. */
  private static final class Puts extends KVGrpc.KVImplBase {
    final BlockingQueue<StreamObserver<PutResponse>> waiting = new LinkedBlockingQueue<>();
    private final boolean atOnce;

    Puts(boolean atOnce) {
      this.atOnce = atOnce;
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> answer) {
      if (atOnce) {
        succeed(answer);
      } else {
        waiting.add(answer);
      }
    }

    static void succeed(StreamObserver<PutResponse> answer) {
      answer.onNext(PutResponse.getDefaultInstance());
      answer.onCompleted();
    }
  }

  @Test
  void aCallWaitsForItsTokenNoLongerThanItMayTake() {
    try (var member = new ScriptedMember(new Logins());
        var client = client(member.endpoint()).credentials("ann", "pw").build()) {
      assertThatThrownBy(() -> client.kv().within(ofMillis(100)).put("a", "1"))
          .isInstanceOf(UnavailableException.class);
    }
  }

  @Test
  void aCallThatGotNoTokenTellsWhy() {
    try (var way = new CuttingProxy("127.0.0.1:1")) {
      way.refuse(true);
      try (var client = client(way.endpoint()).credentials("ann", "pw").build()) {
        await()
            .atMost(ofMinutes(1))
            .untilAsserted(
                () ->
                    assertThatThrownBy(() -> client.kv().within(ofMillis(100)).put("a", "1"))
                        .isInstanceOf(UnavailableException.class)
                        .hasMessageNotContaining("timed out before it was sent"));
      }
    }
  }

  @Test
  void aTokenThatIsRefusedAfterALoginFailedLeavesNoCallBehind() throws Exception {
    var logins = new Logins();
    var puts = new Puts(false);
    try (var member = new ScriptedMember(logins, puts);
        var client = client(member.endpoint()).credentials("ann", "pw").build()) {
      CompletableFuture<Long> one = client.kv().async().put("a", "1");
      logins.accept("first");
      var answerToOne = puts.waiting.take();
      CompletableFuture<Long> other = client.kv().async().put("b", "1");
      var answerToOther = puts.waiting.take();

      answerToOne.onError(ScriptedMember.failure(EtcdError.INVALID_AUTH_TOKEN));
      logins.waiting.take().onError(ScriptedMember.failure(EtcdError.AUTH_FAILED));
      assertThatThrownBy(one::get).hasCauseInstanceOf(AccessDeniedException.class);
      answerToOther.onError(ScriptedMember.failure(EtcdError.INVALID_AUTH_TOKEN));

      logins.accept("second");
      Puts.succeed(puts.waiting.take());
      assertThat(other.get()).isZero();
    }
  }

  @Test
  void aChangeThatAnEarlierAttemptMayHaveMadeIsIndefinite() {
    var attempts = new AtomicInteger();
    var leases =
        new LeaseGrpc.LeaseImplBase() {
          @Override
          public void leaseRevoke(
              LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> answer) {
            boolean first = attempts.getAndIncrement() == 0;
            answer.onError(
                ScriptedMember.failure(
                    first ? EtcdError.TIMEOUT : EtcdError.REQUEST_TOO_MANY_REQUESTS));
          }
        };
    try (var member = new ScriptedMember(leases);
        var client = client(member.endpoint()).callTimeout(ofMillis(500)).build()) {
      await()
          .atMost(ofMinutes(1))
          .untilAsserted(
              () -> {
                attempts.set(0);
                assertThatThrownBy(() -> client.leases().revoke(1))
                    .isInstanceOf(IndefiniteException.class);
                assertThat(attempts).hasValueGreaterThan(1);
              });
    }
  }

  @Test
  void whatRunsOnTheOnlyThreadOfTheExecutorMayMakeTheFirstCall() throws Exception {
    ExecutorService only = Executors.newSingleThreadExecutor();
    try (var member = new ScriptedMember(new Puts(true));
        var client = client(member.endpoint()).executor(only).build()) {
      assertThat(only.submit(() -> client.kv().put("a", "1")).get()).isZero();
    } finally {
      only.shutdownNow();
    }
  }

  @Test
  void cancellingAFutureEndsItsCall() throws Exception {
    var puts = new Puts(false);
    try (var member = new ScriptedMember(puts);
        var client = client(member.endpoint()).build()) {
      CompletableFuture<Long> put = client.kv().async().put("a", "1");
      var call = (ServerCallStreamObserver<PutResponse>) puts.waiting.take();

      assertThat(put.cancel(true)).isTrue();

      await().atMost(ofMinutes(1)).until(call::isCancelled);
    }
  }

  @Test
  void whatDependsOnAFutureIsGivenTheFailureItself() throws Exception {
    var puts = new Puts(false);
    try (var member = new ScriptedMember(puts);
        var client = client(member.endpoint()).build()) {
      var failure = new CompletableFuture<Throwable>();
      var unused = client.kv().async().put("a", "1").whenComplete((at, e) -> failure.complete(e));
      puts.waiting.take().onError(ScriptedMember.failure(EtcdError.KEY_NOT_FOUND));

      assertThat(failure.get()).isInstanceOf(KeelsonException.class);
    }
  }
}
