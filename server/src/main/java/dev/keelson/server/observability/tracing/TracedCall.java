package dev.keelson.server.observability.tracing;

import dev.keelson.server.api.call.MessageBytes;
import dev.keelson.server.api.call.TransportMemory;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * A call that is recorded: its own span, and within it one for each operation that its messages ask
 * for. Messages come on the connection's thread, answers from any.
 */
final class TracedCall<R> extends SimpleForwardingServerCall<InputStream, R>
    implements TransportMemory {
  private static final AttributeKey<Long> STATUS = AttributeKey.longKey("rpc.grpc.status_code");

  private final Tracer tracer;
  private final Context context;
  private final Span span;
  private final Optional<Operation> operation;

  /** Spans of operations without an answer, in the order in which they were asked for. */
  private final Queue<Span> open = new ConcurrentLinkedQueue<>();

  /**
   * A call that has begun.
   *
   * @param context with the call's span
   * @param operation that its messages ask for
   */
  TracedCall(
      ServerCall<InputStream, R> call,
      Tracer tracer,
      Context context,
      Optional<Operation> operation) {
    super(call);
    this.tracer = tracer;
    this.context = context;
    this.span = Span.fromContext(context);
    this.operation = operation;
  }

  /** Sees what comes from the client before the call's own listener does. */
  ServerCall.Listener<InputStream> listener(ServerCall.Listener<InputStream> own) {
    return new SimpleForwardingServerCallListener<>(own) {
      @Override
      public void onMessage(InputStream message) {
        super.onMessage(operation.isPresent() ? begin(operation.get(), message) : message);
      }

      @Override
      public void onCancel() {
        end(Status.CANCELLED);
        super.onCancel();
      }
    };
  }

  /** Begins the span of a message's operation; returns the message, unread. */
  private InputStream begin(Operation asked, InputStream message) {
    if (!(message instanceof KnownLength)) {
      return message; // compressed: perhaps larger than the call takes
    }
    byte[] bytes;
    try {
      bytes = message.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException("failed to read a fully received message", e);
    }
    asked
        .attributes(bytes)
        .ifPresent(
            attributes ->
                open.add(
                    tracer
                        .spanBuilder(asked.name())
                        .setParent(context)
                        .setAllAttributes(attributes)
                        .startSpan()));
    return new MessageBytes(bytes);
  }

  @Override
  public void sendMessage(R message) {
    if (operation.isPresent() && operation.get().endsWithItsAnswer()) {
      Span answered = open.poll();
      if (answered != null) {
        answered.end();
      }
    }
    super.sendMessage(message);
  }

  @Override
  public void close(Status status, Metadata trailers) {
    end(status);
    super.close(status, trailers);
  }

  @Override
  public long retainedBytes() {
    return TransportMemory.of(delegate());
  }

  /** Only the first end of a span counts. */
  private void end(Status status) {
    for (Span left = open.poll(); left != null; left = open.poll()) {
      note(status, left);
      left.end();
    }
    span.setAttribute(STATUS, (long) status.getCode().value());
    note(status, span);
    span.end();
  }

  /** Not every refusal is a fault of the server: OpenTelemetry's conventions name these. */
  private static void note(Status status, Span ended) {
    switch (status.getCode()) {
      case UNKNOWN, DEADLINE_EXCEEDED, UNIMPLEMENTED, INTERNAL, UNAVAILABLE, DATA_LOSS ->
          ended.setStatus(StatusCode.ERROR, String.valueOf(status.getDescription()));
      default -> {}
    }
  }
}
