package dev.keelson.server.state.watch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.server.TestCluster;
import dev.keelson.server.WebSocketClient;
import dev.keelson.server.api.http.JsonStream;
import dev.keelson.testing.Seeds;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Clients that go on after the header of the last answer they got, as many do: whatever that answer
 * was, they miss nothing. The history has more revisions than one answer takes, large values, and a
 * revision that does not fit into a fragment.
 */
@Tag("W14")
@Tag("W15")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
@Tag("safety")
class WatchResumeTest {
  private static final int WRITES = 2_500;
  private static final int MAX_REQUEST_BYTES = 100_000;

  /** Of which two make a request too large, and a dozen a fragment. */
  private static final int LARGE_BYTES = 60_000;

  /** One event, as far as it tells one from the others. */
  private record Seen(long revision, String key) {}

  private final HttpClient http = HttpClient.newHttpClient();
  private final List<Seen> history = new ArrayList<>();
  private TestCluster cluster;

  static LongStream seeds() {
    return Seeds.of(WatchResumeTest.class, 8, 100);
  }

  @BeforeAll
  void write(@TempDir Path directory) throws Exception {
    cluster = new TestCluster(directory, 1, "--max-request-bytes=" + MAX_REQUEST_BYTES).startAll();
    var kv = KVGrpc.newFutureStub(cluster.client(0).channel());
    var random = new Random(1);
    var written = new ArrayList<Callable<List<Seen>>>();
    for (int i = 0; i < WRITES; i++) {
      written.add(
          switch (i % 100) {
            case 3 -> put(kv, "r/large/" + i % 2_000, LARGE_BYTES);
            case 50 -> several(kv);
            default -> put(kv, (random.nextInt(9) == 0 ? "r/a/" : "r/b/") + random.nextInt(50), 9);
          });
    }
    for (var write : written) {
      history.addAll(write.call());
    }
    history.addAll(deleteLarge(kv).call());
    assertThat(history.getLast().revision()).isGreaterThan(WRITES);
  }

  @AfterAll
  void stop() {
    http.close();
    cluster.close();
  }

  private static PutRequest putOf(String key, int bytes) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFrom(new byte[bytes]))
        .build();
  }

  private static Callable<List<Seen>> put(KVGrpc.KVFutureStub kv, String key, int bytes) {
    var answer = kv.put(putOf(key, bytes));
    return () -> List.of(new Seen(answer.get().getHeader().getRevision(), key));
  }

  /** A revision with many events for some, and none for others. */
  private static Callable<List<Seen>> several(KVGrpc.KVFutureStub kv) {
    var txn = TxnRequest.newBuilder();
    for (int i = 0; i < 100; i++) {
      txn.addSuccess(RequestOp.newBuilder().setRequestPut(putOf("r/b/" + i, 9)));
    }
    var answer = kv.txn(txn.build());
    return () -> {
      long revision = answer.get().getHeader().getRevision();
      return LongStream.range(0, 100).mapToObj(i -> new Seen(revision, "r/b/" + i)).toList();
    };
  }

  /** With what was before, its events are more than a fragment takes. */
  private static Callable<List<Seen>> deleteLarge(KVGrpc.KVFutureStub kv) {
    var answer =
        kv.deleteRange(
            DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("r/large/"))
                .setRangeEnd(ByteString.copyFromUtf8("r/large0"))
                .setPrevKv(true)
                .build());
    return () -> {
      long revision = answer.get().getHeader().getRevision();
      return answer.get().getPrevKvsList().stream()
          .map(before -> new Seen(revision, before.getKey().toStringUtf8()))
          .toList();
    };
  }

  /** One watcher of a client that goes by headers. */
  private final class Follower {
    private final long id;
    private final String prefix;
    private final boolean previous;
    private final boolean fragment;
    private final Set<Seen> expected;
    private final Set<Seen> heard = new HashSet<>();
    private long next;

    Follower(long id, String prefix, long start, boolean previous, boolean fragment) {
      this.id = id;
      this.prefix = prefix;
      this.previous = previous;
      this.fragment = fragment;
      this.next = start;
      this.expected =
          history.stream()
              .filter(seen -> seen.revision() >= start && seen.key().startsWith(prefix))
              .collect(Collectors.toSet());
    }

    boolean isComplete() {
      return heard.equals(expected);
    }

    ByteString end() {
      return ByteString.copyFromUtf8(prefix.substring(0, prefix.length() - 1) + "0");
    }

    WatchRequest request() {
      var create =
          WatchCreateRequest.newBuilder()
              .setWatchId(id)
              .setKey(ByteString.copyFromUtf8(prefix))
              .setRangeEnd(end())
              .setStartRevision(next)
              .setPrevKv(previous)
              .setFragment(fragment);
      return WatchRequest.newBuilder().setCreateRequest(create).build();
    }

    String json() {
      return """
      {"create_request":{"watch_id":"%d","key":"%s","range_end":"%s","start_revision":"%d"}}\
      """
          .formatted(id, base64(prefix), base64(end().toStringUtf8()), next);
    }

    void hear(WatchResponse answer) {
      assertThat(answer.getCanceled()).as(answer::getCancelReason).isFalse();
      for (var event : answer.getEventsList()) {
        heard(event.getKv().getModRevision(), event.getKv().getKey().toStringUtf8());
      }
      next = answer.getHeader().getRevision() + 1;
    }

    void hear(JsonObject answer) {
      if (answer.has("events")) {
        for (JsonElement event : answer.getAsJsonArray("events")) {
          var kv = event.getAsJsonObject().getAsJsonObject("kv");
          var key = new String(Base64.getDecoder().decode(kv.get("key").getAsString()), UTF_8);
          heard(kv.get("mod_revision").getAsLong(), key);
        }
      }
      next = answer.getAsJsonObject("header").get("revision").getAsLong() + 1;
    }

    private void heard(long revision, String key) {
      assertThat(revision).as("%s after the header %d", key, next - 1).isGreaterThanOrEqualTo(next);
      heard.add(new Seen(revision, key));
    }
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  private static boolean areComplete(List<Follower> followers) {
    return followers.stream().allMatch(Follower::isComplete);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void nothingIsMissedWhereverAConnectionBreaks(long seed) throws Exception {
    var random = new Random(seed);
    var followers = new ArrayList<Follower>();
    for (var prefix : List.of("r/", "r/a/", "r/b/", "r/large/")) {
      long start = 2L + random.nextInt(random.nextBoolean() ? 20 : WRITES);
      followers.add(
          new Follower(
              followers.size() + 1, prefix, start, random.nextBoolean(), random.nextBoolean()));
    }

    for (int connections = 0; !areComplete(followers); connections++) {
      assertThat(connections).isLessThan(1_000);
      connect(followers, 1 + random.nextInt(12));
    }
  }

  /** Takes some answers, and is gone. */
  private void connect(List<Follower> followers, int answers) throws InterruptedException {
    var told = new LinkedBlockingQueue<WatchResponse>();
    var options = CallOptions.DEFAULT.withMaxInboundMessageSize(64 << 20);
    var call = cluster.client(0).channel().newCall(WatchGrpc.getWatchMethod(), options);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(WatchResponse message) {
            told.add(message);
          }
        },
        new Metadata());
    call.request(answers);
    followers.forEach(follower -> call.sendMessage(follower.request()));
    for (int i = 0; i < answers && !areComplete(followers); i++) {
      var answer = requireNonNull(told.poll(60, TimeUnit.SECONDS), "something was missed");
      followers.get((int) answer.getWatchId() - 1).hear(answer);
    }
    call.cancel("cut off", null);
  }

  /** Who is told of the past, over whatever it comes. */
  private List<Follower> fromTheStart() {
    return List.of(
        new Follower(1, "r/a/", 2, false, false), new Follower(2, "r/b/", 2, false, false));
  }

  private static void hearAll(List<Follower> followers, Callable<JsonObject> answers)
      throws Exception {
    while (!areComplete(followers)) {
      var answer = answers.call();
      followers.get(answer.get("watch_id").getAsInt() - 1).hear(answer);
    }
  }

  @Test
  void anAnswerOverHttpNamesNothingThatIsStillToCome() throws Exception {
    var followers = fromTheStart();
    try (var stream = JsonStream.open(cluster.clientPort(0), "/v3/watch")) {
      stream.send(followers.get(0).json() + followers.get(1).json());
      hearAll(followers, stream::result);
    }
  }

  @Test
  void anAnswerOverAWebSocketNamesNothingThatIsStillToCome() throws Exception {
    var followers = fromTheStart();
    var uri = URI.create("ws://127.0.0.1:" + cluster.clientPort(0) + "/v3/watch");
    try (var socket = new WebSocketClient(http, uri)) {
      followers.forEach(follower -> socket.send(follower.json()));
      hearAll(followers, () -> socket.next().getAsJsonObject("result"));
    }
  }
}
