package dev.keelson.server.api.call;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.io.InputStream;
import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;

/** Refuses what is not served here, in the words of etcd's gRPC library. */
public final class UnknownMethods {
  private final Set<String> services;

  public UnknownMethods(Set<String> services) {
    this.services = Set.copyOf(services);
  }

  /** Refuses all methods but those of these services. */
  public static UnknownMethods beside(Collection<ServerServiceDefinition> services) {
    return new UnknownMethods(
        services.stream()
            .map(service -> service.getServiceDescriptor().getName())
            .collect(Collectors.toSet()));
  }

  /** Refuses the calls of a method. */
  public ServerMethodDefinition<InputStream, ?> refusing(String fullName) {
    var status = Status.UNIMPLEMENTED.withDescription(refusal(fullName));
    return ServerMethodDefinition.create(
        MethodDescriptor.newBuilder(RawMessages.INSTANCE, RawMessages.INSTANCE)
            .setType(MethodDescriptor.MethodType.UNKNOWN)
            .setFullMethodName(fullName)
            .build(),
        new Refusing(status));
  }

  /** What is said of a method that is not served. */
  public String refusal(String fullName) {
    int slash = fullName.lastIndexOf('/');
    var service = fullName.substring(0, Math.max(slash, 0));
    var method = fullName.substring(slash + 1);
    return services.contains(service)
        ? "unknown method " + method + " for service " + service
        : "unknown service " + service;
  }

  private record Refusing(Status status) implements ServerCallHandler<InputStream, InputStream> {
    @Override
    public ServerCall.Listener<InputStream> startCall(
        ServerCall<InputStream, InputStream> call, Metadata headers) {
      call.close(status, new Metadata());
      return new ServerCall.Listener<>() {};
    }
  }
}
