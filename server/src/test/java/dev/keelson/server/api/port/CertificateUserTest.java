package dev.keelson.server.api.port;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.AuthUserListRequest;
import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.MemberListRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.server.api.call.TestAccess;
import dev.keelson.server.api.port.ListenAddress.Serves;
import dev.keelson.server.state.auth.AuthState;
import dev.keelson.server.state.auth.Caller;
import dev.keelson.server.state.auth.PublishedAuthState;
import dev.keelson.server.state.auth.TestStates;
import dev.keelson.server.state.auth.TokenFollower;
import dev.keelson.server.state.auth.Tokens;
import dev.keelson.tls.TlsContexts;
import dev.keelson.tls.TlsException;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Users who are known by their certificates. */
@Timeout(180)
@Tag("full")
class CertificateUserTest {
  private static final String SERVED = "OK";
  private static final String NOBODY = "INVALID_ARGUMENT: etcdserver: user name is empty";
  private static final String DENIED = "PERMISSION_DENIED: etcdserver: permission denied";

  @TempDir Path directory;
  private TestCertificates certificates;
  private TestPort port;

  @BeforeEach
  void start() throws TlsException {
    certificates = new TestCertificates(directory);
    port = start(true);
  }

  private TestPort start(boolean users) throws TlsException {
    var contexts = TlsContexts.open(certificates.listener(users), PortSecurity.PROTOCOLS);
    var published = new PublishedAuthState(TestStates.whereEachReadsItsKey(2, "alice", "bob"));
    return TestPort.start(
        List.of(TestPort.listener(true, Serves.EVERYTHING)),
        Optional.of(PortSecurity.of(contexts, users)),
        10_000,
        TestAccess.dependencies(published, new NamedTokens()));
  }

  @AfterEach
  void close() {
    port.close();
  }

  @Test
  @Tag("AU22")
  void theCertificateNamesTheUser() {
    var alice = as("alice");

    assertThat(read(alice, "alice")).isEqualTo(SERVED);
    assertThat(read(alice, "bob")).isEqualTo(DENIED);
  }

  @Test
  @Tag("AU21")
  @Tag("AU22")
  void aTokenCountsMoreThanTheCertificateEvenIfItIsInvalid() {
    var bob = with("token", "bob", as("alice"));

    assertThat(read(bob, "bob")).isEqualTo(SERVED);
    assertThat(read(bob, "alice")).isEqualTo(DENIED);
    assertThat(read(with("token", "?", as("alice")), "alice"))
        .isEqualTo("UNAUTHENTICATED: etcdserver: invalid auth token");
  }

  @Test
  @Tag("AU24")
  void aCertificateWithoutNameIsSomebodyWithoutRights() {
    var nameless = as("");

    assertThat(members(nameless)).isEqualTo(SERVED);
    assertThat(read(nameless, "alice")).isEqualTo(DENIED);
    assertThat(users(nameless)).isEqualTo(NOBODY);
  }

  @Test
  @Tag("AU22")
  void aNameThatIsNoUserHasNoRights() {
    var ghost = as("ghost");

    assertThat(read(ghost, "alice")).isEqualTo(DENIED);
    assertThat(users(ghost)).isEqualTo("FAILED_PRECONDITION: etcdserver: user name not found");
  }

  @Test
  @Tag("AU27")
  void aCertificateThatIsOnlyVerifiedNamesNobody() throws TlsException {
    port.close();
    port = start(false);

    assertThat(read(as("alice"), "alice")).isEqualTo(NOBODY);
  }

  /** The certificate is that of the gateway, which may be allowed more than its client. */
  @Test
  @Tag("AU23")
  void aGatewayElsewhereDoesNotLendItsName() {
    assertThat(read(with("grpcgateway-accept", "*/*", as("alice")), "alice")).isEqualTo(NOBODY);
  }

  @ParameterizedTest
  @EnumSource(HttpClient.Version.class)
  @Tag("GW11")
  void overJsonTheCertificateNamesTheUserToo(HttpClient.Version version) throws Exception {
    var tls = certificates.http(Optional.of(certificates.client("alice")));
    try (var http = HttpClient.newBuilder().version(version).sslContext(tls).build()) {
      assertThat(post(http, "alice")).isEqualTo(200);
      assertThat(post(http, "bob")).isEqualTo(403);
      assertThat(post(http, "bob", "Authorization", "bob")).isEqualTo(200);
    }
  }

  /** A browser shows the certificate for whatever page sends something here. */
  @Test
  @Tag("GW11")
  void aPageCannotUseTheCertificateOfItsReader() throws Exception {
    var tls = certificates.http(Optional.of(certificates.client("alice")));
    try (var http = HttpClient.newBuilder().sslContext(tls).build()) {
      assertThat(post(http, "alice", "Origin", "https://elsewhere.example")).isEqualTo(400);
    }
  }

  @ParameterizedTest
  @EnumSource(HttpClient.Version.class)
  @Tag("GW11")
  void ownPageUsesTheCertificateOfItsReader(HttpClient.Version version) throws Exception {
    var tls = certificates.http(Optional.of(certificates.client("alice")));
    String own = "://127.0.0.1:" + port.address().getPort();
    try (var http = HttpClient.newBuilder().version(version).sslContext(tls).build()) {
      assertThat(post(http, "alice", "Origin", "https" + own)).isEqualTo(200);
      assertThat(post(http, "bob", "Origin", "https" + own)).isEqualTo(403);
      assertThat(post(http, "alice", "Origin", "http" + own)).isEqualTo(400);
      assertThat(post(http, "alice", "Origin", "https://127.0.0.1:1")).isEqualTo(400);
    }
  }

  private int post(HttpClient http, String key, String... headers) throws Exception {
    var body = "{\"key\":\"" + Base64.getEncoder().encodeToString(key.getBytes(UTF_8)) + "\"}";
    var uri = URI.create("https://127.0.0.1:" + port.address().getPort() + "/v3/kv/range");
    var request = HttpRequest.newBuilder(uri).POST(BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return http.send(request.build(), BodyHandlers.ofString()).statusCode();
  }

  private Channel as(String name) {
    return port.channel(certificates.grpc(certificates.client(name)));
  }

  private static Channel with(String key, String value, Channel channel) {
    var headers = new Metadata();
    headers.put(Metadata.Key.of(key, Metadata.ASCII_STRING_MARSHALLER), value);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private static String read(Channel channel, String key) {
    var request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    return outcome(() -> KVGrpc.newBlockingStub(channel).range(request));
  }

  private static String members(Channel channel) {
    return outcome(
        () ->
            ClusterGrpc.newBlockingStub(channel)
                .memberList(MemberListRequest.getDefaultInstance()));
  }

  private static String users(Channel channel) {
    return outcome(
        () -> AuthGrpc.newBlockingStub(channel).userList(AuthUserListRequest.getDefaultInstance()));
  }

  private static String outcome(Runnable call) {
    try {
      call.run();
      return SERVED;
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode() + ": " + e.getStatus().getDescription();
    }
  }

  /** A token is its user's name. */
  private static final class NamedTokens implements Tokens {
    @Override
    public Verdict judge(String token, AuthState state, long appliedIndex) {
      return state.users().containsKey(token)
          ? new Verdict.Known(new Caller.User(token, state.revision()))
          : new Verdict.Unknown();
    }

    @Override
    public Issue issue(String user, long revision) {
      return new Issue.Refused(EtcdError.AUTH_FAILED);
    }

    @Override
    public TokenFollower follower() {
      return new TokenFollower.Ignored();
    }
  }
}
