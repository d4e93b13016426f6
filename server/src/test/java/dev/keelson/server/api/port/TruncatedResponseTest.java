package dev.keelson.server.api.port;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.DeleteRangeResponse;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.server.api.call.AnswerPart;
import dev.keelson.server.api.call.CallBudget;
import dev.keelson.server.api.call.CallDecorator;
import dev.keelson.server.api.call.StreamingLimits;
import dev.keelson.storage.mvcc.ForwardingView;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A response that fails within a message ends so that its client learns the real status. */
@Timeout(180)
@Tag("full")
@Tag("safety")
@Tag("MEM-stream")
class TruncatedResponseTest {
  private static final String GO = "kube-apiserver grpc-go/1.83.2";
  private static final String JAVA = "grpc-java-netty/1.85.1";
  private static final String RANGE = "/etcdserverpb.KV/Range";
  private static final String WATCH = "/etcdserverpb.Watch/Watch";
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
  private static final RangeRequest EVERYTHING =
      RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).build();
  private static final String EVERYTHING_AS_JSON = "{\"key\":\"AA==\",\"range_end\":\"AA==\"}";
  private static final String SNAPSHOT = "this member installed a snapshot";

  private final AtomicInteger openedViews = new AtomicInteger();
  private final AtomicInteger closedViews = new AtomicInteger();

  @SuppressWarnings("NullAway.Init") // each test starts its own
  private TestPort port;

  @AfterEach
  void close() {
    port.close();
    assertThat(port.failures).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "DEADLINE_EXCEEDED, CANCEL",
    "UNAVAILABLE, REFUSED_STREAM",
    "RESOURCE_EXHAUSTED, ENHANCE_YOUR_CALM",
    "INTERNAL, INTERNAL_ERROR"
  })
  void onlyGrpcGoGetsAResetAndOnlyWithinAMessage(Status.Code code, Http2Error reset)
      throws IOException {
    var script = new PartsThenStatus(code.toStatus());
    port = TestPort.start(script);
    try (var client = new FrameClient(port.address())) {
      for (int parts = 0; parts <= 2; parts++) {
        script.parts = parts;
        for (String path : new String[] {RANGE, WATCH}) {
          var java = client.awaitEnd(send(client, call(path, JAVA), EVERYTHING));
          var go = client.awaitEnd(send(client, call(path, GO), EVERYTHING));

          assertThat(java.outcome()).isEqualTo("200 " + code.value());
          assertThat(go.data.toByteArray()).isEqualTo(java.data.toByteArray());
          if (parts == 1) {
            assertThat(go.resets).containsExactly(reset);
            assertThat(go.headers).doesNotContainKey("grpc-status");
          } else {
            assertThat(go.outcome()).isEqualTo(java.outcome());
          }
        }
      }
    }
  }

  @Test
  void snapshotMakesGrpcGoRetryARange() throws IOException {
    start(1, true);
    try (var client = new FrameClient(port.address())) {
      var response = readLate(client, send(client, call(RANGE, GO), EVERYTHING));

      assertThat(response.resets).containsExactly(Http2Error.REFUSED_STREAM);
    }
  }

  @Test
  void deadlineCancelsARangeOfGrpcGo() throws IOException {
    start(1, false);
    try (var client = new FrameClient(port.address())) {
      // On a busy machine, a short deadline may pass before the response begins.
      for (int millis = 100; ; millis *= 2) {
        int stream = send(client, call(RANGE, GO).add("grpc-timeout", millis + "m"), EVERYTHING);
        var response = client.received(stream);
        client.await(() -> response.ended || response.data.size() > 0);
        if (response.data.size() > 0) {
          assertThat(readLate(client, stream).resets).containsExactly(Http2Error.CANCEL);
          return;
        }
      }
    }
  }

  /** A reset would make the client repeat the write. */
  @Test
  void responseOfAWriteIsNeverCutShort() throws IOException {
    start(1, true);
    var delete = DeleteRangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).setPrevKv(true);
    var txn =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestRange(EVERYTHING))
            .addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(ZERO)));
    try (var client = new FrameClient(port.address())) {
      int first = send(client, call("/etcdserverpb.KV/Txn", GO), txn.build());
      client.await(() -> client.received(first).data.size() > 0);
      // This read begins later than the write's response, and is cut short.
      readLate(client, send(client, call(RANGE, GO), EVERYTHING));
      int second = send(client, call("/etcdserverpb.KV/DeleteRange", GO), delete.build());

      var read = TxnResponse.parseFrom(readAll(client, first).message()).getResponses(0);
      var deleted = DeleteRangeResponse.parseFrom(readAll(client, second).message());
      assertThat(read.getResponseRange().getKvsCount()).isEqualTo(10);
      assertThat(deleted.getPrevKvsCount()).isEqualTo(11);
      assertThat(client.received(first).outcome()).isEqualTo("200 0");
      assertThat(client.received(second).outcome()).isEqualTo("200 0");
    }
  }

  @Test
  void slowHttp2ClientGetsTheErrorBeforeTheReset() throws IOException {
    start(1, true);
    try (var client = new FrameClient(port.address())) {
      var headers = FrameClient.call("/v3/kv/range").set("content-type", "application/json");
      int stream = client.open(headers);
      client.data(stream, EVERYTHING_AS_JSON.getBytes(ISO_8859_1), true);

      var response = readLate(client, stream);

      assertThat(tail(response.data.toByteArray())).contains(SNAPSHOT);
      assertThat(response.resets).containsExactly(Http2Error.INTERNAL_ERROR);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void slowHttp1ClientGetsTheErrorBeforeTheConnectionCloses(boolean webSocket) throws IOException {
    start(10, true); // more than the sockets buffer
    try (var socket = new Socket()) {
      socket.setReceiveBufferSize(64 << 10);
      socket.connect(port.address());
      var out = socket.getOutputStream();
      int length = EVERYTHING_AS_JSON.length();
      if (webSocket) {
        out.write(
            """
            GET /v3/kv/range HTTP/1.1\r
            Host: localhost\r
            Connection: Upgrade\r
            Upgrade: websocket\r
            Sec-WebSocket-Version: 13\r
            Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r
            \r
            """
                .getBytes(ISO_8859_1));
        assertThat(socket.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 101");
        out.write(new byte[] {(byte) 0x81, (byte) (0x80 | length), 0, 0, 0, 0}); // masked text
      } else {
        out.write(
            "POST /v3/kv/range HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n"
                .formatted(length)
                .getBytes(ISO_8859_1));
      }
      out.write(EVERYTHING_AS_JSON.getBytes(ISO_8859_1));
      awaitClosedView();

      assertThat(tail(socket.getInputStream().readAllBytes()))
          .contains(SNAPSHOT)
          .doesNotEndWith("\r\n0\r\n\r\n");
    }
  }

  private static String tail(byte[] bytes) {
    return new String(bytes, bytes.length - 500, 500, ISO_8859_1);
  }

  /** Reads a response only after the member has given up its view of the store. */
  private FrameClient.Received readLate(FrameClient client, int stream) throws IOException {
    client.await(() -> client.received(stream).data.size() > 0);
    awaitClosedView();
    return readAll(client, stream);
  }

  private static FrameClient.Received readAll(FrameClient client, int stream) throws IOException {
    client.frame(Http2FrameTypes.WINDOW_UPDATE, 0, stream, FrameClient.int32(1 << 30));
    return client.awaitEnd(stream);
  }

  private void awaitClosedView() {
    await()
        .pollInterval(Duration.ofMillis(5))
        .atMost(Duration.ofMinutes(1))
        .until(() -> closedViews.get() >= Math.max(1, openedViews.get()));
  }

  private static Http2Headers call(String path, String agent) {
    return FrameClient.call(path).add("user-agent", agent);
  }

  private static int send(FrameClient client, Http2Headers headers, MessageLite request)
      throws IOException {
    int stream = client.open(headers);
    client.data(stream, FrameClient.framed(request), true);
    return stream;
  }

  /**
   * Starts a member with ten keys, which streams every read.
   *
   * @param installsSnapshot whether that happens while a response waits for its client
   */
  private void start(int megabytes, boolean installsSnapshot) {
    var limits = new StreamingLimits(0, 64 << 10, Integer.MAX_VALUE, installsSnapshot ? 30 : 1_000);
    port = TestPort.start(new CallBudget(512 << 20, 1_000, 8 << 20, 64 << 20, 100, 60_000, limits));
    var kv = KVGrpc.newBlockingStub(port.channel());
    var put = PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[megabytes * 100_000]));
    for (int i = 0; i < 10; i++) {
      kv.put(put.setKey(ByteString.copyFromUtf8("k" + i)).build());
    }
    port.views =
        () -> {
          openedViews.incrementAndGet();
          return new ForwardingView(port.store.openView()) {
            private int checks;

            @Override
            public boolean isReplaced() {
              return installsSnapshot && ++checks >= 10;
            }

            @Override
            public void close() {
              super.close();
              closedViews.incrementAndGet();
            }
          };
        };
  }

  /** Responds to every call with up to two halves of a message, and then fails it. */
  private static final class PartsThenStatus implements CallDecorator {
    private final Status status;
    volatile int parts;

    PartsThenStatus(Status status) {
      this.status = status;
    }

    @Override
    @SuppressWarnings("unchecked") // the transport accepts parts in place of any response
    public <R> ServerCallHandler<InputStream, R> around(
        MethodDescriptor<?, ?> method, ServerCallHandler<InputStream, R> calls) {
      return (call, _) -> {
        call.request(1);
        return new ServerCall.Listener<>() {
          @Override
          public void onHalfClose() {
            for (int i = 0; i < parts; i++) {
              call.sendMessage((R) new AnswerPart(new byte[10], 10 * i, 20));
            }
            call.close(status, new Metadata());
          }
        };
      };
    }
  }
}
