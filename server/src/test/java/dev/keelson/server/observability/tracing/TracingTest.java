package dev.keelson.server.observability.tracing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.server.api.port.TestPort;
import dev.keelson.server.config.ServerConfig;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.opentelemetry.proto.trace.v1.Span;
import io.opentelemetry.proto.trace.v1.Status;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("OP42")
@Timeout(120)
@Tag("full")
class TracingTest {
  private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
  private static final String CALLER = "00f067aa0ba902b7";
  private static final String RECORDED = "00-" + TRACE + "-" + CALLER + "-01";
  private static final String UNRECORDED = "00-" + TRACE + "-" + CALLER + "-00";
  private static final int ALL = 1_000_000;

  private static final PutRequest PUT =
      PutRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8("k"))
          .setValue(ByteString.copyFromUtf8("secret"))
          .build();

  private Collector collector;

  @BeforeEach
  void listen() throws Exception {
    collector = new Collector();
  }

  @AfterEach
  void close() {
    collector.close();
  }

  private Tracing tracing(int perMillion) {
    // Closing waits for the last export, which takes over a second on a busy machine.
    var setting = new ServerConfig.Tracing(collector.address(), "etcd", "a", perMillion);
    return Tracing.start(setting, Duration.ofMinutes(1), Duration.ofMinutes(1));
  }

  private static KVGrpc.KVBlockingStub kv(TestPort port) {
    return KVGrpc.newBlockingStub(port.channel());
  }

  /** With the header that a client sends whose own work is traced. */
  private static KVGrpc.KVBlockingStub kv(TestPort port, String trace) {
    var headers = new Metadata();
    headers.put(Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER), trace);
    return kv(port).withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  @Test
  void aCallIsAPartOfItsClientsTrace() {
    try (var tracing = tracing(0);
        var port = TestPort.start(tracing.calls())) {
      kv(port, RECORDED).put(PUT);
    }

    assertThat(collector.names()).containsExactly("put", "etcdserverpb.KV/Put");
    Span call = collector.span("etcdserverpb.KV/Put");
    Span put = collector.span("put");
    assertThat(hex(call.getTraceId())).isEqualTo(TRACE);
    assertThat(hex(call.getParentSpanId())).isEqualTo(CALLER);
    assertThat(call.getKind()).isEqualTo(Span.SpanKind.SPAN_KIND_SERVER);
    assertThat(put.getTraceId()).isEqualTo(call.getTraceId());
    assertThat(put.getParentSpanId()).isEqualTo(call.getSpanId());
    assertThat(Collector.texts(put.getAttributesList())).isEqualTo(Map.of("key", "k"));
    assertThat(collector.sender())
        .containsEntry("service.name", "etcd")
        .containsEntry("service.instance.id", "a");
  }

  @Test
  void aCallOverHttpIsAPartOfItsClientsTrace() throws Exception {
    try (var tracing = tracing(0);
        var port = TestPort.start(tracing.calls());
        var http = HttpClient.newHttpClient()) {
      var request =
          HttpRequest.newBuilder(
                  URI.create("http://127.0.0.1:" + port.address().getPort() + "/v3/kv/range"))
              .header("traceparent", RECORDED)
              .POST(BodyPublishers.ofString("{\"key\":\"aw==\"}"))
              .build();
      assertThat(http.send(request, BodyHandlers.ofString()).statusCode()).isEqualTo(200);
    }

    assertThat(collector.names()).containsExactly("range", "etcdserverpb.KV/Range");
    assertThat(hex(collector.span("range").getTraceId())).isEqualTo(TRACE);
  }

  @Test
  void theRateIsForCallsThatNoClientTraces() {
    try (var tracing = tracing(ALL);
        var port = TestPort.start(tracing.calls())) {
      kv(port, UNRECORDED).put(PUT);
      kv(port).range(RangeRequest.newBuilder().setKey(PUT.getKey()).build());
    }
    assertThat(collector.names()).containsExactly("range", "etcdserverpb.KV/Range");
  }

  @Test
  void withoutARateOnlyTracedCallsAreSent() {
    try (var tracing = tracing(0);
        var port = TestPort.start(tracing.calls())) {
      kv(port).put(PUT);
      kv(port, RECORDED).range(RangeRequest.newBuilder().setKey(PUT.getKey()).build());
    }
    assertThat(collector.names()).containsExactly("range", "etcdserverpb.KV/Range");
  }

  @Test
  void aFailedCallSaysWhatItFailedWith() {
    try (var tracing = tracing(ALL);
        var port = TestPort.start(tracing.calls())) {
      port.replica.failWith(EtcdError.TIMEOUT);
      assertThatThrownBy(() -> kv(port).put(PUT)).isInstanceOf(StatusRuntimeException.class);
    }
    for (Span span : collector.spans()) {
      assertThat(span.getStatus().getCode()).isEqualTo(Status.StatusCode.STATUS_CODE_ERROR);
      assertThat(span.getStatus().getMessage()).isEqualTo("etcdserver: request timed out");
    }
    assertThat(collector.names()).containsExactly("put", "etcdserverpb.KV/Put");
  }

  @Test
  void eachRenewalOfAStreamHasASpan() {
    try (var tracing = tracing(ALL);
        var port = TestPort.start(tracing.calls())) {
      var ended = new CompletableFuture<Void>();
      var renewals =
          LeaseGrpc.newStub(port.channel())
              .leaseKeepAlive(
                  new StreamObserver<LeaseKeepAliveResponse>() {
                    @Override
                    public void onNext(LeaseKeepAliveResponse response) {}

                    @Override
                    public void onError(Throwable failure) {
                      ended.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {
                      ended.complete(null);
                    }
                  });
      renewals.onNext(LeaseKeepAliveRequest.newBuilder().setID(1).build());
      renewals.onNext(LeaseKeepAliveRequest.newBuilder().setID(2).build());
      renewals.onCompleted();
      ended.join();
    }
    assertThat(collector.names())
        .containsExactly("lease_renew", "lease_renew", "etcdserverpb.Lease/LeaseKeepAlive");
  }

  @Test
  void aCollectorThatDoesNotAnswerHoldsNothingUp() {
    collector.silent = true;
    var setting = new ServerConfig.Tracing(collector.address(), "etcd", "a", ALL);
    // The first export never times out, so a put that waited for it would never end.
    try (var tracing = Tracing.start(setting, Duration.ofDays(1), Duration.ZERO);
        var port = TestPort.start(tracing.calls())) {
      var kv = kv(port).withDeadlineAfter(Duration.ofMinutes(10));
      kv.put(PUT);
      await().until(() -> !collector.spans().isEmpty());
      // More than the queue holds, while a batch waits for its answer.
      for (int i = 0; i < 3_000; i++) {
        kv.put(PUT);
      }
      assertThat(collector.names()).hasSizeBetween(1, 2);
    }
  }

  private static String hex(ByteString bytes) {
    return HexFormat.of().formatHex(bytes.toByteArray());
  }
}
