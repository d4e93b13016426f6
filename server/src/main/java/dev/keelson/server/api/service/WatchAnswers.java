package dev.keelson.server.api.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.server.api.call.StreamingLimits;
import dev.keelson.server.state.watch.Delivery;
import dev.keelson.server.state.watch.WatchEvent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/** Puts deliveries into the words of the wire. For one thread. */
final class WatchAnswers {
  private static final int FRAGMENT_FIELD_BYTES = 2;

  private final ResponseHeaders headers;
  private final int fragmentBytes;
  private final StreamingLimits streaming;
  private ResponseHeader lastHeader = ResponseHeader.getDefaultInstance();

  /** As a field of a response. */
  private byte[] encodedHeader = new byte[0];

  /**
   * @param fragmentBytes W15: from this size on an answer is sent in parts to clients that take
   *     them
   */
  WatchAnswers(ResponseHeaders headers, int fragmentBytes, StreamingLimits streaming) {
    this.streaming = streaming;
    this.headers = headers;
    this.fragmentBytes = fragmentBytes;
  }

  /** One answer, or several fragments of one. */
  void of(Delivery delivery, Consumer<WatchAnswer> target) {
    switch (delivery) {
      case Delivery.Created(long id, long revision) ->
          target.accept(alone(envelope(id, revision).setCreated(true)));
      case Delivery.Refused(String reason, long revision) ->
          target.accept(
              alone(
                  envelope(Delivery.WHOLE_STREAM, revision)
                      .setCreated(true)
                      .setCanceled(true)
                      .setCancelReason(reason)));
      case Delivery.Canceled(long id, long revision) ->
          target.accept(alone(envelope(id, revision).setCanceled(true)));
      case Delivery.Compacted(long id, long compactRevision) ->
          target.accept(
              alone(envelope(id, 0).setCanceled(true).setCompactRevision(compactRevision)));
      case Delivery.Revoked(long id, var reason) ->
          target.accept(
              alone(envelope(id, 0).setCanceled(true).setCancelReason(WatchCall.text(reason))));
      case Delivery.Progress(long id, long revision) ->
          target.accept(alone(envelope(id, revision)));
      case Delivery.Events events -> events(events, target);
      case Delivery.LargeRevision unused ->
          throw new IllegalArgumentException("a large revision must be read in pages");
    }
  }

  LargeRevisionReader reader(Delivery.LargeRevision large) {
    var last = new WatchAnswer(eventEnvelope(large.watchId(), large.revision()), List.of());
    var fragment = alone(envelope(large.watchId(), large.revision() - 1).setFragment(true));
    return new LargeRevisionReader(
        large, new LargeRevisionReader.Envelopes(last, fragment, fragmentBytes), streaming);
  }

  private void events(Delivery.Events delivery, Consumer<WatchAnswer> target) {
    var encoded = encoded(delivery);
    byte[] last = eventEnvelope(delivery.watchId(), delivery.revision());
    if (!delivery.options().fragments()
        || encoded.size() < 2
        || last.length + delivery.eventBytes() < fragmentBytes) {
      target.accept(new WatchAnswer(last, encoded));
      return;
    }
    var events = delivery.events();
    int from = 0;
    while (from < encoded.size()) {
      int to = fragmentEnd(events, encoded, from, last.length + FRAGMENT_FIELD_BYTES);
      byte[] envelope = to == encoded.size() ? last : part(delivery, events.get(to).revision());
      target.accept(new WatchAnswer(envelope, encoded.subList(from, to)));
      from = to;
    }
  }

  /**
   * Of a fragment that others follow. Its header names the last revision that is told in full, so
   * that a client may go on behind it if the rest does not come.
   */
  private byte[] part(Delivery.Events delivery, long nextRevision) {
    return envelope(delivery.watchId(), nextRevision - 1).setFragment(true).build().toByteArray();
  }

  private static List<ByteString> encoded(Delivery.Events delivery) {
    boolean previous = delivery.options().previous();
    var events = delivery.events();
    if (events.size() == 1) {
      return List.of(events.getFirst().encoded(previous));
    }
    var encoded = new ArrayList<ByteString>(events.size());
    for (var event : events) {
      encoded.add(event.encoded(previous));
    }
    return encoded;
  }

  /** Written by hand: a thousand watchers are sent one revision, and differ in their id only. */
  private byte[] eventEnvelope(long watchId, long revision) {
    renewHeader(revision);
    if (watchId == 0) {
      return encodedHeader;
    }
    int idSize = CodedOutputStream.computeInt64Size(WatchResponse.WATCH_ID_FIELD_NUMBER, watchId);
    byte[] envelope = Arrays.copyOf(encodedHeader, encodedHeader.length + idSize);
    int at = encodedHeader.length;
    envelope[at++] = WatchResponse.WATCH_ID_FIELD_NUMBER << 3;
    long rest = watchId;
    for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
      envelope[at++] = (byte) (rest | 0x80);
    }
    envelope[at] = (byte) rest;
    return envelope;
  }

  /**
   * At least one event, and no more than stay below the size. A revision is cut in two only if it
   * does not fit into one fragment.
   */
  private int fragmentEnd(
      List<WatchEvent> events, List<ByteString> encoded, int from, int envelopeBytes) {
    long bytes = (long) envelopeBytes + encoded.get(from).size();
    int to = from + 1;
    while (to < encoded.size() && bytes + encoded.get(to).size() < fragmentBytes) {
      bytes += encoded.get(to).size();
      to++;
    }
    int whole = to;
    while (whole > from
        && whole < events.size()
        && events.get(whole).revision() == events.get(whole - 1).revision()) {
      whole--;
    }
    return whole == from ? to : whole;
  }

  private WatchResponse.Builder envelope(long watchId, long revision) {
    renewHeader(revision);
    return WatchResponse.newBuilder().setHeader(lastHeader).setWatchId(watchId);
  }

  /** Many watchers are sent one revision: its header is made once. */
  private void renewHeader(long revision) {
    if (encodedHeader.length == 0
        || lastHeader.getRevision() != revision
        || lastHeader.getRaftTerm() != headers.term()) {
      lastHeader = headers.at(revision);
      encodedHeader = WatchResponse.newBuilder().setHeader(lastHeader).build().toByteArray();
    }
  }

  private static WatchAnswer alone(WatchResponse.Builder response) {
    return new WatchAnswer(response.build().toByteArray(), List.of());
  }
}
