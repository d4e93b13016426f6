package dev.keelson.client.socket;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.SnapshotRequest;
import dev.keelson.api.etcdserverpb.SnapshotResponse;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.client.Bytes;
import dev.keelson.client.IndefiniteException;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.NotFoundException;
import dev.keelson.client.ScriptedMember;
import dev.keelson.client.UnavailableException;
import dev.keelson.machine.net.ReservedPort;
import io.grpc.ClientCall;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Rare behaviour of members, and servers that are none. */
@Timeout(120)
class SocketTransportTest {
  private static final int LARGE = 3 << 20;

  private SocketTransport transport = new SocketTransport(ofSeconds(60));

  private KeelsonClient client(String endpoint) {
    return KeelsonClient.builder()
        .endpoints(endpoint)
        .callTimeout(ofSeconds(60))
        .transport(() -> transport)
        .build();
  }

  /** Stores one value, and refuses to return what it does not have. */
  private static final class OneValue extends KVGrpc.KVImplBase {
    private volatile ByteString value = ByteString.EMPTY;

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> answer) {
      value = request.getValue();
      answer.onNext(PutResponse.getDefaultInstance());
      answer.onCompleted();
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
      if (value.isEmpty()) {
        answer.onError(Status.NOT_FOUND.withDescription("100% fort: Schlüssel").asException());
        return;
      }
      // More than one window in a single message.
      var kv = KeyValue.newBuilder().setKey(request.getKey()).setValue(value);
      answer.onNext(RangeResponse.newBuilder().addKvs(kv).addKvs(kv).setCount(2).build());
      answer.onCompleted();
    }
  }

  @Test
  void messagesMayBeLargerThanEveryWindow() {
    byte[] value = new byte[LARGE];
    for (int i = 0; i < value.length; i++) {
      value[i] = (byte) (i * 31);
    }
    try (var member = new ScriptedMember(new OneValue());
        var client = client(member.endpoint())) {
      for (int round = 0; round < 10; round++) {
        long unused = client.kv().put(Bytes.of("a"), Bytes.of(ByteString.copyFrom(value)));
        assertThat(client.kv().get("a").orElseThrow().value())
            .isEqualTo(Bytes.of(ByteString.copyFrom(value)));
      }
    }
  }

  @Test
  void windowGrowsWhileTheCallerReads() {
    int read = 8;
    var sentAhead = new CompletableFuture<Void>();
    var mebibyte = SnapshotResponse.newBuilder().setBlob(ByteString.copyFrom(new byte[1 << 20]));
    var endless =
        new MaintenanceGrpc.MaintenanceImplBase() {
          private int sent;

          @Override
          public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> answer) {
            var stream = (ServerCallStreamObserver<SnapshotResponse>) answer;
            stream.setOnReadyHandler(
                () -> {
                  while (stream.isReady()) {
                    stream.onNext(mebibyte.build());
                    if (++sent == read + 6) {
                      sentAhead.complete(null);
                    }
                  }
                });
          }
        };
    try (var member = new ScriptedMember(endless);
        var client = client(member.endpoint())) {
      var call =
          client
              .raw()
              .openLocally(MaintenanceGrpc.getSnapshotMethod(), new ClientCall.Listener<>() {});
      call.sendMessage(SnapshotRequest.getDefaultInstance());
      call.halfClose();
      call.request(read);

      assertThat(sentAhead).succeedsWithin(ofSeconds(60));
    }
  }

  @Test
  void aRefusalKeepsItsWords() {
    try (var member = new ScriptedMember(new OneValue());
        var client = client(member.endpoint())) {
      assertThatThrownBy(() -> client.kv().get("a"))
          .isInstanceOf(NotFoundException.class)
          .hasMessage("100% fort: Schlüssel");
    }
  }

  @Test
  void aChangeWithoutAnAnswerIsIndefinite() {
    var silent =
        new KVGrpc.KVImplBase() {
          @Override
          public void put(PutRequest request, StreamObserver<PutResponse> answer) {
            // Never answers.
          }
        };
    try (var member = new ScriptedMember(silent);
        var client = client(member.endpoint())) {
      assertThatThrownBy(() -> client.kv().within(ofMillis(300)).put("a", "1"))
          .isInstanceOf(IndefiniteException.class);
      assertThat(transport.unreachable()).isEmpty();
    }
  }

  @Test
  void whereNobodyListensNothingWasSent() {
    try (var port = ReservedPort.any();
        var client = client(port.endpoint())) {
      assertThatThrownBy(() -> client.kv().within(ofMillis(300)).put("a", "1"))
          .isInstanceOf(UnavailableException.class);
      assertThat(transport.unreachable().orElseThrow())
          .startsWith(port.endpoint())
          .contains("refused");
    }
  }

  @Test
  void resetAfterTheHandshakeIsReportedEvenIfTheReaderStartsLate() throws IOException {
    transport = new SocketTransport(ofSeconds(60), (tcp, host, port) -> new ResetTlsSocket());
    try (var server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        var client = client("127.0.0.1:" + server.getLocalPort())) {
      var unused = client.kv().async().get("a");

      await().atMost(ofSeconds(60)).until(() -> transport.unreachable().isPresent());
      assertThat(transport.unreachable().orElseThrow()).endsWith("Connection reset");
    }
  }

  /** As in the JDK, the input stream is unavailable once a write has met the reset. */
  private static final class ResetTlsSocket extends Socket {
    private final Thread writer = Thread.currentThread();

    @Override
    public OutputStream getOutputStream() {
      return OutputStream.nullOutputStream();
    }

    @Override
    public InputStream getInputStream() throws IOException {
      // Any other thread may get here after the first write.
      if (!Thread.currentThread().equals(writer)) {
        throw new SocketException("Socket input is already shutdown");
      }
      return new FilterInputStream(InputStream.nullInputStream()) {
        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
          throw new SocketException("Connection reset");
        }
      };
    }
  }

  @Test
  void aClientMayBeClosedTwice() {
    try (var member = new ScriptedMember(new OneValue())) {
      var client = client(member.endpoint());
      client.close();
      client.close();
    }
    assertThat(transport.loop().isShutdown()).isTrue();
  }

  @Test
  void whoeverDoesNotSpeakGrpcIsNamed() throws IOException {
    try (var server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        var client = client("127.0.0.1:" + server.getLocalPort())) {
      var unused =
          CompletableFuture.runAsync(
              () -> {
                while (!server.isClosed()) {
                  try (var connection = server.accept()) {
                    byte[] answer =
                        "HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.UTF_8);
                    connection.getOutputStream().write(answer);
                    // Reads until the client has closed: closing first could lose the answer.
                    long unread =
                        connection.getInputStream().transferTo(OutputStream.nullOutputStream());
                    assertThat(unread).isPositive();
                  } catch (IOException e) {
                    // Accepts the next connection, unless the test is over.
                  }
                }
              });
      var reading = client.kv().async().get("a");
      await().atMost(ofSeconds(60)).until(() -> transport.unreachable().isPresent());
      assertThat(transport.unreachable().orElseThrow())
          .isEqualTo(
              "127.0.0.1:"
                  + server.getLocalPort()
                  + ": the server does not use the gRPC protocol; check the port, and whether it"
                  + " needs TLS");
      assertThat(reading).isNotDone();
    }
  }
}
