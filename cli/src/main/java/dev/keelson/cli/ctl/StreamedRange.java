package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.RangeStreamResponse;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.ctl.print.Listing;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Collections;
import java.util.Iterator;

/** Reads a range with the RangeStream call, as if it were one response. */
final class StreamedRange implements Listing<RangeResponse, KeyValue> {
  private final Session session;
  private final Stream<RangeRequest, RangeStreamResponse> stream;
  private final RangeResponse.Builder fields;
  private Iterator<KeyValue> part = Collections.emptyIterator();
  private boolean ended;

  private StreamedRange(
      Session session,
      Stream<RangeRequest, RangeStreamResponse> stream,
      RangeResponse.Builder fields) {
    this.session = session;
    this.stream = stream;
    this.fields = fields;
  }

  static void print(RangeRequest request, boolean valuesOnly, Session session) throws CtlException {
    var raw = session.client().raw();
    var fields = RangeResponse.newBuilder();
    var pinned = request.toBuilder();
    if (session.settings().format() != Format.SIMPLE) {
      // The header is printed first but arrives last, so read one and stream at its revision.
      var probe = request.toBuilder().clearRangeEnd().setCountOnly(true).build();
      var method = KVGrpc.getRangeMethod();
      var found =
          probe.getSerializable() ? raw.readLocally(method, probe) : raw.read(method, probe);
      fields.setHeader(session.await(found).getHeader());
      if (request.getRevision() <= 0) {
        pinned.setRevision(fields.getHeader().getRevision());
      }
    }
    var method = KVGrpc.getRangeStreamMethod();
    try (var stream =
        request.getSerializable() ? Stream.local(raw, method, 1) : new Stream<>(raw, method)) {
      stream.sendLast(pinned.build());
      var range = new StreamedRange(session, stream, fields);
      boolean _ = range.hasNext(); // a refused request must print nothing
      session.printer().range(range, valuesOnly);
    } catch (StatusRuntimeException e) {
      session.requireReachable();
      throw CtlException.failed(Failures.line(session.call().program(), e.getStatus()));
    }
  }

  @Override
  public RangeResponse fields() {
    return fields.build();
  }

  @Override
  public boolean hasNext() {
    try {
      while (!part.hasNext() && !ended) {
        RangeResponse next =
            stream
                .next(session.settings().commandTimeout())
                .orElseThrow(
                    Status.DEADLINE_EXCEEDED.withDescription(Failures.TOO_LATE)::asRuntimeException)
                .getRangeResponse();
        fields.mergeFrom(next.toBuilder().clearHeader().clearKvs().build());
        part = next.getKvsList().iterator();
      }
    } catch (Stream.Ended e) {
      if (!e.status().isOk()) {
        throw e.status().asRuntimeException();
      }
      ended = true;
    } catch (InterruptedException e) {
      throw Status.CANCELLED.withDescription("interrupted").asRuntimeException();
    }
    return part.hasNext();
  }

  @Override
  public KeyValue next() {
    boolean _ = hasNext();
    return part.next();
  }
}
