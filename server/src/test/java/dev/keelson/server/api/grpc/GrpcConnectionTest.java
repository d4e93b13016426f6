package dev.keelson.server.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.server.api.call.CallDecorator;
import dev.keelson.server.api.port.RawHttp2;
import dev.keelson.server.api.port.TestPort;
import dev.keelson.storage.mvcc.engine.EngineException;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients may do on a connection beside plain calls. */
@Timeout(60)
class GrpcConnectionTest {
  private static final String RANGE = "/etcdserverpb.KV/Range";
  private static final ByteString KEY = ByteString.copyFromUtf8("k");

  /** A range of one key, with the flag and the length before it. */
  private static final byte[] ASK_FOR_KEY = {0, 0, 0, 0, 3, 0x0a, 1, 'k'};

  private final TestPort port = TestPort.start();

  @AfterEach
  void close() {
    port.close();
  }

  @Test
  void compressedRequestsAreRead() {
    var calls = KVGrpc.newBlockingStub(port.channel()).withCompression("gzip");
    var value = ByteString.copyFrom(new byte[100_000]);

    calls.put(PutRequest.newBuilder().setKey(KEY).setValue(value).build());

    assertThat(valueOf(calls)).isEqualTo(value);
  }

  /** Within one frame, in several, and beyond what the client takes at once. */
  @ParameterizedTest
  @ValueSource(ints = {0, 16_000, 16_384, 100_000, 1_500_000})
  void answersOfEverySizeArriveWhole(int size) {
    var calls = KVGrpc.newBlockingStub(port.channel());
    var value = ByteString.copyFrom(new byte[size]);
    calls.put(PutRequest.newBuilder().setKey(KEY).setValue(value).build());

    for (int again = 0; again < 3; again++) {
      assertThat(valueOf(calls)).isEqualTo(value);
    }
  }

  private static ByteString valueOf(KVGrpc.KVBlockingStub calls) {
    return calls.range(RangeRequest.newBuilder().setKey(KEY).build()).getKvs(0).getValue();
  }

  @Test
  void anEncodingThatNobodyKnowsIsRefused() throws IOException {
    try (var client = new RawHttp2(port.address())) {
      client.begin(RANGE, "grpc-encoding", "lzma");
      assertThat(client.awaitTrailers()).contains("grpc-status").contains("12").contains("lzma");
    }
  }

  @Test
  void aMessageThatBreaksOffIsRefused() throws IOException {
    try (var client = new RawHttp2(port.address())) {
      int stream = client.beginPut(100, 50);
      client.endStream(stream);
      assertThat(client.awaitTrailers()).contains("unexpected EOF");
    }
  }

  @Test
  void aCallThatTakesTooLongIsAnsweredAtItsDeadline() throws IOException {
    port.replica.hold();
    try (var client = new RawHttp2(port.address())) {
      int patient = client.begin(RANGE, "grpc-timeout", "1H");
      client.send(patient, ASK_FOR_KEY);
      int impatient = client.begin(RANGE, "grpc-timeout", "20m");
      client.send(impatient, ASK_FOR_KEY);
      client.endStream(impatient);

      assertThat(client.awaitTrailers()).contains("context deadline exceeded");

      port.replica.release();
      client.endStream(patient);
      assertThat(client.awaitTrailers()).endsWith("0");
    }
  }

  @Test
  void aCallWhoseClientHasGoneLeavesNothingBehind() throws IOException {
    port.replica.hold();
    try (var client = new RawHttp2(port.address())) {
      int stream = client.begin(RANGE);
      client.send(stream, ASK_FOR_KEY);
      client.endStream(stream);
      await().until(() -> port.replica.held() == 1);
    }
    port.replica.release();

    var calls = KVGrpc.newBlockingStub(port.channel());
    assertThat(calls.range(RangeRequest.newBuilder().setKey(KEY).build()).getCount()).isZero();
  }

  /** RFC 7541, section 4.2: else a strict client closes the connection. */
  @Test
  void aChangedHeaderTableIsAcknowledgedInTheNextHeaders() throws IOException {
    try (var client = new RawHttp2(port.address())) {
      for (int size : new int[] {0, 4_096, 0}) {
        client.allowHeaderTable(size);
        int stream = client.begin(RANGE);
        client.send(stream, ASK_FOR_KEY);
        client.endStream(stream);

        int firstBits = client.awaitHeaders(false)[0] & 0xe0;
        client.awaitHeaders(true);

        assertThat(firstBits).isEqualTo(0x20);
      }
    }
  }

  @Test
  void anUnknownMethodIsNamed() throws IOException {
    try (var client = new RawHttp2(port.address())) {
      client.begin("/etcdserverpb.KV/Guess");
      assertThat(client.awaitTrailers())
          .contains("unknown method Guess for service etcdserverpb.KV");
    }
    assertThatThrownBy(() -> valueOf(KVGrpc.newBlockingStub(port.channel())))
        .isNotInstanceOf(StatusRuntimeException.class); // no such key, and the port serves on
  }

  @Test
  void aBugInOneCallEndsThatCallAloneAndIsReported() {
    try (var faulty = TestPort.start(new FailingPuts())) {
      var calls = KVGrpc.newBlockingStub(faulty.channel());

      assertThatThrownBy(() -> calls.put(PutRequest.newBuilder().setKey(KEY).build()))
          .isInstanceOf(StatusRuntimeException.class);

      assertThat(calls.range(RangeRequest.newBuilder().setKey(KEY).build()).getCount()).isZero();
      assertThat(faulty.failures).singleElement().isInstanceOf(EngineException.class);
    }
  }

  private static final class FailingPuts implements CallDecorator {
    @Override
    public <R> ServerCallHandler<InputStream, R> around(
        MethodDescriptor<?, ?> method, ServerCallHandler<InputStream, R> calls) {
      return method.getFullMethodName().endsWith("/Put")
          ? (call, headers) -> {
            throw new EngineException("planted");
          }
          : calls;
    }
  }
}
