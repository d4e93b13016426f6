package dev.keelson.server.api.call;

import static java.util.Objects.requireNonNull;

import io.grpc.Attributes;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import java.io.InputStream;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;

/**
 * Binds the methods of the API to the gRPC library.
 *
 * @param decorator around the calls of each method
 */
public record ServiceBinder(CallEnvironment environment, CallDecorator decorator, CallAudit audit) {
  /** Put on every connection when it is accepted. */
  public static final Attributes.Key<CallExecutor> EXECUTOR =
      Attributes.Key.create("keelson-executor");

  /** The services that the methods make up. */
  public List<ServerServiceDefinition> bind(Collection<ApiMethod<?, ?>> methods) {
    var services = new LinkedHashMap<String, ServerServiceDefinition.Builder>();
    for (var method : methods) {
      var service =
          services.computeIfAbsent(
              requireNonNull(method.descriptor().getServiceName()),
              ServerServiceDefinition::builder);
      switch (method) {
        case UnaryMethod<?, ?> unary ->
            unary
                .encoding()
                .ifPresentOrElse(encoded -> add(encoded, service), () -> add(unary, service));
        case StreamMethod<?, ?> stream -> add(stream, stream.wire(), service);
      }
    }
    return services.values().stream().map(ServerServiceDefinition.Builder::build).toList();
  }

  private <Q, R> void add(UnaryMethod<Q, R> method, ServerServiceDefinition.Builder service) {
    service.addMethod(
        raw(method.descriptor()), decorator.around(method.descriptor(), callsOf(method)));
  }

  private <Q, A> void add(
      StreamMethod<?, ?> method,
      StreamMethod.Wire<Q, A> wire,
      ServerServiceDefinition.Builder service) {
    service.addMethod(
        raw(wire.descriptor()),
        decorator.around(
            wire.descriptor(), callsOf(wire, method.right(), method.allowedOnLearner())));
  }

  /** Starts the calls of a unary method. */
  public <Q, R> ServerCallHandler<InputStream, R> callsOf(UnaryMethod<Q, R> method) {
    var pipeline = pipeline(method.descriptor(), method.right());
    return (call, headers) -> {
      call.request(2); // to detect a second message
      return new UnaryCall<>(call, headers, pipeline, method);
    };
  }

  /** Starts the calls of a streaming method. */
  public <Q, A> ServerCallHandler<InputStream, A> callsOf(
      StreamMethod.Wire<Q, A> method, Right right, boolean allowedOnLearner) {
    var pipeline = pipeline(method.descriptor(), right);
    return (call, headers) -> {
      var stream = new StreamCall<>(call, headers, pipeline, method.handler());
      stream.start(allowedOnLearner);
      return stream;
    };
  }

  private <Q> RequestPipeline<Q> pipeline(MethodDescriptor<Q, ?> descriptor, Right right) {
    return new RequestPipeline<>(
        descriptor.getFullMethodName(),
        right,
        WireReader.of(descriptor),
        measures(descriptor),
        audit,
        environment);
  }

  private MethodMeasures measures(MethodDescriptor<?, ?> descriptor) {
    var type = descriptor.getType().name().toLowerCase(Locale.ROOT).replace("streaming", "stream");
    return environment.measures().method(descriptor.getFullMethodName(), type);
  }

  /** The same method with unparsed requests. */
  public static <R> MethodDescriptor<InputStream, R> raw(MethodDescriptor<?, R> descriptor) {
    return descriptor.toBuilder(RawMessages.INSTANCE, descriptor.getResponseMarshaller()).build();
  }

  static ClientAccount accountOf(ServerCall<?, ?> call) {
    return requireNonNull(
        call.getAttributes().get(ClientAccount.KEY), "the call has no client memory account");
  }

  static CallExecutor executorOf(ServerCall<?, ?> call) {
    return requireNonNull(
        call.getAttributes().get(EXECUTOR), "the connection has no call executor");
  }
}
