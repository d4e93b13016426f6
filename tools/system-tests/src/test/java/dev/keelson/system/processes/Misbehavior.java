package dev.keelson.system.processes;

import static dev.keelson.system.processes.ClientBytes.CONTINUATION;
import static dev.keelson.system.processes.ClientBytes.END_STREAM;
import static dev.keelson.system.processes.ClientBytes.HEADERS;
import static dev.keelson.system.processes.ClientBytes.RESET;
import static dev.keelson.system.processes.ClientBytes.SETTINGS;
import static dev.keelson.system.processes.ClientBytes.call;
import static dev.keelson.system.processes.ClientBytes.data;
import static dev.keelson.system.processes.ClientBytes.fields;
import static dev.keelson.system.processes.ClientBytes.frame;
import static dev.keelson.system.processes.ClientBytes.join;
import static dev.keelson.system.processes.ClientBytes.message;
import static dev.keelson.system.processes.ClientBytes.post;
import static dev.keelson.system.processes.ClientBytes.preface;
import static dev.keelson.system.processes.ClientBytes.repeat;
import static dev.keelson.system.processes.ClientBytes.request;
import static dev.keelson.system.processes.ClientBytes.socketFrame;
import static dev.keelson.system.processes.ClientBytes.text;
import static dev.keelson.system.processes.ClientBytes.upgrade;
import static dev.keelson.system.processes.ClientBytes.varint;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.keelson.api.etcdserverpb.AuthUserChangePasswordRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.v3electionpb.LeaderRequest;
import dev.keelson.api.v3lockpb.LockRequest;
import java.util.Arrays;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Ways in which clients make a member hold memory. None of these clients reads a response. */
enum Misbehavior {
  UNFINISHED_CALLS,
  COMPRESSED_STREAM_MESSAGES,
  OPEN_STREAMS,
  UNREAD_CALLS,
  UNREAD_WRITES,
  UNREAD_STREAMS,
  UNREAD_SORTS,
  UNREAD_ELECTIONS,
  WAITING_LOCKS,
  WAITING_PASSWORDS,
  CANCELLED_CALLS,
  REQUESTS_OF_MANY_OBJECTS,
  UNREAD_CONTROL_FRAMES,
  UNFINISHED_HEADERS,
  IDLE_CONNECTIONS,
  HTTP2_UNFINISHED_JSON,
  HTTP2_UNREAD_JSON,
  HTTP1_UNFINISHED,
  HTTP1_PIPELINED,
  HTTP1_UNREAD,
  SOCKET_UNFINISHED,
  SOCKET_UNREAD;

  /** The store has this many values below "v/", from "v/0" on. */
  static final int VALUES = 8;

  static final int VALUE_BYTES = 1_000_000;

  /** For UNREAD_SORTS, the store has this many keys without values below "s/". */
  static final int SMALL_KEYS = 50_000;

  /** What a wave would make the member hold without a budget: more than its heap. */
  private static final int WAVE_BYTES = 256 << 20;

  private static final int MAX_CONNECTIONS = 2_000;
  private static final int MAX_STREAMS = 9_000;
  private static final String KV = "/etcdserverpb.KV/";
  private static final String WATCH = "/etcdserverpb.Watch/Watch";
  private static final String JSON_VALUES = "\"key\":\"di8=\",\"range_end\":\"djA=\"";
  private static final String JSON_WATCH =
      "{\"create_request\":{" + JSON_VALUES + ",\"start_revision\":1}}";

  /**
   * What each of some connections sends: an opening, then parts.
   *
   * @param part by a number that is a valid HTTP/2 stream id: 1, 3, 5 and so on
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Wave(String name, int connections, byte[] opening, int parts, IntFunction<byte[]> part) {}

  /** A wave of this kind with random sizes. */
  Wave wave(Random random) {
    return switch (this) {
      case UNFINISHED_CALLS -> unfinishedCalls(random);
      case COMPRESSED_STREAM_MESSAGES -> compressedWatches(random);
      case OPEN_STREAMS -> openStreams(random);
      case UNREAD_CALLS -> unreadCalls(random);
      case UNREAD_WRITES -> unreadWrites(random);
      case UNREAD_STREAMS -> unreadStreams(random);
      case UNREAD_SORTS -> unreadSorts(random);
      case UNREAD_ELECTIONS -> unreadElections(random);
      case WAITING_LOCKS -> waitingLocks(random);
      case WAITING_PASSWORDS -> waitingPasswords(random);
      case CANCELLED_CALLS -> cancelledCalls(random);
      case REQUESTS_OF_MANY_OBJECTS -> manyObjects(random);
      case UNREAD_CONTROL_FRAMES -> controlFrames(random);
      case UNFINISHED_HEADERS -> unfinishedHeaders(random);
      case IDLE_CONNECTIONS -> once("idle", MAX_CONNECTIONS, preface(0));
      case HTTP2_UNFINISHED_JSON -> unfinishedJson(random);
      case HTTP2_UNREAD_JSON -> unreadJson(random);
      case HTTP1_UNFINISHED -> unfinishedBodies(random);
      case HTTP1_PIPELINED -> pipelined(random);
      case HTTP1_UNREAD -> unreadHttp1(random);
      case SOCKET_UNFINISHED -> unfinishedSocketMessages(random);
      case SOCKET_UNREAD -> unreadSockets(random);
    };
  }

  private static Wave unfinishedCalls(Random random) {
    int size = pick(random, 20_000, 200_000, 1_000_000);
    int form = random.nextInt(3);
    byte[] whole =
        encoded(PutRequest.newBuilder().setKey(key("a")).setValue(zeros(size)), form == 0);
    byte[] body = form == 1 ? Arrays.copyOf(whole, whole.length - 1) : whole;
    var name = "puts of " + size + pick(form, " gzip", " partial", " whole");
    return streams(random, name, size, id -> join(call(id, KV + "Put"), data(id, body, false)));
  }

  private static Wave compressedWatches(Random random) {
    int size = pick(random, 100_000, 2_000_000);
    var create = WatchCreateRequest.newBuilder().setKey(zeros(size));
    byte[] body = repeat(encoded(WatchRequest.newBuilder().setCreateRequest(create), true), 16);
    return streams(
        random, "keys of " + size, 16 * size, id -> join(call(id, WATCH), data(id, body, false)));
  }

  private static Wave openStreams(Random random) {
    var token = "t".repeat(pick(random, 1_000, 15_000));
    var method = pick(random.nextInt(3), WATCH, KV + "Put", "/etcdserverpb.Lease/LeaseKeepAlive");
    // Each deadline is earlier than the one before, and so needs a new timer.
    return streams(
        random,
        method + " with tokens of " + token.length(),
        token.length() + 3_000,
        id -> call(id, method, "token", token, "grpc-timeout", (99_999 - id) + "S"));
  }

  private static Wave unreadCalls(Random random) {
    return switch (random.nextInt(3)) {
      case 0 -> calls(random, "small values", 50_000, KV + "Range", get("small"));
      case 1 -> calls(random, "large values", VALUE_BYTES, KV + "Range", get("v/0"));
      default -> calls(random, "ranges", VALUES * VALUE_BYTES, KV + "Range", allValues());
    };
  }

  /** Their responses cannot be refused in advance. */
  private static Wave unreadWrites(Random random) {
    int values = pick(random, 1, VALUES);
    var txn =
        TxnRequest.newBuilder()
            .addSuccess(
                RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(key("a"))))
            .addSuccess(RequestOp.newBuilder().setRequestRange(allValues().setLimit(values)));
    return calls(random, "transactions of " + values, values * VALUE_BYTES, KV + "Txn", txn);
  }

  private static Wave unreadStreams(Random random) {
    var create =
        WatchCreateRequest.newBuilder()
            .setKey(key("v/"))
            .setRangeEnd(key("v0"))
            .setStartRevision(1);
    var watch = WatchRequest.newBuilder().setCreateRequest(create);
    var sorted = allValues().setSortTarget(RangeRequest.SortTarget.VALUE);
    return switch (random.nextInt(3)) {
      case 0 -> calls(random, "watches", VALUE_BYTES, WATCH, watch);
      case 1 -> calls(random, "range streams", VALUE_BYTES, KV + "RangeStream", allValues());
      default -> calls(random, "sorted", VALUES * VALUE_BYTES, KV + "RangeStream", sorted);
    };
  }

  /** Small keys take several times more memory than their encoding. */
  private static Wave unreadSorts(Random random) {
    var sorted = get("s/").setRangeEnd(key("s0")).setSortTarget(RangeRequest.SortTarget.VALUE);
    return calls(random, "small keys", 50 * SMALL_KEYS, KV + "RangeStream", sorted);
  }

  private static Wave unreadElections(Random random) {
    var election = LeaderRequest.newBuilder().setName(key("v"));
    return calls(random, "observers", VALUE_BYTES, "/v3electionpb.Election/Observe", election);
  }

  /** An unknown field makes each call large without making its key large. */
  private static Wave waitingLocks(Random random) {
    byte[] lock = LockRequest.newBuilder().setName(key("lock")).build().toByteArray();
    byte[] padding = join(varint(100 << 3 | 2), varint(1_000_000), new byte[1_000_000]);
    return calls(random, "locks", 1_000_000, "/v3lockpb.Lock/Lock", join(lock, padding));
  }

  private static Wave waitingPasswords(Random random) {
    var change =
        AuthUserChangePasswordRequest.newBuilder().setName("n".repeat(1_000_000)).setPassword("p");
    return calls(random, "passwords", 1_000_000, "/etcdserverpb.Auth/UserChangePassword", change);
  }

  /** Calls with large keys that end at once: cancelled, or with an empty result. */
  private static Wave cancelledCalls(Random random) {
    var range = RangeRequest.newBuilder().setKey(zeros(1_000_000)).setRangeEnd(key("a"));
    byte[] body = encoded(range.setSerializable(random.nextBoolean()), true);
    // A delete request has the same key fields.
    String method = pick(random.nextInt(4), "Range", "Range", "RangeStream", "DeleteRange");
    boolean cancels = random.nextInt(4) > 0;
    return streams(
        random,
        (cancels ? "cancelled " : "completed ") + method,
        1_000_000,
        id ->
            join(
                call(id, KV + method),
                data(id, body, true),
                cancels ? frame(RESET, 0, id, new byte[] {0, 0, 0, 8}) : new byte[0]));
  }

  private static Wave manyObjects(Random random) {
    int heldBytes = 32 << 20;
    return switch (random.nextInt(3)) {
      case 0 ->
          calls(random, "compares", heldBytes, KV + "Txn", repeat(new byte[] {10, 0}, 1_000_000));
      case 1 -> {
        var unknown =
            IntStream.range(1_000, 400_000).mapToObj(n -> join(varint(n << 3), new byte[1]));
        yield calls(
            random, "unknown fields", heldBytes, KV + "Put", join(unknown.toArray(byte[][]::new)));
      }
      default ->
          once("JSON", 4, post("/v3/kv/txn", "{\"compare\":[" + "{},".repeat(1_300_000) + "{}]}"));
    };
  }

  private static Wave controlFrames(Random random) {
    if (random.nextBoolean()) {
      byte[] settings = repeat(frame(SETTINGS, 0, 0, new byte[0]), 10_000);
      return new Wave("settings", 2, preface(0), 100, _ -> settings);
    }
    var unknown = "/x/" + "m".repeat(15_000);
    return streams(random, "unknown methods", 15_000, id -> call(id, unknown));
  }

  private static Wave unfinishedHeaders(Random random) {
    if (random.nextBoolean()) {
      byte[] part = fields("x", "h".repeat(15_000));
      byte[] more = repeat(frame(CONTINUATION, 0, 1, part), 3);
      return once("HTTP/2", MAX_CONNECTIONS, join(preface(0), frame(HEADERS, 0, 1, part), more));
    }
    var head = "GET /health HTTP/1.1\r\n" + "a:b\r\n".repeat(pick(random, 120, 2_000));
    return once("HTTP/1.1 of " + head.length(), MAX_CONNECTIONS, text(head));
  }

  private static Wave unfinishedJson(Random random) {
    int size = pick(random, 100_000, 1_000_000);
    var path = pick(random.nextInt(2), "/v3/kv/put", "/v3/watch");
    byte[] body = text("{\"key\":\"" + "A".repeat(size));
    return streams(
        random,
        path + " of " + size,
        size,
        id -> join(request(id, "POST", path, 0), data(id, body, false)));
  }

  private static Wave unreadJson(Random random) {
    if (random.nextInt(3) == 0) {
      return streams(random, "metrics", 200_000, id -> request(id, "GET", "/metrics", END_STREAM));
    }
    var path = pick(random.nextInt(2), "/v3/kv/range", "/v3/watch");
    byte[] body = text(path.endsWith("watch") ? JSON_WATCH : "{" + JSON_VALUES + "}");
    return streams(
        random,
        path,
        VALUES * VALUE_BYTES,
        id -> join(request(id, "POST", path, 0), data(id, body, true)));
  }

  private static Wave unfinishedBodies(Random random) {
    int size = pick(random, 300_000, 3_000_000);
    var path = pick(random.nextInt(2), "/v3/kv/put", "/v3/watch");
    var body = "{\"key\":\"" + "A".repeat(size);
    return once(path + " of " + size, WAVE_BYTES / size, post(path, size + 100, body));
  }

  /** The first request never ends, so that all others wait. */
  private static Wave pipelined(Random random) {
    byte[] more = repeat(text("GET / HTTP/1.1\r\n\r\n"), 5_000);
    return new Wave("requests", pick(random, 50, 400), post("/v3/watch", "{}"), 2, _ -> more);
  }

  private static Wave unreadHttp1(Random random) {
    return random.nextBoolean()
        ? once("ranges", 40, post("/v3/kv/range", "{" + JSON_VALUES + "}"))
        : once("watches", 40, post("/v3/watch", JSON_WATCH));
  }

  private static Wave unfinishedSocketMessages(Random random) {
    int size = pick(random, 300_000, 3_000_000);
    byte[] opening = upgrade("/v3/watch");
    if (random.nextBoolean()) {
      byte[] whole = socketFrame(0x81, new byte[size]);
      byte[] partial = Arrays.copyOf(whole, whole.length - 1);
      return new Wave("frames of " + size, WAVE_BYTES / size, opening, 1, _ -> partial);
    }
    byte[] ping = socketFrame(0x89, new byte[1]);
    byte[] first = join(socketFrame(0x01, new byte[10_000]), ping);
    byte[] next = join(socketFrame(0x00, new byte[10_000]), ping);
    return new Wave(
        "fragments of " + size,
        WAVE_BYTES / size,
        opening,
        size / 10_000,
        id -> id == 1 ? first : next);
  }

  private static Wave unreadSockets(Random random) {
    byte[] opening = upgrade("/v3/watch");
    if (random.nextBoolean()) {
      byte[] pings = repeat(socketFrame(0x89, new byte[125]), 1_000);
      return new Wave("pings", pick(random, 1, 2), opening, 500, _ -> pings);
    }
    return new Wave("watches", 40, opening, 1, _ -> socketFrame(0x81, text(JSON_WATCH)));
  }

  // Shapes of waves

  private static Wave once(String name, int connections, byte[] bytes) {
    return new Wave(name, connections, bytes, 0, _ -> bytes);
  }

  private static Wave calls(
      Random random, String name, int heldBytes, String method, MessageLite.Builder request) {
    return calls(random, name, heldBytes, method, request.build().toByteArray());
  }

  private static Wave calls(
      Random random, String name, int heldBytes, String method, byte[] request) {
    byte[] body = message(request, request.length > 1_000);
    return streams(random, name, heldBytes, id -> join(call(id, method), data(id, body, true)));
  }

  /** Spreads streams that each hold this much over one, some or many HTTP/2 connections. */
  private static Wave streams(
      Random random, String name, int heldBytes, IntFunction<byte[]> stream) {
    int count = WAVE_BYTES / heldBytes;
    int connections = Math.clamp(pick(random, 1, 8, 200), Math.ceilDiv(count, MAX_STREAMS), count);
    byte[] opening = preface(pick(random, 0, 1 << 30));
    return new Wave(name, connections, opening, count / connections, stream);
  }

  private static int pick(Random random, int... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private static String pick(int index, String... choices) {
    return choices[index];
  }

  private static byte[] encoded(MessageLite.Builder request, boolean compressed) {
    return message(request.build().toByteArray(), compressed);
  }

  private static RangeRequest.Builder get(String key) {
    return RangeRequest.newBuilder().setKey(key(key));
  }

  static RangeRequest.Builder allValues() {
    return get("v/").setRangeEnd(key("v0"));
  }

  static ByteString key(String key) {
    return ByteString.copyFromUtf8(key);
  }

  static ByteString zeros(int size) {
    return ByteString.copyFrom(new byte[size]);
  }
}
