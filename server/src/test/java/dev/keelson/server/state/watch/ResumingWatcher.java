package dev.keelson.server.state.watch;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.mvccpb.Event;
import dev.keelson.api.mvccpb.KeyValue;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Watches all keys that start with "k", with previous values, over one protocol and through its own
 * {@link ThrottledLink}. Like a real client it watches again only after it has seen its stream end,
 * so a stream that the member drops silently leaves it behind.
 */
final class ResumingWatcher implements AutoCloseable {
  enum Protocol {
    GRPC,
    HTTP,
    WEB_SOCKET
  }

  /**
   * An event.
   *
   * @param value its first characters; empty for a delete
   * @param previous the first characters of the previous value; empty if there is none
   */
  record Seen(long revision, String key, String value, String previous) {}

  /** How many characters of a value identify it. */
  static final int LABEL_LENGTH = 8;

  final ThrottledLink link;

  /** Sent as gRPC metadata with each new stream. */
  final Map<String, String> metadata = new HashMap<>();

  /** Texts that a JSON client sends after its create request. */
  final List<String> laterTexts = new ArrayList<>();

  private final Protocol protocol;
  private final boolean fragments;
  private final List<Seen> seen = new ArrayList<>();
  private final List<String> ends = new ArrayList<>();
  private long next;
  private long compactRevision;
  private @Nullable Attempt attempt;

  ResumingWatcher(int memberPort, Protocol protocol, boolean fragments, long start)
      throws IOException {
    this.link = new ThrottledLink(memberPort);
    this.protocol = protocol;
    this.fragments = fragments;
    this.next = start;
  }

  synchronized List<Seen> seen() {
    return List.copyOf(seen);
  }

  /** Why each of its streams ended. */
  synchronized List<String> ends() {
    return List.copyOf(ends);
  }

  /** The revision that the member reported as compacted; 0 if it reported none. */
  synchronized long compactRevision() {
    return compactRevision;
  }

  synchronized long next() {
    return next;
  }

  synchronized boolean isWatching() {
    return attempt != null && attempt.created && !attempt.ended;
  }

  /** Opens a stream unless the last one is still open, as far as this client knows. */
  void watchIfEnded() {
    var fresh = new Attempt();
    Attempt last;
    long start;
    synchronized (this) {
      last = attempt;
      if (compactRevision > 0 || (last != null && !last.ended)) {
        return;
      }
      attempt = fresh;
      start = next;
    }
    if (last != null) {
      last.disconnect.run();
    }
    switch (protocol) {
      case GRPC -> fresh.overGrpc(start);
      case HTTP -> fresh.overHttp(start);
      case WEB_SOCKET -> fresh.overWebSocket(start);
    }
  }

  @Override
  public synchronized String toString() {
    return "%s fragments=%s next=%d ends=%s".formatted(protocol, fragments, next, ends);
  }

  @Override
  public void close() {
    link.close();
    Attempt last;
    synchronized (this) {
      last = attempt;
    }
    if (last != null) {
      last.disconnect.run();
    }
  }

  /** One stream. */
  private final class Attempt {
    private final List<Seen> incomplete = new ArrayList<>();
    private Runnable disconnect = () -> {};
    private boolean created;
    private boolean ended;

    void overGrpc(long start) {
      var channel =
          NettyChannelBuilder.forAddress("127.0.0.1", link.port())
              .usePlaintext()
              .flowControlWindow(1 << 20)
              .maxInboundMessageSize(Integer.MAX_VALUE)
              .build();
      disconnect = channel::shutdownNow;
      var call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
      var headers = new Metadata();
      metadata.forEach(
          (name, value) ->
              headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onMessage(WatchResponse response) {
              receive(response);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
              end(status.getCode() + " " + status.getDescription());
            }
          },
          headers);
      call.request(Integer.MAX_VALUE);
      var create =
          WatchCreateRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("k"))
              .setRangeEnd(ByteString.copyFromUtf8("l"))
              .setStartRevision(start)
              .setPrevKv(true)
              .setFragment(fragments);
      call.sendMessage(WatchRequest.newBuilder().setCreateRequest(create).build());
    }

    void overHttp(long start) {
      var body = HttpRequest.BodyPublishers.ofString(json(start) + String.join("", laterTexts));
      var request = HttpRequest.newBuilder(uri("http")).POST(body);
      metadata.forEach((name, value) -> request.header("Grpc-Metadata-" + name, value));
      var _ =
          http()
              .sendAsync(request.build(), HttpResponse.BodyHandlers.ofLines())
              .thenAcceptAsync(
                  response -> response.body().forEach(this::receive), Thread::startVirtualThread)
              .whenComplete((_, failure) -> end("closed " + failure));
    }

    void overWebSocket(long start) {
      var texts = new ArrayList<>(List.of(json(start)));
      texts.addAll(laterTexts);
      var headers = new DefaultHttpHeaders();
      metadata.forEach((name, value) -> headers.add("Grpc-Metadata-" + name, value));
      var socket = new NettyWebSocket(texts, this::receive, this::end);
      disconnect = socket::close;
      socket.connect(uri("ws"), headers);
    }

    private HttpClient http() {
      var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
      disconnect = client::shutdownNow;
      return client;
    }

    private URI uri(String scheme) {
      return URI.create(scheme + "://127.0.0.1:" + link.port() + "/v3/watch");
    }

    private String json(long start) {
      return """
      {"create_request":{"key":"aw==","range_end":"bA==","start_revision":%d,\
      "prev_kv":true,"fragment":%s}}\
      """
          .formatted(start, fragments);
    }

    private void receive(String line) {
      var message = JsonParser.parseString(line).getAsJsonObject();
      if (message.has("result")) {
        receive(response(message.getAsJsonObject("result")));
      } else {
        end(line);
      }
    }

    private void receive(WatchResponse response) {
      synchronized (ResumingWatcher.this) {
        if (ended) {
          return;
        }
        created |= response.getCreated();
        compactRevision = Math.max(compactRevision, response.getCompactRevision());
        response.getEventsList().forEach(event -> incomplete.add(seen(event)));
        if (!response.getFragment() && !incomplete.isEmpty()) {
          seen.addAll(incomplete);
          next = incomplete.getLast().revision() + 1;
          incomplete.clear();
        }
        if (response.getCanceled()) {
          end(compactRevision > 0 ? "compacted" : "canceled " + response.getCancelReason());
        }
      }
    }

    private void end(String why) {
      synchronized (ResumingWatcher.this) {
        if (!ended) {
          ended = true;
          ends.add(why);
        }
      }
    }
  }

  private static Seen seen(Event event) {
    var kv = event.getKv();
    return new Seen(
        kv.getModRevision(), kv.getKey().toStringUtf8(), label(kv), label(event.getPrevKv()));
  }

  private static String label(KeyValue kv) {
    return kv.getValue().substring(0, Math.min(LABEL_LENGTH, kv.getValue().size())).toString(UTF_8);
  }

  private static WatchResponse response(JsonObject json) {
    var response =
        WatchResponse.newBuilder()
            .setCreated(json.has("created"))
            .setFragment(json.has("fragment"))
            .setCanceled(json.has("canceled"))
            .setCancelReason(
                json.has("cancel_reason") ? json.get("cancel_reason").getAsString() : "")
            .setCompactRevision(number(json, "compact_revision"));
    if (json.has("events")) {
      for (var element : json.getAsJsonArray("events")) {
        var event = element.getAsJsonObject();
        response.addEventsBuilder().setKv(kv(event, "kv")).setPrevKv(kv(event, "prev_kv"));
      }
    }
    return response.build();
  }

  private static KeyValue kv(JsonObject event, String name) {
    var kv = event.has(name) ? event.getAsJsonObject(name) : new JsonObject();
    return KeyValue.newBuilder()
        .setKey(bytes(kv, "key"))
        .setValue(bytes(kv, "value"))
        .setModRevision(number(kv, "mod_revision"))
        .build();
  }

  private static ByteString bytes(JsonObject json, String name) {
    return json.has(name)
        ? ByteString.copyFrom(Base64.getDecoder().decode(json.get(name).getAsString()))
        : ByteString.EMPTY;
  }

  private static long number(JsonObject json, String name) {
    return json.has(name) ? json.get(name).getAsLong() : 0;
  }
}
