package dev.keelson.server.api.service;

import static dev.keelson.server.api.call.ApiMethod.stream;
import static dev.keelson.server.api.call.Right.KEYS;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.server.api.call.Access;
import dev.keelson.server.api.call.AnswerPart;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.call.EncodedAnswer;
import dev.keelson.server.api.call.StreamReceiver;
import dev.keelson.server.api.call.StreamSink;
import dev.keelson.server.api.call.StreamingLimits;
import dev.keelson.server.state.watch.WatchHub;
import java.util.List;
import java.util.function.Consumer;

/** etcdserverpb.Watch. */
final class WatchService {
  private final WatchHub hub;
  private final ResponseHeaders headers;
  private final int fragmentBytes;
  private final Access access;
  private final StreamingLimits streaming;
  private final RateGate rates;

  /**
   * @param fragmentBytes W15: from this size on answers may be sent in parts
   */
  WatchService(
      WatchHub hub,
      ResponseHeaders headers,
      int fragmentBytes,
      Access access,
      StreamingLimits streaming,
      RateGate rates) {
    this.rates = rates;
    this.hub = hub;
    this.headers = headers;
    this.fragmentBytes = fragmentBytes;
    this.access = access;
    this.streaming = streaming;
  }

  List<ApiMethod<?, ?>> methods() {
    return List.of(
        stream(
                WatchGrpc.getWatchMethod(),
                sink -> open(sink, new Messages(sink)),
                EncodedAnswer.<EncodedAnswer>marshaller(),
                sink -> open(sink, sink::send))
            .path("watch")
            .needs(KEYS));
  }

  private StreamReceiver<WatchRequest> open(StreamSink<?> sink, Consumer<EncodedAnswer> out) {
    return new WatchCall(
        hub,
        new WatchAnswers(headers, fragmentBytes, streaming),
        access,
        sink,
        rates.untilBlocked(sink, out));
  }

  /** Joins and parses the encoded responses, for callers without a connection. */
  private static final class Messages implements Consumer<EncodedAnswer> {
    private final StreamSink<WatchResponse> sink;
    private ByteString begun = ByteString.EMPTY;

    Messages(StreamSink<WatchResponse> sink) {
      this.sink = sink;
    }

    @Override
    public void accept(EncodedAnswer answer) {
      begun = begun.concat(UnsafeByteOperations.unsafeWrap(answer.toArray()));
      if (answer instanceof AnswerPart part && !part.isLast()) {
        return;
      }
      var whole = begun;
      begun = ByteString.EMPTY;
      try {
        sink.send(WatchResponse.parseFrom(whole));
      } catch (InvalidProtocolBufferException e) {
        throw new IllegalStateException("failed to parse an encoded watch response", e);
      }
    }
  }
}
