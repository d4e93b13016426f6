package dev.keelson.server.api.gateway;

import com.google.protobuf.Descriptors;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.call.CallEnvironment;
import dev.keelson.server.api.call.CallExecutors;
import dev.keelson.server.api.call.ClientAccount;
import dev.keelson.server.api.call.MemoryBudget;
import dev.keelson.server.api.call.UnknownMethods;
import dev.keelson.server.api.http.HttpExchange;
import dev.keelson.server.api.http.HttpHead;
import dev.keelson.server.api.http.HttpReceiver;
import dev.keelson.server.api.http.HttpService;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.netty.buffer.ByteBuf;
import java.io.InputStream;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The API as JSON over HTTP/1.1. It calls what is bound for gRPC, through the same gate and against
 * the same budgets: to a handler both calls look the same.
 */
public final class JsonGateway implements HttpService {
  private static final String PREFIX = "/v3/";
  private static final String OLD_PREFIX = "/v3beta/";

  /** Table GW-R: the full names of methods by their paths. */
  private final Map<String, String> routes;

  private final Map<String, GatewayMethod> methods;
  private final UnknownMethods unknown;
  private final GatewayEnvironment environment;

  /** One method as the gateway needs to know it. */
  record GatewayMethod(
      ServerMethodDefinition<InputStream, Object> definition,
      Descriptors.MethodDescriptor descriptor) {}

  /** What the calls of a gateway share. */
  record GatewayEnvironment(
      CallExecutors executors, MemoryBudget memoryBudget, JsonMessages json, int maxMessageBytes) {
    /** Base64 takes a third more than what it stands for; names and spaces take some more. */
    int maxTextBytes() {
      return 2 * maxMessageBytes;
    }
  }

  /**
   * A gateway to the services of a port.
   *
   * @param api declares the paths of the methods
   */
  public JsonGateway(
      Collection<ApiMethod<?, ?>> api,
      List<ServerServiceDefinition> services,
      UnknownMethods unknown,
      CallExecutors executors,
      CallEnvironment calls) {
    var bound = new HashMap<String, GatewayMethod>();
    for (var service : services) {
      for (var method : service.getMethods()) {
        describe(method)
            .ifPresent(known -> bound.put(method.getMethodDescriptor().getFullMethodName(), known));
      }
    }
    this.methods = Map.copyOf(bound);
    this.routes = routes(api);
    this.unknown = unknown;
    this.environment =
        new GatewayEnvironment(
            executors, calls.memoryBudget(), new JsonMessages(), calls.maxMessageBytes());
  }

  private static Map<String, String> routes(Collection<ApiMethod<?, ?>> api) {
    var routes = new HashMap<String, String>();
    for (var method : api) {
      method.paths().forEach(path -> routes.put(PREFIX + path, method.name()));
    }
    return Map.copyOf(routes);
  }

  @SuppressWarnings("unchecked") // ServiceBinder binds nothing but calls that take bytes
  private static Optional<GatewayMethod> describe(ServerMethodDefinition<?, ?> method) {
    return method.getMethodDescriptor().getSchemaDescriptor()
            instanceof ProtoMethodDescriptorSupplier supplier
        ? Optional.of(
            new GatewayMethod(
                (ServerMethodDefinition<InputStream, Object>) method,
                supplier.getMethodDescriptor()))
        : Optional.empty();
  }

  @Override
  public HttpReceiver open(HttpHead head, HttpExchange exchange, ClientAccount account) {
    var path = head.path();
    if (path.startsWith(OLD_PREFIX)) {
      path = PREFIX + path.substring(OLD_PREFIX.length());
    }
    var name = routes.get(path);
    if (name == null) {
      return refuse(exchange, GatewayError.NOT_FOUND);
    }
    if (!head.method().equals("POST")) {
      return refuse(exchange, GatewayError.WRONG_METHOD);
    }
    var method = methods.get(name);
    if (method == null) {
      return refuse(exchange, new GatewayError(StatusCode.UNIMPLEMENTED, unknown.refusal(name)));
    }
    var call = new GatewayCall(method, head, exchange, environment, account);
    call.start();
    return call;
  }

  @Override
  public int maxBodyBytes() {
    return environment.maxTextBytes();
  }

  /** Answers at the end of the body, so that the connection can be kept. */
  private HttpReceiver refuse(HttpExchange exchange, GatewayError error) {
    return new HttpReceiver() {
      private int size;

      @Override
      public boolean body(ByteBuf part) {
        size += part.readableBytes();
        if (size > environment.maxTextBytes()) {
          exchange.reply(error.reply());
          return false;
        }
        return true;
      }

      @Override
      public void bodyEnded() {
        exchange.reply(error.reply());
      }
    };
  }
}
