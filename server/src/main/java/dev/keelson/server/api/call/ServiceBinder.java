package dev.keelson.server.api.call;

import static java.util.Objects.requireNonNull;

import io.grpc.Attributes;
import io.grpc.Metadata;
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
  public static final Attributes.Key<CallLane> LANE = Attributes.Key.create("keelson-lane");

  /** The services that the methods make up. */
  public List<ServerServiceDefinition> bind(Collection<ApiMethod<?, ?>> methods) {
    var services = new LinkedHashMap<String, ServerServiceDefinition.Builder>();
    for (var method : methods) {
      var service =
          services.computeIfAbsent(
              requireNonNull(method.descriptor().getServiceName()),
              ServerServiceDefinition::builder);
      switch (method) {
        case UnaryMethod<?, ?> unary -> addUnary(unary, service);
        case StreamMethod<?, ?> stream -> add(stream, stream.wire(), service);
      }
    }
    return services.values().stream().map(ServerServiceDefinition.Builder::build).toList();
  }

  private <Q, R> void addUnary(UnaryMethod<Q, R> method, ServerServiceDefinition.Builder service) {
    method
        .encoding()
        .ifPresentOrElse(encoding -> add(encoding, service), () -> add(method, service));
  }

  private <Q, R> void add(UnaryMethod<Q, R> method, ServerServiceDefinition.Builder service) {
    var descriptor = method.descriptor();
    var calls =
        new UnaryCalls<>(
            method, WireReader.of(descriptor), measures(descriptor), audit, environment);
    service.addMethod(raw(descriptor), decorator.around(descriptor, calls));
  }

  private <Q, A> void add(
      StreamMethod<?, ?> method,
      StreamMethod.Wire<Q, A> wire,
      ServerServiceDefinition.Builder service) {
    var descriptor = wire.descriptor();
    var calls =
        new StreamCalls<>(
            wire.handler(),
            method.allowedOnLearner(),
            method.right(),
            WireReader.of(descriptor),
            measures(descriptor),
            audit,
            environment);
    service.addMethod(raw(descriptor), decorator.around(descriptor, calls));
  }

  private MethodMeasures measures(MethodDescriptor<?, ?> descriptor) {
    var type = descriptor.getType().name().toLowerCase(Locale.ROOT).replace("streaming", "stream");
    return environment.measures().method(descriptor.getFullMethodName(), type);
  }

  private static <R> MethodDescriptor<InputStream, R> raw(MethodDescriptor<?, R> descriptor) {
    return descriptor.toBuilder(RawMessages.INSTANCE, descriptor.getResponseMarshaller()).build();
  }

  /** What all calls of one unary method share. */
  record UnaryCalls<Q, R>(
      UnaryMethod<Q, R> method,
      WireReader<Q> reader,
      MethodMeasures measures,
      CallAudit audit,
      CallEnvironment environment)
      implements ServerCallHandler<InputStream, R> {
    @Override
    public ServerCall.Listener<InputStream> startCall(
        ServerCall<InputStream, R> call, Metadata headers) {
      call.request(2); // one more than there may be, to find out about it
      return new UnaryCall<>(call, headers, this, laneOf(call));
    }
  }

  /** What all calls of one streaming method share. */
  record StreamCalls<Q, A>(
      StreamHandler<Q, A> handler,
      boolean allowedOnLearner,
      Right right,
      WireReader<Q> reader,
      MethodMeasures measures,
      CallAudit audit,
      CallEnvironment environment)
      implements ServerCallHandler<InputStream, A> {
    @Override
    public ServerCall.Listener<InputStream> startCall(
        ServerCall<InputStream, A> call, Metadata headers) {
      var stream = new StreamCall<>(call, headers, this, laneOf(call));
      stream.start();
      return stream;
    }
  }

  static ClientAccount accountOf(ServerCall<?, ?> call) {
    return requireNonNull(
        call.getAttributes().get(ClientAccount.KEY), "the call has no client memory account");
  }

  private static CallLane laneOf(ServerCall<?, ?> call) {
    return requireNonNull(call.getAttributes().get(LANE), "the connection has no call lane");
  }
}
