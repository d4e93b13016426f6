package dev.keelson.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.keelson.api.authpb.Permission;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.machine.net.ReservedPort;
import dev.keelson.server.FirstAnswer;
import dev.keelson.server.KeelsonServer;
import dev.keelson.server.SignedIn;
import dev.keelson.server.TestClient;
import dev.keelson.server.api.port.TestCertificates;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import io.grpc.Channel;
import io.grpc.netty.NettyChannelBuilder;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A whole member, which serves plain clients beside those that a certificate names. */
@Timeout(180)
@Tag("full")
@Tag("safety")
class CertificateUserScenarioTest {
  @TempDir Path directory;

  @Test
  @Tag("AU22")
  void writesAndStreamsHaveTheRightsOfTheCertificatesUser() throws Exception {
    var certificates = new TestCertificates(directory);
    try (var clients = ReservedPort.any();
        var secured = ReservedPort.any();
        var peers = ReservedPort.any();
        var _ = KeelsonServer.start(config(clients.number(), secured.number(), peers.number()));
        var plain = new TestClient(clients.number())) {
      int tlsPort = secured.number();
      var root = SignedIn.switchOn(plain.channel());
      root.addUserWithRole("alice");
      root.grant("alice", Permission.Type.READWRITE, "mine");
      long theirs = lease(root.channel());
      put(root.channel(), "theirs", theirs);
      var channel =
          NettyChannelBuilder.forAddress("127.0.0.1", tlsPort)
              .sslContext(certificates.grpc(certificates.client("alice")))
              .build();
      try {
        long mine = lease(channel);
        put(channel, "mine", mine);
        assertThatThrownBy(() -> put(channel, "theirs", 0)).hasMessageContaining("denied");
        assertThat(watch(channel, "mine").getCanceled()).isFalse();
        assertThat(watch(channel, "theirs").getCancelReason()).contains("permission denied");
        assertThat(keepAlive(channel, mine).getTTL()).isEqualTo(600);
        assertThatThrownBy(() -> keepAlive(channel, theirs)).hasMessageContaining("denied");
        assertWatchesOverHttp2(certificates, tlsPort, () -> put(channel, "mine", mine));
      } finally {
        channel.shutdownNow();
      }
    }
  }

  /** As JSON, whose answers come as long as the client listens. */
  private static void assertWatchesOverHttp2(
      TestCertificates certificates, int port, Runnable change) throws Exception {
    var tls = certificates.http(Optional.of(certificates.client("alice")));
    var watch = "{\"create_request\":{\"key\":\"bWluZQ==\"}}";
    var request =
        HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + "/v3/watch"))
            .POST(HttpRequest.BodyPublishers.ofString(watch))
            .build();
    var http = HttpClient.newBuilder().sslContext(tls).build();
    try {
      var answer = http.send(request, HttpResponse.BodyHandlers.ofLines());
      assertThat(answer.version()).isEqualTo(HttpClient.Version.HTTP_2);
      var lines = answer.body().iterator();
      assertThat(lines.next()).contains("\"created\":true");
      change.run();
      assertThat(lines.next()).contains("\"events\"", "bWluZQ==");
    } finally {
      http.shutdownNow(); // it would wait for the end of the watch
    }
  }

  private ServerConfig config(int plainPort, int tlsPort, int peerPort) throws ConfigException {
    return ServerConfig.of(
        "--data-dir=" + directory.resolve("data"),
        "--listen-client-urls=http://127.0.0.1:" + plainPort + ",https://127.0.0.1:" + tlsPort,
        "--advertise-client-urls=https://127.0.0.1:" + tlsPort,
        "--listen-peer-urls=http://127.0.0.1:" + peerPort,
        "--initial-advertise-peer-urls=http://127.0.0.1:" + peerPort,
        "--initial-cluster=default=http://127.0.0.1:" + peerPort,
        "--cert-file=" + directory.resolve("member.crt"),
        "--key-file=" + directory.resolve("member.key"),
        "--trusted-ca-file=" + directory.resolve("ca.crt"),
        "--client-cert-auth",
        "--bcrypt-cost=4",
        "--election-timeout=20000");
  }

  private static long lease(Channel channel) {
    return LeaseGrpc.newBlockingStub(channel)
        .withDeadlineAfter(60, TimeUnit.SECONDS)
        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
        .getID();
  }

  private static void put(Channel channel, String key, long lease) {
    var _ =
        KVGrpc.newBlockingStub(channel)
            .withDeadlineAfter(60, TimeUnit.SECONDS)
            .put(
                PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(key))
                    .setLease(lease)
                    .build());
  }

  private static WatchResponse watch(Channel channel, String key) throws Exception {
    var answer = new FirstAnswer<WatchResponse>();
    var create = WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    WatchGrpc.newStub(channel)
        .watch(answer)
        .onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
    return answer.get();
  }

  private static LeaseKeepAliveResponse keepAlive(Channel channel, long lease) throws Exception {
    var answer = new FirstAnswer<LeaseKeepAliveResponse>();
    LeaseGrpc.newStub(channel)
        .leaseKeepAlive(answer)
        .onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    return answer.get();
  }
}
