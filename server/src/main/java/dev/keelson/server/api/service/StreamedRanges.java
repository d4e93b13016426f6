package dev.keelson.server.api.service;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.api.etcdserverpb.ResponseOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.status.EtcdError;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.AnswerPart;
import dev.keelson.server.api.call.AnswerSource;
import dev.keelson.server.state.apply.ApplyResult;
import dev.keelson.server.state.apply.TxnEvaluator;
import dev.keelson.server.state.apply.WireKeyValues;
import dev.keelson.storage.mvcc.EncodedRange;
import dev.keelson.storage.mvcc.RangeScan;
import dev.keelson.storage.mvcc.ReadView;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;

/**
 * Encodes the response to a range or a read-only transaction in parts, byte for byte as protobuf
 * would encode the whole message.
 */
final class StreamedRanges implements AnswerSource {
  /** The most that a range adds to its key-values: tags, lengths, header, more and count. */
  private static final int ENVELOPE_BYTES = 128;

  private static final ByteString ANY_KEY = ByteString.copyFromUtf8("k");

  private final Resources resources;
  private final Queue<Segment> segments = new ArrayDeque<>();
  private final long envelopeBytes;
  private long size;
  private int offset;

  private sealed interface Segment {
    record Encoded(ByteString bytes) implements Segment {}

    record KeyValues(RangeScan scan) implements Segment {}
  }

  private StreamedRanges(Resources resources, int ranges) {
    this.envelopeBytes = (long) ranges * ENVELOPE_BYTES;
    this.resources = resources;
  }

  /** The response to a range; empty after ending the call. */
  static Optional<AnswerSource> ofRange(
      RangeRequest request,
      ResponseHeaders headers,
      Resources resources,
      Answer<RangeAnswer> answer) {
    var view = resources.view();
    var error = revisionError(request.getRevision(), view);
    if (error.isPresent()) {
      answer.fail(error.get());
      return Optional.empty();
    }
    var response = new StreamedRanges(resources, 1);
    return response.measure(
        () -> response.addOrSend(headers.at(view.revision()), response.scan(request), answer),
        answer);
  }

  /** R7. */
  static Optional<EtcdError> revisionError(long revision, ReadView view) {
    if (revision > view.revision()) {
      return Optional.of(EtcdError.FUTURE_REV);
    }
    boolean isCompacted = revision > 0 && revision < view.compactRevision();
    return isCompacted ? Optional.of(EtcdError.COMPACTED) : Optional.empty();
  }

  /** A response that fits in one part is encoded directly into the connection's buffer. */
  private void addOrSend(ResponseHeader header, RangeScan scan, Answer<RangeAnswer> answer) {
    if (scan.bytes() > resources.limits().partBytes()) {
      addRange(start(header), scan, end(scan));
    } else {
      long count = scan.count();
      answer.success(RangeAnswer.of(scan.rest(), scan.more(), count, header));
    }
  }

  /** The response to a read-only transaction; empty after failing the call. */
  static Optional<AnswerSource> ofTxn(
      TxnRequest request, ResponseHeaders headers, Resources resources, Answer<?> answer) {
    var result = TxnEvaluator.evaluateReadOnly(resources.view(), withEmptyRanges(request));
    if (result instanceof ApplyResult.Refused(var error)) {
      answer.fail(error);
      return Optional.empty();
    }
    var done = Proposals.expect(ApplyResult.TxnDone.class, result);
    boolean succeeded = done.response().getSucceeded();
    var start =
        TxnResponse.newBuilder().setHeader(headers.at(done.revision())).setSucceeded(succeeded);
    var operations = succeeded ? request.getSuccessList() : request.getFailureList();
    var response = new StreamedRanges(resources, operations.size());
    response.add(start.build().toByteString());
    return response.measure(() -> operations.forEach(response::addOperation), answer);
  }

  /** Has the same compares and revision checks, but returns no keys. */
  private static TxnRequest withEmptyRanges(TxnRequest request) {
    var txn = request.toBuilder();
    for (var branch : List.of(txn.getSuccessBuilderList(), txn.getFailureBuilderList())) {
      branch.forEach(op -> op.getRequestRangeBuilder().setKey(ANY_KEY).setRangeEnd(ANY_KEY));
    }
    return txn.build();
  }

  private Optional<AnswerSource> measure(Runnable addRanges, Answer<?> answer) {
    try {
      addRanges.run();
      return segments.isEmpty() ? Optional.empty() : Optional.of(this);
    } catch (RangeScan.TooLargeException e) {
      answer.fail(EtcdError.ANSWER_TOO_LARGE);
      return Optional.empty();
    }
  }

  private RangeScan scan(RangeRequest request) {
    long maxBytes = resources.limits().maxBytes() - size - envelopeBytes;
    return resources
        .view()
        .scan(
            WireKeyValues.queryOf(request),
            new RangeScan.Limits(
                maxBytes,
                maxBytes,
                resources.limits().partBytes(),
                resources.sortBytes(),
                resources.memory()));
  }

  private void addOperation(RequestOp operation) {
    var header = ResponseHeader.newBuilder().setRevision(resources.view().revision()).build();
    var scan = scan(operation.getRequestRange());
    var start = start(header);
    var end = end(scan);
    int rangeBytes = Math.toIntExact(start.size() + scan.bytes() + end.size());
    add(fieldStart(TxnResponse.RESPONSES_FIELD_NUMBER, RangeAnswer.fieldBytes(rangeBytes)));
    add(fieldStart(ResponseOp.RESPONSE_RANGE_FIELD_NUMBER, rangeBytes));
    addRange(start, scan, end);
  }

  private void addRange(ByteString start, RangeScan scan, ByteString end) {
    add(start);
    if (scan.hasNext()) {
      segments.add(new Segment.KeyValues(scan));
      size += scan.bytes();
    }
    add(end);
  }

  private void add(ByteString bytes) {
    if (!bytes.isEmpty()) {
      segments.add(new Segment.Encoded(bytes));
      size += bytes.size();
    }
  }

  private static ByteString start(ResponseHeader header) {
    return RangeResponse.newBuilder().setHeader(header).build().toByteString();
  }

  private static ByteString end(RangeScan scan) {
    var end = RangeResponse.newBuilder().setMore(scan.more()).setCount(scan.count());
    return end.build().toByteString();
  }

  private static ByteString fieldStart(int number, int length) {
    byte[] start = new byte[RangeAnswer.fieldBytes(length) - length];
    RangeAnswer.beginField(number, length, start, 0);
    return ByteString.copyFrom(start);
  }

  /** A part has one batch of key-values, with the small fields before and after it. */
  @Override
  public AnswerPart next() {
    var content = RangeAnswer.between(takeEncoded(), take(), takeEncoded());
    var part = AnswerPart.of(content, offset, (int) size);
    offset += part.size();
    if (part.isLast() != segments.isEmpty()) {
      throw new IllegalStateException("a range response differs from its measured size " + size);
    }
    return part;
  }

  private ByteString takeEncoded() {
    var all = ByteString.EMPTY;
    while (segments.peek() instanceof Segment.Encoded(var bytes)) {
      all = all.concat(bytes);
      segments.remove();
    }
    return all;
  }

  private EncodedRange take() {
    if (!(segments.peek() instanceof Segment.KeyValues(var scan))) {
      return EncodedRange.of(List.of());
    }
    var kvs = scan.next();
    if (!scan.hasNext()) {
      segments.remove();
    }
    return kvs;
  }
}
