package dev.keelson.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseTimeToLiveRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.mvccpb.Event;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.server.TestCluster;
import dev.keelson.server.WebSocketClient;
import dev.keelson.server.api.http.JsonStream;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Responses of a whole member that it reads from its store in parts. */
@Tag("MEM-stream")
@Tag("full")
@Timeout(180)
class LargeResponseScenarioTest {
  private static final ByteString FIRST = ByteString.copyFromUtf8("k");
  private static final ByteString END = ByteString.copyFromUtf8("l");
  private static final int FRAGMENT_BYTES = 2 << 20;

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private TestCluster cluster;
  private ManagedChannel channel;
  private KVGrpc.KVBlockingStub kv;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    cluster = new TestCluster(directory, 1).startAll();
    cluster.client(0).put("a", "1");
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", cluster.clientPort(0))
            .usePlaintext()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .flowControlWindow(1 << 16)
            .build();
    kv = KVGrpc.newBlockingStub(channel);
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    http.shutdownNow();
    cluster.close();
  }

  @Test
  void largeRevisionReachesEveryKindOfWatcherWholeAndInOrder() throws Exception {
    var stored = fill();
    var expected = new ArrayList<Event>();
    long revision = deleteAll();
    var plain = new Watcher(watch(revision).setWatchId(7));
    var fragmented = new Watcher(watch(revision).setFragment(true));
    String request = JsonFormat.printer().print(create(watch(revision).setWatchId(7)));
    try (var lines = JsonStream.open(cluster.clientPort(0), "/v3/watch").send(request);
        var socket = new WebSocketClient(http, url("ws", "/v3/watch"))) {
      socket.send(request);
      socket.next();
      lines.next();

      cluster.client(0).put("k-next", "1");

      for (var previous : stored) {
        var deleted = KeyValue.newBuilder().setKey(previous.getKey()).setModRevision(revision);
        var event = Event.newBuilder().setType(Event.EventType.DELETE);
        expected.add(event.setKv(deleted).setPrevKv(previous).build());
      }
      var whole = plain.next();
      assertThat(whole.getEventsList().equals(expected)).as("all events").isTrue();
      assertThat(whole.getWatchId()).isEqualTo(7);
      assertThat(whole.getHeader().getRevision()).isEqualTo(revision);
      assertThat(fragmented.joinFragments(revision).equals(expected)).as("fragments").isTrue();
      var json =
          JsonParser.parseString(JsonFormat.printer().preservingProtoFieldNames().print(whole));
      assertThat(json.equals(lines.result())).as("over HTTP").isTrue();
      assertThat(json.equals(socket.next().get("result"))).as("over a WebSocket").isTrue();

      assertThat(plain.next().getHeader().getRevision()).isEqualTo(revision + 1);
      assertThat(fragmented.next().getHeader().getRevision()).isEqualTo(revision + 1);
      assertThat(revisionOf(lines.result())).isEqualTo(revision + 1);
      assertThat(revisionOf(socket.next().getAsJsonObject("result"))).isEqualTo(revision + 1);
    }
  }

  @Test
  void compactionDuringALargeRevisionEndsTheStreamWithAnError() throws Exception {
    fill();
    double before = sentBytes();
    long revision = deleteAll();
    var paused = new Watcher(watch(revision));
    await().atMost(Duration.ofMinutes(1)).until(() -> sentBytes() > before + 200_000);

    cluster.client(0).compact(cluster.client(0).put("a", "2"));
    paused.call.request(1);

    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> paused.closed.isDone() || !paused.responses.isEmpty());
    assertThat(paused.responses.size()).isZero();
    var status = paused.closed.get();
    assertThat(status.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(status.getDescription()).contains("revision " + revision, "compacted");
  }

  @Test
  void leaseWithManyKeyBytesListsThemAll() {
    var leases = LeaseGrpc.newBlockingStub(channel);
    long lease = leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()).getID();
    var keys = new ArrayList<ByteString>();
    for (int i = 10; i < 50; i++) {
      keys.add(ByteString.copyFromUtf8(i + "k".repeat(220_000)));
      kv.put(PutRequest.newBuilder().setKey(keys.getLast()).setLease(lease).build());
    }

    var response =
        leases.leaseTimeToLive(
            LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build());

    assertThat(response.getKeysList().equals(keys)).as("all keys").isTrue();
    assertThat(response.getID()).isEqualTo(lease);
    assertThat(response.getGrantedTTL()).isEqualTo(600);
  }

  /** Writes 6 MB, with one value that nearly fills a fragment. */
  private List<KeyValue> fill() {
    for (int i = 10; i < 55; i++) {
      var value = ByteString.copyFromUtf8(String.valueOf(i).repeat(i == 32 ? 780_000 : 50_000));
      kv.put(
          PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k" + i)).setValue(value).build());
    }
    return kv.range(RangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END).build()).getKvsList();
  }

  private long deleteAll() {
    var all = DeleteRangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END).build();
    return kv.deleteRange(all).getHeader().getRevision();
  }

  /** Starts in the past, so that no previous value comes from the cache. */
  private static WatchCreateRequest.Builder watch(long revision) {
    return WatchCreateRequest.newBuilder()
        .setKey(FIRST)
        .setRangeEnd(END)
        .setPrevKv(true)
        .setStartRevision(revision);
  }

  private static WatchRequest create(WatchCreateRequest.Builder watch) {
    return WatchRequest.newBuilder().setCreateRequest(watch).build();
  }

  private static long revisionOf(JsonObject response) {
    return response.getAsJsonObject("header").get("revision").getAsLong();
  }

  private URI url(String scheme, String path) {
    return URI.create(scheme + "://127.0.0.1:" + cluster.clientPort(0) + path);
  }

  private double sentBytes() throws Exception {
    return http.send(
            HttpRequest.newBuilder(url("http", "/metrics")).build(), BodyHandlers.ofString())
        .body()
        .lines()
        .filter(line -> line.startsWith("etcd_network_client_grpc_sent_bytes_total"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  /** A gRPC watcher that reads only when it is asked for the next response. */
  private final class Watcher extends ClientCall.Listener<WatchResponse> {
    final ClientCall<WatchRequest, WatchResponse> call =
        channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
    final BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
    final CompletableFuture<Status> closed = new CompletableFuture<>();

    Watcher(WatchCreateRequest.Builder watch) throws InterruptedException {
      call.start(this, new Metadata());
      call.sendMessage(create(watch));
      assertThat(next().getCreated()).isTrue();
    }

    WatchResponse next() throws InterruptedException {
      call.request(1);
      var response = responses.poll(60, TimeUnit.SECONDS);
      assertThat(response).as("a response; the stream is %s", closed).isNotNull();
      return response;
    }

    List<Event> joinFragments(long revision) throws InterruptedException {
      var events = new ArrayList<Event>();
      WatchResponse part;
      do {
        part = next();
        assertThat(part.getSerializedSize()).isLessThan(FRAGMENT_BYTES);
        assertThat(part.getHeader().getRevision())
            .isEqualTo(revision - (part.getFragment() ? 1 : 0));
        events.addAll(part.getEventsList());
      } while (part.getFragment());
      return events;
    }

    @Override
    public void onMessage(WatchResponse message) {
      responses.add(message);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      closed.complete(status);
    }
  }
}
