package dev.keelson.server.api.port;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.server.api.call.TestAccess;
import dev.keelson.server.api.port.ListenAddress.Serves;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Listeners that serve a part each. */
@Timeout(180)
class ListenersTest {
  private static final int GRPC = 0;
  private static final int HTTP = 1;
  private static final int MONITORING = 2;

  private final TestPort port =
      TestPort.start(
          List.of(
              TestPort.listener(false, Serves.GRPC),
              TestPort.listener(false, Serves.HTTP),
              TestPort.listener(false, Serves.MONITORING)),
          Optional.empty(),
          10_000,
          TestAccess.dependencies());

  private final HttpClient http = HttpClient.newHttpClient();

  @AfterEach
  void close() {
    http.close();
    port.close();
  }

  @Test
  @Tag("OP30")
  void eachServesItsPartAndNoOther() throws Exception {
    assertThat(get(GRPC, "/health").statusCode()).isEqualTo(404);
    assertThat(get(GRPC, "/health").body()).contains("--listen-client-http-urls");
    assertThat(revision(GRPC)).isEqualTo(1);

    assertThat(get(HTTP, "/health").statusCode()).isEqualTo(200);
    assertThat(get(HTTP, "/version").statusCode()).isEqualTo(200);
    assertThat(post(HTTP, "/v3/maintenance/status").statusCode()).isEqualTo(200);
    assertThatThrownBy(() -> revision(HTTP)).hasMessageContaining("UNIMPLEMENTED");

    assertThat(get(MONITORING, "/health").statusCode()).isEqualTo(200);
    assertThat(get(MONITORING, "/livez").statusCode()).isEqualTo(200);
    assertThat(get(MONITORING, "/readyz?verbose").statusCode()).isEqualTo(200);
    assertThat(get(MONITORING, "/version").statusCode()).isEqualTo(404);
    assertThat(post(MONITORING, "/v3/maintenance/status").statusCode()).isEqualTo(404);
    assertThatThrownBy(() -> revision(MONITORING)).hasMessageContaining("UNIMPLEMENTED");
  }

  /** A file that a killed member left is replaced, and one's own is removed in the end. */
  @Test
  @Tag("TL9")
  void aUnixSocketServesLikeAnAddress(@TempDir Path directory) throws Exception {
    var path = directory.resolve("client.sock");
    var address = UnixDomainSocketAddress.of(path);
    ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(address).close();
    assertThat(path).exists();
    var listener = new ListenAddress(address, false, Serves.EVERYTHING);

    try (var _ =
            TestPort.start(List.of(listener), Optional.empty(), 10_000, TestAccess.dependencies());
        var socket = SocketChannel.open(address)) {
      var request = "GET /version HTTP/1.0\r\n\r\n".getBytes(US_ASCII);
      assertThat(socket.write(ByteBuffer.wrap(request))).isEqualTo(request.length);
      var answer = Channels.newInputStream(socket).readAllBytes();
      assertThat(new String(answer, US_ASCII)).contains("3.7.1");
      assertThatThrownBy(
              () ->
                  TestPort.start(
                      List.of(listener), Optional.empty(), 10_000, TestAccess.dependencies()))
          .hasMessageContaining("another process is listening on " + path);
    }
    assertThat(path).doesNotExist();
  }

  private long revision(int listener) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(port.address(listener)).usePlaintext().build();
    try {
      var request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
      return KVGrpc.newBlockingStub(channel).range(request).getHeader().getRevision();
    } finally {
      channel.shutdownNow();
    }
  }

  private HttpResponse<String> get(int listener, String path) throws Exception {
    return http.send(request(listener, path).build(), BodyHandlers.ofString());
  }

  private HttpResponse<String> post(int listener, String path) throws Exception {
    return http.send(
        request(listener, path).POST(BodyPublishers.ofString("{}")).build(),
        BodyHandlers.ofString());
  }

  private HttpRequest.Builder request(int listener, String path) {
    return HttpRequest.newBuilder(
        URI.create("http://127.0.0.1:" + port.address(listener).getPort() + path));
  }
}
