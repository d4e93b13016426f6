package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeRequest.SortTarget;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.RangeStreamResponse;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.ctl.print.Listing;
import dev.keelson.client.RawCalls;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Collections;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Reads a range with the RangeStream call, as if it were one response. It resumes after a change of
 * users or roles, which fails every such call (R27).
 */
final class StreamedRange implements Listing<RangeResponse, KeyValue>, AutoCloseable {
  private final Session session;
  private final RawCalls calls;
  private final Reconnects reconnects;
  private final RangeResponse.Builder fields = RangeResponse.newBuilder();

  /** The request for the keys that have not arrived yet. */
  private final RangeRequest.Builder rest;

  private @Nullable Stream<RangeRequest, RangeStreamResponse> stream;
  private Iterator<KeyValue> part = Collections.emptyIterator();
  private long received;
  private long receivedEarlier;
  private boolean hasLastPart;
  private boolean ended;

  private StreamedRange(Session session, RangeRequest request) throws CtlException {
    this.session = session;
    this.calls = session.client().raw();
    this.reconnects = new Reconnects(session);
    this.rest = request.toBuilder();
  }

  static void print(RangeRequest request, boolean valuesOnly, Session session) throws CtlException {
    try (var range = new StreamedRange(session, request)) {
      // The member of a serializable stream may lack the revision that another one has reported.
      if (session.settings().format() != Format.SIMPLE || !request.getSerializable()) {
        range.pinRevision();
      }
      boolean _ = range.hasNext(); // a refused request must print nothing
      session.printer().range(range, valuesOnly);
    } catch (StatusRuntimeException e) {
      session.requireReachable();
      throw CtlException.failed(Failures.line(session.call().program(), e.getStatus()));
    }
  }

  /** The header arrives last, but is needed first: to print it, and to resume at its revision. */
  private void pinRevision() throws CtlException {
    var probe = rest.clone().clearRangeEnd().setCountOnly(true).build();
    var method = KVGrpc.getRangeMethod();
    var found =
        probe.getSerializable() ? calls.readLocally(method, probe) : calls.read(method, probe);
    fields.setHeader(session.await(found).getHeader());
    if (rest.getRevision() <= 0) {
      rest.setRevision(fields.getHeader().getRevision());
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
        receive();
      }
    } catch (InterruptedException e) {
      throw Status.CANCELLED.withDescription("interrupted").asRuntimeException();
    }
    return part.hasNext();
  }

  private void receive() throws InterruptedException {
    try {
      take(
          stream()
              .next(session.settings().commandTimeout())
              .orElseThrow(
                  Status.DEADLINE_EXCEEDED.withDescription(Failures.TOO_LATE)::asRuntimeException)
              .getRangeResponse());
    } catch (Stream.Ended e) {
      close();
      boolean authChanged = reconnects.isAuthChange(String.valueOf(e.status().getDescription()));
      boolean canResume =
          received == 0 || (rest.getRevision() > 0 && rest.getSortTarget() == SortTarget.KEY);
      if (e.status().isOk() || (authChanged && hasLastPart)) {
        ended = true;
      } else if (authChanged && canResume) {
        reconnects.pause();
      } else {
        throw e.status().asRuntimeException();
      }
    }
  }

  private Stream<RangeRequest, RangeStreamResponse> stream() {
    if (stream == null) {
      var method = KVGrpc.getRangeStreamMethod();
      stream =
          rest.getSerializable() ? Stream.local(calls, method, 1) : new Stream<>(calls, method);
      stream.sendLast(rest.build());
      receivedEarlier = received;
    }
    return stream;
  }

  private void take(RangeResponse next) {
    reconnects.succeeded();
    hasLastPart = next.hasHeader(); // R20: only the last message describes the range
    fields.setMore(next.getMore()).setCount(receivedEarlier + next.getCount());
    part = next.getKvsList().iterator();
    int keys = next.getKvsCount();
    if (keys > 0) {
      received += keys;
      rest.setKey(next.getKvs(keys - 1).getKey().concat(KeySpan.ZERO))
          .setLimit(Math.max(0, rest.getLimit() - keys));
    }
  }

  @Override
  public KeyValue next() {
    boolean _ = hasNext();
    return part.next();
  }

  @Override
  public void close() {
    if (stream != null) {
      stream.close();
      stream = null;
    }
  }
}
