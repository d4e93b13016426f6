package dev.keelson.server.api.service;

import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.call.Access;
import dev.keelson.server.api.call.AnswerPart;
import dev.keelson.server.api.call.EncodedAnswer;
import dev.keelson.server.api.call.RequestChecks;
import dev.keelson.server.api.call.ResponseRead;
import dev.keelson.server.api.call.StreamReceiver;
import dev.keelson.server.api.call.StreamSink;
import dev.keelson.server.api.call.StreamingLimits;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.replication.replica.Replica;
import dev.keelson.server.state.apply.AnswerTooLargeException;
import dev.keelson.server.state.apply.WireBytes;
import dev.keelson.server.state.apply.WireKeyValues;
import dev.keelson.server.state.auth.AuthSession;
import dev.keelson.server.support.LargeValueTurn;
import dev.keelson.storage.mvcc.EncodedRange;
import dev.keelson.storage.mvcc.KeyValue;
import dev.keelson.storage.mvcc.RangeOutcome;
import dev.keelson.storage.mvcc.RangeQuery;
import dev.keelson.storage.mvcc.RangeScan;
import dev.keelson.storage.mvcc.ReadMemory;
import dev.keelson.storage.mvcc.ReadView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * KV.RangeStream: a range in pieces, all of one revision (R19 to R26). The member reads at most two
 * pieces ahead of the client, each on a view of its own: a slow client holds back neither memory
 * nor a compaction, which may end its stream (R22). A range that is sorted by something else than
 * its keys is read at once instead, as far as there is room for answers.
 */
final class RangeStream {
  /** As in etcd (R25). Only their size limits later pieces. */
  private static final int FIRST_CHUNK_KEYS = 10;

  /** Only a piece of one key is larger. */
  private static final int CHUNK_BYTES = StreamingLimits.DEFAULT.partBytes();

  private final Replica replica;
  private final ResponseHeaders headers;
  private final Access access;
  private final RateGate rates;

  RangeStream(Replica replica, ResponseHeaders headers, Access access, RateGate rates) {
    this.rates = rates;
    this.replica = replica;
    this.headers = headers;
    this.access = access;
  }

  /** Begins a call, whose answers are sent in this form. */
  <R> StreamReceiver<RangeRequest> open(StreamSink<R> sink, Function<RangeStreamAnswer, R> form) {
    return new Call<>(sink, form);
  }

  /** R19: no other order than that of keys, and no filters. */
  private static Optional<EtcdError> firstError(RangeRequest request) {
    Optional<EtcdError> error = RequestChecks.ofRange(request);
    if (error.isPresent()) {
      return error;
    }
    boolean inKeyOrder =
        switch (request.getSortOrder()) {
          case NONE -> true;
          case ASCEND -> request.getSortTarget() == RangeRequest.SortTarget.KEY;
          case DESCEND, UNRECOGNIZED -> false;
        };
    if (!inKeyOrder) {
      return Optional.of(EtcdError.RANGE_STREAM_SORT);
    }
    return WireKeyValues.queryOf(request).filters().isActive()
        ? Optional.of(EtcdError.RANGE_STREAM_FILTER)
        : Optional.empty();
  }

  /**
   * Where a stream stands between two pieces.
   *
   * @param request what is still asked for: from the first key not sent on
   * @param pinned the revision of all pieces; 0 before the first (R21)
   * @param headerRevision R when the first piece was read
   * @param sent keys sent
   */
  private record Position(RangeRequest request, long pinned, long headerRevision, long sent) {
    static Position before(RangeRequest request) {
      return new Position(request, Math.max(0, request.getRevision()), 0, 0);
    }

    boolean isFirst() {
      return headerRevision == 0;
    }

    /** The next piece in key order. */
    RangeQuery query() {
      long left = request.getLimit() > 0 ? request.getLimit() - sent : Long.MAX_VALUE;
      return WireKeyValues.queryOf(request)
          .withRevision(pinned)
          .withLimit(sent == 0 ? Math.min(left, FIRST_CHUNK_KEYS) : left);
    }

    Position pinnedTo(ReadView view) {
      return new Position(request, pinned > 0 ? pinned : view.revision(), view.revision(), sent);
    }

    Position after(RangeScan piece) {
      var rest = request.toBuilder().setKey(WireBytes.of(piece.nextKey())).build();
      return new Position(rest, pinned, headerRevision, sent + piece.size());
    }

    boolean hasReachedItsLimit() {
      return request.getLimit() > 0 && sent >= request.getLimit();
    }
  }

  /** What one read has come to. */
  private sealed interface Piece {
    record Kvs(AnswerPart message, Position next) implements Piece {}

    record Last(AnswerPart message) implements Piece {}

    /** The whole answer, to be sent as the client takes it. */
    record Sorted(List<Chunk> messages) implements Piece {}

    record Refused(EtcdError error) implements Piece {}
  }

  /** A message of a sorted range, whose objects take more memory than its encoding. */
  private record Chunk(RangeAnswer message, long heapBytes) {}

  private Piece read(Position before, ReadView view, ReadMemory memory) {
    var position = before.isFirst() ? before.pinnedTo(view) : before;
    var request = position.request();
    if (request.getSortTarget() != RangeRequest.SortTarget.KEY && !request.getCountOnly()) {
      return sorted(request, view, memory);
    }
    var error = StreamedRanges.revisionError(position.pinned(), view);
    if (error.isPresent()) {
      return new Piece.Refused(error.get());
    }
    try (var large = new LargeValueTurn()) {
      var limits = new RangeScan.Limits(Long.MAX_VALUE, CHUNK_BYTES, CHUNK_BYTES, 0, large);
      var scan = view.scan(position.query(), limits);
      var next = position.after(scan);
      if (scan.more() && !next.hasReachedItsLimit()) {
        return new Piece.Kvs(encode(RangeAnswer.ofKeyValues(scan.rest())), next);
      }
      // R20: only the last message describes the whole range.
      long count = position.sent() + scan.count();
      var header = headers.at(position.headerRevision());
      return new Piece.Last(encode(RangeAnswer.of(scan.rest(), scan.more(), count, header)));
    }
  }

  /** Reads the values, while the view is open. */
  private static AnswerPart encode(RangeAnswer message) {
    return AnswerPart.of(message, 0, message.size());
  }

  /** R26: etcd sorts each of its pieces by itself; only one that is the whole answer is right. */
  private Piece sorted(RangeRequest request, ReadView view, ReadMemory memory) {
    try {
      return switch (view.range(WireKeyValues.queryOf(request), memory)) {
        case RangeOutcome.Found found -> new Piece.Sorted(cut(found, view.revision()));
        case RangeOutcome.Compacted unused -> new Piece.Refused(EtcdError.COMPACTED);
        case RangeOutcome.Future unused -> new Piece.Refused(EtcdError.FUTURE_REV);
      };
    } catch (AnswerTooLargeException e) {
      return new Piece.Refused(e.error());
    }
  }

  private List<Chunk> cut(RangeOutcome.Found found, long revision) {
    var messages = new ArrayList<Chunk>();
    var kvs = new ArrayList<KeyValue>();
    long bytes = 0;
    for (var kv : found.kvs()) {
      if (bytes >= CHUNK_BYTES) {
        messages.add(new Chunk(RangeAnswer.ofKeyValues(EncodedRange.of(List.copyOf(kvs))), bytes));
        kvs.clear();
        bytes = 0;
      }
      kvs.add(kv);
      bytes += ReadMemory.footprint(kv);
    }
    var last =
        RangeAnswer.of(EncodedRange.of(kvs), found.more(), found.count(), headers.at(revision));
    messages.add(new Chunk(last, bytes));
    return List.copyOf(messages);
  }

  /** One call. Confined to its connection's thread. */
  private final class Call<R> implements StreamReceiver<RangeRequest> {
    private final StreamSink<R> sink;
    private final Function<RangeStreamAnswer, R> form;
    private final ArrayDeque<Chunk> sorted = new ArrayDeque<>();
    private Optional<Position> waiting = Optional.empty();
    private @Nullable AuthSession session;

    /** The client has not taken what was sent. */
    private boolean paused;

    private boolean asked;

    Call(StreamSink<R> sink, Function<RangeStreamAnswer, R> form) {
      this.sink = sink;
      this.form = form;
    }

    @Override
    public void message(RangeRequest request) {
      asked = true;
      var error = firstError(request);
      if (error.isPresent()) {
        sink.fail(error.get());
        return;
      }
      waiting = Optional.of(Position.before(request));
      if (request.getSerializable()) {
        replica.servesSerializableRead();
        judge();
      } else {
        replica.awaitReadIndex(sink.onOutcome(this::caughtUp));
      }
    }

    /** Once, before the first piece. */
    private void judge() {
      access.identify(sink.credentials(), sink::resumeAfter, sink::fail, this::judge);
    }

    private void judge(AuthSession judged) {
      session = judged;
      var request = waiting.orElseThrow().request();
      judged
          .keyPermissions()
          .mayRead(WireBytes.of(request.getKey()), WireBytes.of(request.getRangeEnd()))
          .ifPresentOrElse(sink::fail, () -> rates.read(request, sink, sink::fail, this::readOn));
    }

    /** I21 for the first piece, R27 for the others. */
    private boolean stillHolds() {
      return session == null || access.stillHolds(session);
    }

    private void caughtUp(Outcome<Long> outcome) {
      switch (outcome) {
        case Outcome.Success<Long> unused -> judge();
        case Outcome.Failure<Long>(var error) -> sink.fail(error);
      }
    }

    @Override
    public void halfClosed() {
      if (!asked) {
        sink.fail(StatusCode.INTERNAL, "no request message for a server stream");
      }
    }

    @Override
    public void writable() {
      if (!paused || !sink.isWritable()) {
        return;
      }
      paused = false;
      if (sorted.isEmpty()) {
        readOn();
      } else {
        sendSorted();
      }
    }

    private void readOn() {
      var position = waiting.orElseThrow();
      sink.readResponse(
          new ResponseRead<Piece>(
              CHUNK_BYTES,
              (view, memory) ->
                  stillHolds()
                      ? read(position, view, memory)
                      : new Piece.Refused(EtcdError.AUTH_OLD_REVISION),
              piece -> bytesOf(piece)),
          this::deliver,
          sink::fail);
    }

    private static long bytesOf(Piece piece) {
      return switch (piece) {
        case Piece.Kvs(var message, var unused) -> message.size();
        case Piece.Last(var message) -> message.size();
        case Piece.Sorted(var messages) -> bytesOf(messages);
        case Piece.Refused unused -> 0;
      };
    }

    private static long bytesOf(Collection<Chunk> messages) {
      return messages.stream().mapToLong(Chunk::heapBytes).sum();
    }

    private void deliver(Piece piece) {
      switch (piece) {
        case Piece.Kvs(var message, var next) -> {
          // The next piece is read while this one is encrypted and written.
          boolean clientKeepsUp = sink.isWritable();
          send(message);
          message.release();
          waiting = Optional.of(next);
          if (clientKeepsUp || sink.isWritable()) {
            readOn();
          } else {
            paused = true;
          }
        }
        case Piece.Last(var message) -> {
          send(message);
          message.release();
          finish();
        }
        case Piece.Sorted(var messages) -> {
          sorted.addAll(messages);
          sendSorted();
        }
        case Piece.Refused(var error) -> sink.fail(error);
      }
    }

    private void send(EncodedAnswer message) {
      sink.send(form.apply(new RangeStreamAnswer(message)));
    }

    private void sendSorted() {
      if (!stillHolds()) {
        sink.fail(EtcdError.AUTH_OLD_REVISION);
        return;
      }
      do {
        send(sorted.remove().message());
      } while (!sorted.isEmpty() && sink.isWritable());
      paused = true;
      if (sorted.isEmpty()) {
        finish();
      }
    }

    private void finish() {
      if (stillHolds()) {
        sink.complete();
      } else {
        sink.fail(EtcdError.AUTH_OLD_REVISION);
      }
    }

    /** The key at which the stream continues. */
    @Override
    public long stateBytes() {
      return waiting.map(position -> position.request().getKey().size()).orElse(0);
    }

    @Override
    public long unsentBytes() {
      return sorted.isEmpty() ? 0 : bytesOf(sorted);
    }

    @Override
    public void ended() {
      sorted.clear();
    }
  }
}
