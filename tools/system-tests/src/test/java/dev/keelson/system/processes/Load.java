package dev.keelson.system.processes;

import static dev.keelson.system.processes.Misbehavior.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.MessageLite;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.conformance.store.Store;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** Well-behaved clients that repeat their calls and read every response, on the keys in "k/". */
final class Load implements AutoCloseable {
  private static final String KV = "etcdserverpb.KV/";
  private static final String OK = "OK";
  private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();
  private static final int LARGE_BYTES = 1 << 20;

  /** What a member under load may answer. */
  private static final Set<String> EXPECTED =
      Set.of(
          OK,
          "too many requests",
          "UNAVAILABLE",
          "DEADLINE_EXCEEDED",
          "was applied",
          "budget exhausted");

  private final List<String> endpoints;
  private final List<Store> connections = new ArrayList<>();
  private final ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Map<String, Integer> outcomes = new ConcurrentHashMap<>();
  private final AtomicInteger numbers = new AtomicInteger();
  private final AtomicInteger transfers = new AtomicInteger();
  private volatile boolean stopped;

  /** Connections go to the endpoints in turn. */
  Load(List<String> endpoints) {
    this.endpoints = endpoints;
  }

  static PutRequest.Builder put(int key, ByteString value) {
    return PutRequest.newBuilder().setKey(key("k/" + key)).setValue(value);
  }

  static RangeRequest.Builder get(int key) {
    return RangeRequest.newBuilder().setKey(key("k/" + key));
  }

  static RangeRequest.Builder list() {
    return RangeRequest.newBuilder().setKey(key("k/")).setRangeEnd(key("k0"));
  }

  static DeleteRangeRequest.Builder deleteAll() {
    return DeleteRangeRequest.newBuilder().setKey(key("k/")).setRangeEnd(key("k0"));
  }

  /** A small write with a large response. */
  static TxnRequest.Builder getAndPut(int key) {
    return TxnRequest.newBuilder()
        .addSuccess(RequestOp.newBuilder().setRequestRange(get(key)))
        .addSuccess(
            RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(key("other"))));
  }

  /**
   * Adds callers that repeat a call of the KV service.
   *
   * @param request by the number of the call
   */
  void call(int connections, int callersOnEach, IntFunction<MessageLite.Builder> request) {
    for (int i = 0; i < connections; i++) {
      var store = connect();
      for (int j = 0; j < callersOnEach; j++) {
        repeat(
            () -> {
              var message = request.apply(numbers.getAndIncrement()).build();
              String method = message.getClass().getSimpleName().replace("Request", "");
              return send(store, KV + method, message);
            });
      }
    }
  }

  /** Adds watchers of all keys, which start again if their stream ends. */
  void watch(int connections, boolean previous, long startRevision) {
    var create =
        WatchCreateRequest.newBuilder()
            .setKey(key("k/"))
            .setRangeEnd(key("k0"))
            .setPrevKv(previous)
            .setStartRevision(startRevision);
    var request = WatchRequest.newBuilder().setCreateRequest(create).build();
    for (int i = 0; i < connections; i++) {
      var store = connect();
      repeat(() -> send(store, "etcdserverpb.Watch/Watch", request));
    }
  }

  /** Adds callers that put a value through the JSON gateway, and ask for the previous one. */
  void putJson(int count, ByteString value) {
    byte[] body =
        ClientBytes.join(
            ClientBytes.text("{\"key\":\"ay8w\",\"prev_kv\":true,\"value\":\""),
            Base64.getEncoder().encode(value.toByteArray()),
            ClientBytes.text("\"}"));
    for (int i = 0; i < count; i++) {
      var request =
          HttpRequest.newBuilder(
                  URI.create("http://" + endpoints.get(i % endpoints.size()) + "/v3/kv/put"))
              .timeout(Clusters.PATIENCE)
              .POST(
                  HttpRequest.BodyPublishers.fromPublisher(
                      HttpRequest.BodyPublishers.ofInputStream(
                          () -> new ByteArrayInputStream(body)),
                      body.length))
              .build();
      repeat(() -> post(request));
    }
  }

  private String post(HttpRequest request) {
    return http.sendAsync(request, BodyHandlers.discarding())
        .thenApply(
            response ->
                switch (response.statusCode()) {
                  case 200 -> OK;
                  case 429 -> "too many requests";
                  case 503, 504 -> "UNAVAILABLE";
                  default -> "HTTP " + response.statusCode();
                })
        .exceptionally(_ -> "UNAVAILABLE")
        .join();
  }

  /**
   * Waits for large requests and responses, and fails if a member exits. Each round has its own
   * timeout, so that a longer run does not require a faster machine.
   *
   * @param alive whether all members run
   */
  void awaitTransfers(int rounds, int perRound, BooleanSupplier alive) {
    for (int round = 1; round <= rounds; round++) {
      int count = round * perRound;
      await()
          .atMost(Clusters.PATIENCE)
          .failFast("a member has exited", () -> !alive.getAsBoolean())
          .untilAsserted(
              () ->
                  assertThat(transfers.get())
                      .as("progress with %s", outcomes)
                      .isGreaterThanOrEqualTo(count));
    }
    System.out.println("outcomes: " + new TreeMap<>(outcomes));
    assertThat(outcomes.keySet()).isSubsetOf(EXPECTED);
  }

  private Store connect() {
    var store = Store.connect(endpoints.get(connections.size() % endpoints.size()));
    connections.add(store);
    return store;
  }

  private void repeat(Supplier<String> call) {
    callers.execute(
        () -> {
          while (!stopped) {
            int before = transfers.get();
            String outcome = call.get();
            outcomes.merge(outcome, 1, Integer::sum);
            if (!outcome.equals(OK) || transfers.get() == before) {
              LockSupport.parkNanos(RETRY_NANOS);
            }
          }
        });
  }

  @SuppressWarnings("unchecked") // the marshaller only serializes, which works for any message
  private String send(Store store, String method, MessageLite request) {
    var requests =
        (MethodDescriptor.Marshaller<MessageLite>)
            (Object) ProtoUtils.marshaller(Empty.getDefaultInstance());
    var descriptor =
        MethodDescriptor.newBuilder(requests, new Discarding())
            .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
            .setFullMethodName(method)
            .build();
    var options =
        CallOptions.DEFAULT.withDeadlineAfter(Clusters.PATIENCE.toSeconds(), TimeUnit.SECONDS);
    var end = new End();
    var call = store.channel().newCall(descriptor, options);
    call.start(end, new Metadata());
    call.request(Integer.MAX_VALUE);
    call.sendMessage(request);
    call.halfClose();
    String outcome = end.outcome();
    if (outcome.equals(OK) && request.getSerializedSize() > LARGE_BYTES) {
      transfers.incrementAndGet();
    }
    return outcome;
  }

  @Override
  public void close() {
    stopped = true;
    connections.forEach(Store::close);
    http.shutdownNow();
    callers.close();
  }

  private static final class End extends ClientCall.Listener<Empty> {
    private final Semaphore closed = new Semaphore(0);
    private Status status = Status.UNKNOWN;

    @Override
    public void onClose(Status end, Metadata trailers) {
      status = end;
      closed.release();
    }

    String outcome() {
      closed.acquireUninterruptibly();
      // A connection that closes while the client writes to it has no fixed status.
      String text = status.getCause() != null ? "UNAVAILABLE" : status.toString();
      return status.isOk() ? OK : EXPECTED.stream().filter(text::contains).findFirst().orElse(text);
    }
  }

  /** Keeps the responses out of the test's heap. */
  private final class Discarding implements MethodDescriptor.Marshaller<Empty> {
    @Override
    public InputStream stream(Empty value) {
      return InputStream.nullInputStream();
    }

    @Override
    public Empty parse(InputStream stream) {
      try {
        transfers.addAndGet(stream.available() > LARGE_BYTES ? 1 : 0);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return Empty.getDefaultInstance();
    }
  }
}
