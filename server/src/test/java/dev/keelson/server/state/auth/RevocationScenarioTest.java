package dev.keelson.server.state.auth;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.authpb.Permission;
import dev.keelson.api.etcdserverpb.AuthDisableRequest;
import dev.keelson.api.etcdserverpb.AuthEnableRequest;
import dev.keelson.api.etcdserverpb.AuthRoleDeleteRequest;
import dev.keelson.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.keelson.api.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.keelson.api.etcdserverpb.AuthUserChangePasswordRequest;
import dev.keelson.api.etcdserverpb.AuthUserDeleteRequest;
import dev.keelson.api.etcdserverpb.AuthUserRevokeRoleRequest;
import dev.keelson.api.etcdserverpb.AuthenticateRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.SnapshotRequest;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.v3electionpb.CampaignRequest;
import dev.keelson.api.v3electionpb.ElectionGrpc;
import dev.keelson.api.v3electionpb.LeaderRequest;
import dev.keelson.api.v3lockpb.LockGrpc;
import dev.keelson.api.v3lockpb.LockRequest;
import dev.keelson.api.v3lockpb.UnlockRequest;
import dev.keelson.server.SignedIn;
import dev.keelson.server.TestCluster;
import dev.keelson.server.WebSocketClient;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Streams and waiting calls end when their user loses access, and only then. */
@Tag("safety")
@Tag("full")
@Tag("W7")
@Tag("AU43")
class RevocationScenarioTest {
  private static final String DENIED = "etcdserver: permission denied";
  private static final long WAIT_SECONDS = 60;

  @TempDir private Path directory;
  private TestCluster cluster;
  private Channel anonymous;
  private SignedIn root;

  enum Revocation {
    DELETE_USER,
    REVOKE_ROLE,
    DELETE_ROLE,
    REVOKE_PERMISSION,
    LEAVE_ONLY_WRITING
  }

  @BeforeEach
  void start() throws Exception {
    cluster =
        new TestCluster(
                directory,
                1,
                "--bcrypt-cost=4",
                "--auth-token-ttl=3600",
                "--snapshot-save-rate-bytes=1000")
            .startAll();
    anonymous = cluster.client(0).channel();
    cluster.client(0).put("ready", "");
    root = new SignedIn(anonymous);
  }

  /** Enables authentication, and adds the user "app", who may use the prefix "app/". */
  private void enable() {
    root = SignedIn.switchOn(anonymous);
    root.addUserWithRole("app");
    grant(Permission.Type.READWRITE);
  }

  private void grant(Permission.Type type) {
    var request = AuthRoleGrantPermissionRequest.newBuilder().setName("app");
    request.getPermBuilder().setPermType(type).setKey(text("app/")).setRangeEnd(text("app0"));
    var _ = root.auth().roleGrantPermission(request.build());
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void revoke(Revocation how) {
    var auth = root.auth();
    switch (how) {
      case DELETE_USER ->
          auth.userDelete(AuthUserDeleteRequest.newBuilder().setName("app").build());
      case REVOKE_ROLE ->
          auth.userRevokeRole(
              AuthUserRevokeRoleRequest.newBuilder().setName("app").setRole("app").build());
      case DELETE_ROLE ->
          auth.roleDelete(AuthRoleDeleteRequest.newBuilder().setRole("app").build());
      case REVOKE_PERMISSION ->
          auth.roleRevokePermission(
              AuthRoleRevokePermissionRequest.newBuilder()
                  .setRole("app")
                  .setKey(text("app/"))
                  .setRangeEnd(text("app0"))
                  .build());
      case LEAVE_ONLY_WRITING -> grant(Permission.Type.WRITE);
    }
  }

  @ParameterizedTest
  @EnumSource
  void revocationEndsWatchesObserversAndWaiters(Revocation how) throws Exception {
    enable();
    var app = SignedIn.as(anonymous, "app").channel();
    put("app/queue/first");
    var busy = watch(app, "app/busy");
    var idle = watch(app, "app/idle");
    var name = text("app/queue");
    var observer =
        call(
            app, ElectionGrpc.getObserveMethod(), LeaderRequest.newBuilder().setName(name).build());
    assertThat(next(observer).hasKv()).isTrue();
    var lock = call(app, LockGrpc.getLockMethod(), LockRequest.newBuilder().setName(name).build());
    var campaign =
        call(
            app,
            ElectionGrpc.getCampaignMethod(),
            CampaignRequest.newBuilder().setName(name).build());
    var queue =
        RangeRequest.newBuilder().setKey(text("app/queue/")).setRangeEnd(text("app/queue0"));
    await().atMost(Duration.ofMinutes(1)).until(() -> kv().range(queue.build()).getCount() == 3);

    revoke(how);
    put("app/busy");
    put("app/queue/first");

    for (var watch : List.of(busy, idle)) {
      var response = next(watch);
      assertThat(response.getEventsList()).isEmpty();
      assertThat(response.getCanceled()).isTrue();
      assertThat(response.getCancelReason()).endsWith(DENIED);
    }
    // A call that has only just joined the queue finds the token of a deleted user invalid.
    for (var waiting : List.<BlockingClientCall<?, ?>>of(observer, lock, campaign)) {
      assertThatThrownBy(() -> next(waiting))
          .hasMessageFindingMatch(DENIED + "|etcdserver: invalid auth token");
    }
    await().atMost(Duration.ofSeconds(20)).until(() -> kv().range(queue.build()).getCount() == 1);
  }

  @Test
  @Tag("K6")
  void changingThePasswordRemovesTheKeyOfAWaiter() throws Exception {
    enable();
    put("app/queue/first");
    var request = LockRequest.newBuilder().setName(text("app/queue")).build();
    var lock = call(SignedIn.as(anonymous, "app").channel(), LockGrpc.getLockMethod(), request);
    var queue =
        RangeRequest.newBuilder().setKey(text("app/queue/")).setRangeEnd(text("app/queue0"));
    await().atMost(Duration.ofMinutes(1)).until(() -> kv().range(queue.build()).getCount() == 2);

    var change = AuthUserChangePasswordRequest.newBuilder().setName("app").setPassword("new");
    var _ = root.auth().userChangePassword(change.build());

    assertThatThrownBy(() -> next(lock)).hasMessageContaining("invalid auth token");
    // Well before its lease of a minute expires.
    await().atMost(Duration.ofSeconds(20)).until(() -> kv().range(queue.build()).getCount() == 1);
  }

  /** The client would otherwise own the key without knowing it. */
  @Test
  @Tag("K4")
  void tokenThatEndsDuringTheWaitDoesNotFailIt() throws Exception {
    enable();
    put("app/queue/first");
    var app = SignedIn.as(anonymous, "app").channel();
    var request = LockRequest.newBuilder().setName(text("app/queue")).build();
    var lock = call(app, LockGrpc.getLockMethod(), request);
    var queue =
        RangeRequest.newBuilder().setKey(text("app/queue/")).setRangeEnd(text("app/queue0"));
    await().atMost(Duration.ofMinutes(1)).until(() -> kv().range(queue.build()).getCount() == 2);

    var _ = root.auth().authDisable(AuthDisableRequest.getDefaultInstance());
    var _ = new SignedIn(anonymous).auth().authEnable(AuthEnableRequest.getDefaultInstance());
    root = SignedIn.as(anonymous, "root");
    unlock(root.channel(), "app/queue/first");

    assertThat(next(lock).getKey().toStringUtf8()).startsWith("app/queue/");
  }

  @Test
  @Tag("K7")
  void unlockNeedsOnlyTheWritePermission() {
    enable();
    put("app/queue/first");
    var app = SignedIn.as(anonymous, "app").channel();
    var key = RangeRequest.newBuilder().setKey(text("app/queue/first")).build();

    grant(Permission.Type.READ);
    assertThatThrownBy(() -> unlock(app, "app/queue/first")).hasMessage("UNKNOWN: " + DENIED);
    assertThat(kv().range(key).getCount()).isOne();

    grant(Permission.Type.WRITE);
    unlock(app, "app/queue/first");
    assertThat(kv().range(key).getCount()).isZero();
  }

  private static void unlock(Channel channel, String key) {
    var request = UnlockRequest.newBuilder().setKey(text(key)).build();
    var _ = LockGrpc.newBlockingStub(channel).unlock(request);
  }

  @Test
  void otherWatchersOfTheStreamContinue() throws Exception {
    enable();
    root.grant("app", Permission.Type.READ, "kept");
    var stream = watch(SignedIn.as(anonymous, "app").channel(), "app/k");
    assertThat(stream.write(create("kept"))).isTrue();
    long kept = next(stream).getWatchId();

    revoke(Revocation.REVOKE_PERMISSION);
    assertThat(next(stream).getCanceled()).isTrue();
    grant(Permission.Type.READ);
    put("app/k");
    put("kept");

    assertThat(next(stream).getWatchId()).isEqualTo(kept);
  }

  @Test
  void invalidTokenAndUnrelatedChangesEndNoWatch() throws Exception {
    enable();
    var app = SignedIn.as(anonymous, "app").channel();
    var watch = watch(app, "app/k");
    var read = RangeRequest.newBuilder().setKey(text("app/k")).build();

    root.addUserWithRole("other");
    root.grantRole("app", "other");
    var _ = root.auth().roleDelete(AuthRoleDeleteRequest.newBuilder().setRole("other").build());
    var _ = root.auth().authDisable(AuthDisableRequest.getDefaultInstance());
    var _ = new SignedIn(anonymous).auth().authEnable(AuthEnableRequest.getDefaultInstance());
    assertThatThrownBy(() -> KVGrpc.newBlockingStub(app).range(read))
        .hasMessageContaining("invalid auth token");
    root = SignedIn.as(anonymous, "root");
    put("app/k");

    assertThat(next(watch).getEventsCount()).isOne();
  }

  @Test
  void enablingAuthenticationOrChangingThePasswordRequiresALogin() throws Exception {
    var unidentified = watch(anonymous, "app/k");
    enable();
    put("app/k");
    assertThatThrownBy(() -> next(unidentified)).hasMessageContainingAll("UNAVAILABLE", "log in");

    var former = watch(SignedIn.as(anonymous, "app").channel(), "app/k");
    var change = AuthUserChangePasswordRequest.newBuilder().setName("app").setPassword("new");
    var _ = root.auth().userChangePassword(change.build());
    put("app/k");
    assertThatThrownBy(() -> next(former)).hasMessageContainingAll("UNAVAILABLE", "log in");
  }

  @Test
  void deletingAUserEndsItsWebSocketKeepAliveAndSnapshot() throws Exception {
    cluster.client(0).put("large", "x".repeat(1_000_000));
    enable();
    root.grantRole("app", "root");
    var app = SignedIn.as(anonymous, "app").channel();
    var snapshot =
        call(app, MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance());
    var renewal = LeaseKeepAliveRequest.newBuilder().setID(7).build();
    var keepAlive = call(app, LeaseGrpc.getLeaseKeepAliveMethod(), renewal);
    assertThat(next(keepAlive).getID()).isEqualTo(7);
    var login = AuthenticateRequest.newBuilder().setName("app").setPassword("app").build();
    String token = new SignedIn(anonymous).auth().authenticate(login).getToken();
    var uri = URI.create("ws://127.0.0.1:" + cluster.clientPort(0) + "/v3/watch");
    try (var http = HttpClient.newHttpClient();
        var socket = new WebSocketClient(http, uri, "Bearer", token)) {
      String key = Base64.getEncoder().encodeToString(text("app/k").toByteArray());
      socket.send("{\"create_request\":{\"key\":\"" + key + "\"}}");
      assertThat(socket.next().toString()).contains("created").doesNotContain("canceled");

      revoke(Revocation.DELETE_USER);
      put("app/k");

      assertThat(socket.next().toString()).contains("canceled", DENIED).doesNotContain("events");
    }
    assertThat(keepAlive.write(renewal)).isTrue();
    assertThatThrownBy(() -> next(keepAlive)).hasMessageContaining("invalid auth token");
    assertThatThrownBy(
            () -> {
              while (next(snapshot) != null) {}
            })
        .hasMessageContaining(DENIED);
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

  private static BlockingClientCall<WatchRequest, WatchResponse> watch(Channel channel, String key)
      throws Exception {
    var call = call(channel, WatchGrpc.getWatchMethod(), create(key));
    assertThat(next(call).getCanceled()).isFalse();
    return call;
  }

  private static WatchRequest create(String key) {
    var create = WatchCreateRequest.newBuilder().setKey(text(key));
    return WatchRequest.newBuilder().setCreateRequest(create).build();
  }

  private static <R> R next(BlockingClientCall<?, R> call) throws Exception {
    return call.read(WAIT_SECONDS, SECONDS);
  }

  private KVGrpc.KVBlockingStub kv() {
    return KVGrpc.newBlockingStub(root.channel()).withDeadlineAfter(WAIT_SECONDS, SECONDS);
  }

  private void put(String key) {
    var _ = kv().put(PutRequest.newBuilder().setKey(text(key)).build());
  }

  private static ByteString text(String text) {
    return copyFromUtf8(text);
  }
}
