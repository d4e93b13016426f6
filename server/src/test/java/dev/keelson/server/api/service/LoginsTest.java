package dev.keelson.server.api.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.ListenableFuture;
import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.AuthenticateRequest;
import dev.keelson.api.etcdserverpb.AuthenticateResponse;
import dev.keelson.api.status.EtcdError;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.machine.testing.SeededRandom;
import dev.keelson.raft.Role;
import dev.keelson.server.TestClient;
import dev.keelson.server.api.port.TestPort;
import dev.keelson.server.state.auth.AuthState;
import dev.keelson.server.state.auth.PasswordWorker;
import dev.keelson.server.state.auth.Passwords;
import dev.keelson.server.state.auth.PublishedAuthState;
import dev.keelson.server.state.auth.TestStates;
import dev.keelson.server.state.auth.TokenFollower;
import dev.keelson.server.state.auth.Tokens;
import dev.keelson.server.state.auth.User;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.MetadataUtils;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Logins that come faster than passwords can be checked. */
@Timeout(180)
class LoginsTest {
  private final Passwords passwords = new Passwords(4, new SeededRandom(1));
  private final User ann = new User("ann", passwords.hash("secret"), false, List.of());
  private final PublishedAuthState published = new PublishedAuthState(TestStates.ofUsers(1, ann));
  private final ManualWorker worker = new ManualWorker();

  private TestPort port() {
    var passwordWorker =
        new PasswordWorker(
            passwords,
            cause -> {
              throw new AssertionError(cause);
            },
            worker);
    return TestPort.start(new AuthDependencies(published, new PlainTokens(), passwordWorker));
  }

  private static ListenableFuture<AuthenticateResponse> login(Channel channel, String password) {
    return AuthGrpc.newFutureStub(channel)
        .authenticate(
            AuthenticateRequest.newBuilder().setName("ann").setPassword(password).build());
  }

  @Test
  @Tag("AU28")
  void aBurstIsAnsweredAndNobodyIsTurnedAway() {
    try (var port = port()) {
      var channel = port.channel();
      var right = new ArrayList<ListenableFuture<AuthenticateResponse>>();
      var wrong = new ArrayList<ListenableFuture<AuthenticateResponse>>();
      for (int i = 0; i < 300; i++) {
        right.add(login(channel, "secret"));
        wrong.add(login(channel, "guess " + i));
      }
      await().until(() -> worker.calls() == 600);

      assertThat(worker.runAll()).as("one for the right ones, one for each guess").isEqualTo(301);

      await().untilAsserted(() -> assertThat(right).allMatch(ListenableFuture::isDone));
      assertThat(right)
          .allSatisfy(login -> assertThat(login.get().getToken()).isEqualTo("ann as of 1"));
      assertThat(wrong)
          .allSatisfy(
              login ->
                  assertThatThrownBy(login::get)
                      .hasMessageContaining(EtcdError.AUTH_FAILED.message()));
    }
  }

  @Test
  @Tag("MEM-bound")
  void whoeverGivesUpWaitingLeavesNothingBehind() {
    try (var port = port()) {
      var cancelled = login(port.channel(), "guess");
      var late =
          AuthGrpc.newFutureStub(port.channel())
              .withDeadlineAfter(300, TimeUnit.MILLISECONDS)
              .authenticate(AuthenticateRequest.newBuilder().setName("ben").build());
      await().until(() -> worker.calls() == 2);
      assertThat(worker.hasWork()).isTrue();

      cancelled.cancel(true);

      await().until(() -> late.isDone() && !worker.hasWork());
    }
  }

  @Test
  void otherUsersMayChangeAsOftenAsTheyLikeMeanwhile() throws Exception {
    try (var port = port()) {
      var login = login(port.channel(), "secret");
      await().until(() -> worker.calls() == 1);
      IntStream.range(2, 100).forEach(version -> post(TestStates.ofUsers(version, ann)));

      assertThat(worker.runAll()).isEqualTo(1);

      assertThat(login.get().getToken()).isEqualTo("ann as of 99");
      assertThat(worker.calls()).as("the password was checked once").isEqualTo(1);
    }
  }

  @Test
  void aPasswordThatWasChangedMeanwhileIsCheckedAgain() {
    try (var port = port()) {
      var login = login(port.channel(), "secret");
      await().until(() -> worker.calls() == 1);
      post(TestStates.ofUsers(2, new User("ann", passwords.hash("new"), false, List.of())));

      await().until(() -> worker.runAll() == 0 && login.isDone());

      assertThat(worker.calls()).as("the password was checked twice").isEqualTo(2);
      assertThatThrownBy(login::get).hasMessageContaining(EtcdError.AUTH_FAILED.message());
    }
  }

  @Test
  void loginContinuesThroughAFailover() throws Exception {
    try (var port = port()) {
      port.replica.hold();
      port.replica.failWith(EtcdError.TIMEOUT_DUE_TO_CONNECTION_LOST);
      var login = login(port.channel(), "secret");
      await().until(() -> port.replica.held() == 1);
      port.replica.pass();
      await().until(() -> login.isDone() || port.replica.held() == 1);

      port.replica.recover();
      port.replica.release();

      await().until(() -> worker.runAll() == 0 && login.isDone());
      assertThat(login.get().getToken()).isEqualTo("ann as of 1");
    }
  }

  @Test
  void loginThatRequiresALeaderWaitsForTheFirstOne() throws Exception {
    var headers = new Metadata();
    headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    try (var port = port()) {
      port.replica.become(Role.FOLLOWER, 0);
      try (var restarted = port.startAgain();
          var client =
              new TestClient(((InetSocketAddress) restarted.addresses().getFirst()).getPort())) {
        var login =
            login(
                ClientInterceptors.intercept(
                    client.connection(), MetadataUtils.newAttachHeadersInterceptor(headers)),
                "secret");
        // A later call on the same connection shows that the login has arrived.
        var _ =
            HealthGrpc.newBlockingStub(client.connection())
                .check(HealthCheckRequest.getDefaultInstance());
        assertThat(login.isDone()).isFalse();

        port.replica.become(Role.FOLLOWER, TestPort.OTHER_VOTER);

        await().until(() -> worker.runAll() == 0 && login.isDone());
        assertThat(login.get().getToken()).isEqualTo("ann as of 1");
      }
    }
  }

  private void post(AuthState state) {
    published.announce(state);
    published.publish(state);
  }

  /** A token says whose it is, and as of which users. */
  private static final class PlainTokens implements Tokens {
    @Override
    public Verdict judge(String token, AuthState state, long appliedIndex) {
      return new Verdict.Unknown();
    }

    @Override
    public Issue issue(String user, long revision) {
      return new Issue.Ready(user + " as of " + revision);
    }

    @Override
    public TokenFollower follower() {
      return new TokenFollower.Ignored();
    }
  }
}
