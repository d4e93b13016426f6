package dev.keelson.server.api.service;

import static dev.keelson.server.api.call.ApiMethod.stream;
import static dev.keelson.server.api.call.Right.KEYS;

import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.server.api.call.Access;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.call.StreamReceiver;
import dev.keelson.server.api.call.StreamSink;
import dev.keelson.server.state.watch.WatchHub;
import java.util.List;
import java.util.function.Function;

/** etcdserverpb.Watch. */
final class WatchService {
  private final WatchHub hub;
  private final ResponseHeaders headers;
  private final int fragmentBytes;
  private final Access access;

  /**
   * @param fragmentBytes W15: from this size on answers may be sent in parts
   */
  WatchService(WatchHub hub, ResponseHeaders headers, int fragmentBytes, Access access) {
    this.hub = hub;
    this.headers = headers;
    this.fragmentBytes = fragmentBytes;
    this.access = access;
  }

  List<ApiMethod<?, ?>> methods() {
    return List.of(
        stream(
                WatchGrpc.getWatchMethod(),
                sink -> open(sink, WatchAnswer::message),
                WatchAnswer.MARSHALLER,
                sink -> open(sink, Function.identity()))
            .path("watch")
            .needs(KEYS));
  }

  private <R> StreamReceiver<WatchRequest> open(StreamSink<R> sink, Function<WatchAnswer, R> form) {
    return new WatchCall<>(hub, new WatchAnswers(headers, fragmentBytes), access, sink, form);
  }
}
