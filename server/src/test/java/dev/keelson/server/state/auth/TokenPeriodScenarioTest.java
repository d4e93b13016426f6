package dev.keelson.server.state.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.AuthUserChangePasswordRequest;
import dev.keelson.api.etcdserverpb.AuthUserListRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.v3electionpb.ElectionGrpc;
import dev.keelson.api.v3electionpb.LeaderRequest;
import dev.keelson.server.Machine;
import dev.keelson.server.SignedIn;
import dev.keelson.server.TestCluster;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.spec.SecretKeySpec;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls and streams with one signed token, while the member's wall clock moves. */
@Tag("safety")
@Tag("full")
@Tag("AU31")
class TokenPeriodScenarioTest {
  private static final String INVALID = "invalid auth token";
  private static final String SECRET = "secret";
  private static final ByteString KEY = ByteString.copyFromUtf8("election/1");
  private static final long START = 1_800_000_000;
  private static final long END = START + 60;
  private static final long WAIT_SECONDS = 60;
  private static final WatchRequest WATCH =
      WatchRequest.newBuilder()
          .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
          .build();

  private final AtomicLong now = new AtomicLong(START);
  private TestCluster cluster;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    Path key = Files.writeString(directory.resolve("key"), SECRET);
    cluster =
        new TestCluster(
            directory, 1, "--bcrypt-cost=4", "--auth-token=jwt,sign-method=HS256,priv-key=" + key);
    var real = Machine.own(cluster.config(0));
    cluster.start(
        0,
        new Machine(
            real.tuning(),
            real.clock(),
            now::get,
            real.epochMillis(),
            real.random(),
            real.workers(),
            real.disk(),
            real.engines(),
            real.space(),
            real.peers()));
    cluster.client(0).put("ready", "");
    SignedIn.switchOn(cluster.client(0).channel());
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void everyCallChecksThePeriodAgain() throws Throwable {
    var channel = withClaims(",\"nbf\":%d.9,\"exp\":%d.9".formatted(START, END));
    var renewal = LeaseKeepAliveRequest.newBuilder().setID(7).build();
    var read = RangeRequest.newBuilder().setKey(KEY).build();
    List<ThrowingCallable> calls =
        List.of(
            () -> put(channel),
            () -> assertThat(kv(channel).range(read).hasHeader()).isTrue(),
            () -> next(call(channel, KVGrpc.getRangeStreamMethod(), read)),
            () -> next(call(channel, LeaseGrpc.getLeaseKeepAliveMethod(), renewal)),
            () -> listUsers(channel));

    for (long time : List.of(START - 1, START, END - 1, END, START, START - 1)) {
      now.set(time);
      for (var call : calls) {
        if (time >= START && time < END) {
          call.call();
        } else {
          assertThatThrownBy(call).as("at %d", time).hasMessageContaining(INVALID);
        }
      }
    }
  }

  @Test
  void openStreamsCheckThePeriodAtEachRequest() throws Exception {
    var channel = withClaims(",\"nbf\":%d,\"exp\":%d".formatted(START, END));
    now.set(START - 1);
    var watch = call(channel, WatchGrpc.getWatchMethod(), WATCH);
    var leader = LeaderRequest.newBuilder().setName(ByteString.copyFromUtf8("election")).build();
    assertThat(next(watch).getCancelReason()).contains(INVALID);
    assertThatThrownBy(() -> next(call(channel, ElectionGrpc.getObserveMethod(), leader)))
        .hasMessageContaining(INVALID);

    now.set(START);
    assertThat(watch.write(WATCH)).isTrue();
    assertThat(next(watch).getCanceled()).isFalse();
    var renewal = LeaseKeepAliveRequest.newBuilder().setID(7).build();
    var keepAlive = call(channel, LeaseGrpc.getLeaseKeepAliveMethod(), renewal);
    assertThat(next(keepAlive).getID()).isEqualTo(7);

    now.set(END);
    assertThat(keepAlive.write(renewal)).isTrue();
    assertThatThrownBy(() -> next(keepAlive)).hasMessageContaining(INVALID);
    assertThat(watch.write(WATCH)).isTrue();
    assertThat(next(watch).getCancelReason()).contains(INVALID);
    put(withClaims(""));
    assertThat(next(watch).getEventsCount()).as("the earlier watcher continues").isOne();
  }

  @Test
  void tokenWithoutExpiryLosesKeysAndWatchesAtAPasswordChange() throws Exception {
    var channel = withClaims("");
    now.set(START * 2);
    put(channel);
    var watch = call(channel, WatchGrpc.getWatchMethod(), WATCH);
    assertThat(next(watch).getCanceled()).isFalse();

    var change = AuthUserChangePasswordRequest.newBuilder().setName("root").setPassword("new");
    var _ = new SignedIn(channel).auth().userChangePassword(change.build());

    assertThatThrownBy(() -> next(watch)).hasMessageContaining("log in");
    assertThatThrownBy(() -> put(channel)).hasMessageContaining("revision of auth store is old");
    listUsers(channel);
  }

  /** A channel with a token of root that has the current revision and these further claims. */
  private Channel withClaims(String more) throws Exception {
    String claims = "{\"username\":\"root\",\"revision\":3" + more + "}";
    String signed =
        base64("{\"alg\":\"HS256\"}".getBytes(UTF_8)) + "." + base64(claims.getBytes(UTF_8));
    var key = new SecretKeySpec(SECRET.getBytes(UTF_8), SignMethod.HS256.algorithm());
    String token = signed + "." + base64(SignMethod.HS256.sign(key, signed.getBytes(UTF_8)));
    return SignedIn.withToken(cluster.client(0).channel(), token);
  }

  private static String base64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  private static KVGrpc.KVBlockingStub kv(Channel channel) {
    return KVGrpc.newBlockingStub(channel).withDeadlineAfter(WAIT_SECONDS, SECONDS);
  }

  private static void put(Channel channel) {
    var _ = kv(channel).put(PutRequest.newBuilder().setKey(KEY).build());
  }

  private static void listUsers(Channel channel) {
    var _ = new SignedIn(channel).auth().userList(AuthUserListRequest.getDefaultInstance());
  }

  private static <Q, R> BlockingClientCall<Q, R> call(
      Channel channel, MethodDescriptor<Q, R> method, Q request) throws Exception {
    var stream = method.toBuilder().setType(MethodDescriptor.MethodType.BIDI_STREAMING).build();
    var call = ClientCalls.blockingBidiStreamingCall(channel, stream, CallOptions.DEFAULT);
    assertThat(call.write(request)).isTrue();
    if (method.getType().clientSendsOneMessage()) {
      call.halfClose();
    }
    return call;
  }

  private static <R> R next(BlockingClientCall<?, R> call) throws Exception {
    return call.read(WAIT_SECONDS, SECONDS);
  }
}
