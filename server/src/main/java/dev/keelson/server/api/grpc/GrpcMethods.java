package dev.keelson.server.api.grpc;

import dev.keelson.server.api.call.UnknownMethods;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.netty.util.AsciiString;
import java.io.InputStream;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** The methods of one kind of listener, by the path that a request names. */
public final class GrpcMethods {
  private final Map<AsciiString, ServerMethodDefinition<InputStream, ?>> byPath;
  private final UnknownMethods unknown;

  private GrpcMethods(
      Map<AsciiString, ServerMethodDefinition<InputStream, ?>> byPath, UnknownMethods unknown) {
    this.byPath = Map.copyOf(byPath);
    this.unknown = unknown;
  }

  /**
   * Those that were bound for this port.
   *
   * @param unknown answers all others
   */
  @SuppressWarnings("unchecked") // ServiceBinder binds nothing but calls that take bytes
  public static GrpcMethods of(
      Collection<ServerServiceDefinition> services, UnknownMethods unknown) {
    var byPath = new HashMap<AsciiString, ServerMethodDefinition<InputStream, ?>>();
    for (var service : services) {
      for (var method : service.getMethods()) {
        byPath.put(
            AsciiString.of("/" + method.getMethodDescriptor().getFullMethodName()),
            (ServerMethodDefinition<InputStream, ?>) method);
      }
    }
    return new GrpcMethods(byPath, unknown);
  }

  /** None: every call is refused. */
  public static GrpcMethods none() {
    return new GrpcMethods(Map.of(), new UnknownMethods(Set.of()));
  }

  /** Whether a method is served at this path. */
  public boolean has(CharSequence path) {
    return byPath.containsKey(AsciiString.of(path));
  }

  /** What answers a call with this path; it may do so with a refusal. */
  ServerMethodDefinition<InputStream, ?> at(CharSequence path) {
    var found = byPath.get(AsciiString.of(path));
    if (found != null) {
      return found;
    }
    var name = path.toString();
    return unknown.refusing(name.startsWith("/") ? name.substring(1) : name);
  }
}
