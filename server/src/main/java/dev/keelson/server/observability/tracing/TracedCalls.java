package dev.keelson.server.observability.tracing;

import static io.opentelemetry.api.common.AttributeKey.stringKey;
import static java.util.Objects.requireNonNull;

import dev.keelson.server.api.call.CallDecorator;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * Makes a span of each call. If its metadata has a trace, that decides whether it is recorded, and
 * the span becomes a part of it.
 */
record TracedCalls(Tracer tracer) implements CallDecorator {
  private static final TextMapPropagator TRACES = W3CTraceContextPropagator.getInstance();

  @Override
  public <R> ServerCallHandler<InputStream, R> around(
      MethodDescriptor<?, ?> method, ServerCallHandler<InputStream, R> calls) {
    String name = method.getFullMethodName();
    var operation = Operation.of(name);
    var attributes =
        Attributes.of(
            stringKey("rpc.system"),
            "grpc",
            stringKey("rpc.service"),
            requireNonNull(method.getServiceName()),
            stringKey("rpc.method"),
            requireNonNull(method.getBareMethodName()));
    return (call, headers) -> {
      var parent = TRACES.extract(Context.root(), headers, FromMetadata.INSTANCE);
      var span =
          tracer.spanBuilder(name).setParent(parent).setSpanKind(SpanKind.SERVER).startSpan();
      if (!span.isRecording()) {
        return calls.startCall(call, headers);
      }
      span.setAllAttributes(attributes);
      var traced = new TracedCall<>(call, tracer, parent.with(span), operation);
      return traced.listener(calls.startCall(traced, headers));
    };
  }

  private enum FromMetadata implements TextMapGetter<Metadata> {
    INSTANCE;

    @Override
    @SuppressWarnings("deprecation") // Abstract in the older versions that an embedder may use.
    public Iterable<String> keys(Metadata headers) {
      return headers.keys();
    }

    @Override
    public @Nullable String get(@Nullable Metadata headers, String key) {
      return headers == null
          ? null
          : headers.get(Metadata.Key.of(key, Metadata.ASCII_STRING_MARSHALLER));
    }
  }
}
