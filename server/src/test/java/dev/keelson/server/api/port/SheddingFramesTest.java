package dev.keelson.server.api.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.keelson.api.etcdserverpb.AuthenticateRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import io.grpc.health.v1.HealthCheckRequest;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The HTTP/2 frames with which a member moves each kind of client. */
@Timeout(180)
@Tag("DK-shed")
class SheddingFramesTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("k");
  private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY).build();
  private static final AuthenticateRequest LOGIN =
      AuthenticateRequest.newBuilder().setName("app").build();
  private static final String GO = "grpc-go/1.82.1";
  private static final String OK = "200 0";

  @AutoClose private final TestPort port = TestPort.start();

  @Test
  void secondGoAwayAcceptsTheCallsThatWereInTransit() throws IOException {
    try (var client = new FrameClient(port.address())) {
      client.awaitEnd(send(client, call("Put", GO), PUT));
      port.replica.shedding = true;
      client.await(() -> client.lastPing.length > 0);
      assertThat(client.lastAccepted).isEqualTo(Integer.MAX_VALUE);

      int inTransit = send(client, call("Put", GO), PUT);
      client.frame(Http2FrameTypes.PING, 1, 0, client.lastPing);

      assertThat(client.awaitGoAway()).startsWith("NO_ERROR");
      assertThat(client.lastAccepted).isEqualTo(inTransit);
      assertThat(client.awaitEnd(inTransit).outcome()).isEqualTo(OK);
    }
  }

  @Test
  void firstCallOfANewConnectionIsRefusedUnprocessed() throws IOException {
    port.replica.shedding = true;
    try (var client = new FrameClient(port.address())) {
      send(client, call("Put", GO), PUT);

      assertThat(client.awaitGoAway()).startsWith("NO_ERROR");
      assertThat(client.lastAccepted).isZero();
      assertThat(port.replica.proposals()).isZero();
    }
  }

  @Test
  void requestThatIsTooLargeForARetryIsServed() throws IOException {
    assertServed(
        call("Put", GO),
        PUT.toBuilder().setValue(ByteString.copyFrom(new byte[300 << 10])).build());
  }

  @Test
  void serializableReadIsServed() throws IOException {
    assertServed(
        call("Range", GO), RangeRequest.newBuilder().setKey(KEY).setSerializable(true).build());
  }

  @Test
  void libraryWithoutRetriesIsServed() throws IOException {
    assertServed(call("Put", "tonic/0.13.1"), PUT);
  }

  /** HAProxy waits for the server's settings, and leaves a refused call without a response. */
  @ParameterizedTest
  @CsvSource({"HAProxy, 000200000000000300000064", "Caddy, 000200000000"})
  void proxyWithTheUserAgentOfItsClientIsServed(String name, String settings) throws IOException {
    port.replica.shedding = true;
    try (var proxy = new FrameClient(port.address())) {
      proxy.frame(Http2FrameTypes.SETTINGS, 0, 0, HexFormat.of().parseHex(settings));

      assertThat(proxy.awaitEnd(send(proxy, call("Put", GO), PUT)).outcome())
          .as(name)
          .isEqualTo(OK);
    }
  }

  @Test
  void writesOfKeelsonsClientAreRefusedOnlyDuringTheStall() throws IOException {
    try (var client = new FrameClient(port.address())) {
      var check = FrameClient.call("/grpc.health.v1.Health/Check").add("hasleader", "true");
      client.awaitEnd(send(client, check, HealthCheckRequest.getDefaultInstance()));
      var put = call("Put", "keelson-java");

      port.replica.shedding = true;
      assertThat(client.awaitEnd(send(client, put, PUT)).outcome()).isEqualTo("REFUSED_STREAM");
      port.replica.shedding = false;
      assertThat(client.awaitEnd(send(client, put, PUT)).outcome()).isEqualTo(OK);

      assertThat(client.goAways).isEmpty();
      assertThat(port.replica.proposals()).isOne();
    }
  }

  @Test
  void waitingReadOfTheGoClientEndsSoThatItIsRetried() throws IOException {
    try (var client = new FrameClient(port.address())) {
      port.replica.hold();
      int read =
          send(
              client,
              call("Range", GO).add("client-api-version", "3.7"),
              RangeRequest.newBuilder().setKey(KEY).build());
      await().until(() -> port.replica.held() > 0);

      port.replica.shedding = true;

      assertThat(client.awaitEnd(read).outcome()).startsWith("200 14");
    }
  }

  @Test
  void returningWriteKeepsItsClientButReturningLoginDoesNot() throws IOException {
    port.replica.shedding = true;
    try (var client = returnWith(login(), LOGIN)) {
      send(client, call("Put", GO), PUT);
      assertThat(client.awaitGoAway()).startsWith("NO_ERROR");
    }
    try (var client = returnWith(call("Put", GO), PUT)) {
      int other = send(client, call("Put", GO), PUT.toBuilder().setValue(KEY).build());
      assertThat(client.awaitEnd(other).outcome()).isEqualTo(OK);
      assertThat(client.goAways).isEmpty();
    }
  }

  @Test
  void stuckLoginOfAClientThatStaysEndsSoThatItIsRetried() throws IOException {
    port.replica.shedding = true;
    try (var client = returnWith(call("Put", GO).add("client-api-version", "3.7"), PUT)) {
      port.replica.hold();
      assertThat(client.awaitEnd(send(client, login(), LOGIN)).outcome())
          .startsWith("200 14")
          .contains("fallen behind");
    }
  }

  /** Repeats a refused call on new connections until it is served, as a library does. */
  private FrameClient returnWith(Http2Headers headers, MessageLite request) throws IOException {
    for (int attempt = 0; attempt < 50; attempt++) {
      var client = new FrameClient(port.address());
      int stream = send(client, headers, request);
      client.await(() -> !client.goAways.isEmpty() || client.received(stream).ended);
      if (client.goAways.isEmpty()) {
        return client;
      }
      client.close();
    }
    throw new AssertionError("the call was never served");
  }

  private static Http2Headers login() {
    return FrameClient.call("/etcdserverpb.Auth/Authenticate").add("user-agent", GO);
  }

  private void assertServed(Http2Headers headers, MessageLite request) throws IOException {
    port.replica.shedding = true;
    try (var client = new FrameClient(port.address())) {
      assertThat(client.awaitEnd(send(client, headers, request)).outcome()).isEqualTo(OK);
    }
  }

  private static Http2Headers call(String method, String agent) {
    return FrameClient.call("/etcdserverpb.KV/" + method).add("user-agent", agent);
  }

  /** The start of the request leaves in one packet with its headers, as with a gRPC library. */
  private static int send(FrameClient client, Http2Headers headers, MessageLite request)
      throws IOException {
    byte[] bytes = FrameClient.framed(request);
    client.holdsNextFrame = true;
    int stream = client.open(headers);
    for (int from = 0; from < bytes.length; from += FrameClient.MAX_FRAME_BYTES) {
      int to = Math.min(bytes.length, from + FrameClient.MAX_FRAME_BYTES);
      client.data(stream, Arrays.copyOfRange(bytes, from, to), to == bytes.length);
    }
    return stream;
  }
}
