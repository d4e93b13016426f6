package dev.keelson.server.api.service;

import com.google.protobuf.ByteString;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.call.AnswerPart;
import dev.keelson.server.api.call.EncodedAnswer;
import dev.keelson.server.api.call.ResponseRead;
import dev.keelson.server.api.call.StreamingLimits;
import dev.keelson.server.state.watch.Delivery;
import dev.keelson.server.state.watch.RevisionEvents;
import java.util.List;

/**
 * Reads the events of a large revision page by page, as fragments or as the parts of one response.
 * Used by one read thread at a time.
 */
final class LargeRevisionReader {
  private final Delivery.LargeRevision delivery;
  private final Envelopes envelopes;
  private final StreamingLimits limits;
  private final RevisionEvents.Cursor sending;

  /** Without fragments, a first pass finds the length that precedes the response. */
  private final RevisionEvents.Cursor measuring;

  private long size;
  private int offset;

  /**
   * The fields of a response other than its events.
   *
   * @param last of the only response, or of the last fragment
   * @param fragment of the other fragments
   * @param fragmentBytes a fragment with several events stays below this size (W15)
   */
  record Envelopes(WatchAnswer last, WatchAnswer fragment, int fragmentBytes) {}

  /** The result of reading one page. */
  sealed interface Page {
    /** What to send, perhaps nothing. */
    record Read(List<EncodedAnswer> answers, boolean last) implements Page {}

    /** The stream must end with this error. */
    record Failed(StatusCode code, String message) implements Page {}
  }

  LargeRevisionReader(
      Delivery.LargeRevision delivery, Envelopes envelopes, StreamingLimits limits) {
    this.delivery = delivery;
    this.envelopes = envelopes;
    this.limits = limits;
    this.sending = delivery.events().cursor();
    this.measuring = delivery.events().cursor();
    this.size = envelopes.last().size();
  }

  /** The size of a fragment follows the request limit, which also limits the values. */
  ResponseRead<Page> nextPage() {
    return new ResponseRead<>(
        envelopes.fragmentBytes(),
        (unused, ignored) -> next(),
        page ->
            page instanceof Page.Read read
                ? read.answers.stream().mapToLong(EncodedAnswer::size).sum()
                : 0);
  }

  private Page next() {
    try {
      if (delivery.options().fragments()) {
        return fragments();
      }
      return measuring.hasNext() ? measure() : part();
    } catch (RevisionEvents.CompactedException e) {
      // The client resumes, and then receives etcd's response for a compacted revision.
      return new Page.Failed(StatusCode.UNAVAILABLE, "etcdserver: " + e.getMessage());
    }
  }

  private Page measure() {
    for (ByteString event : measuring.next(limits.partBytes())) {
      size += event.size();
    }
    if (size <= limits.maxBytes()) {
      return new Page.Read(List.of(), false);
    }
    return new Page.Failed(
        StatusCode.RESOURCE_EXHAUSTED,
        ("etcdserver: the watch response for revision %d is larger than %d bytes; request"
                + " fragments, omit prev_kv or watch fewer keys")
            .formatted(delivery.revision(), limits.maxBytes()));
  }

  private Page part() {
    var events = sending.next(limits.partBytes());
    var page = offset == 0 ? envelopes.last().with(events) : new WatchAnswer(new byte[0], events);
    var part = new AnswerPart(page.toArray(), offset, (int) size);
    offset += part.size();
    if (part.isLast() == sending.hasNext()) {
      throw new IllegalStateException("a watch response differs from its measured size " + size);
    }
    return new Page.Read(part.size() == 0 ? List.of() : List.of(part), part.isLast());
  }

  private Page fragments() {
    var events = sending.next(Math.min(limits.partBytes(), envelopes.fragmentBytes() / 2));
    if (events.isEmpty()) {
      return new Page.Read(List.of(), false);
    }
    boolean last = !sending.hasNext();
    var envelope = last ? envelopes.last() : envelopes.fragment();
    var whole = envelope.with(events);
    if (events.size() == 1 || whole.size() < envelopes.fragmentBytes()) {
      return new Page.Read(List.of(whole), last);
    }
    // Only the last event of a page can be large.
    var before = envelopes.fragment().with(events.subList(0, events.size() - 1));
    return new Page.Read(List.of(before, envelope.with(List.of(events.getLast()))), last);
  }
}
