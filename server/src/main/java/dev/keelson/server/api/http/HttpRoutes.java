package dev.keelson.server.api.http;

import dev.keelson.server.api.call.ClientAccount;
import dev.keelson.server.api.call.ConnectionMeter;
import dev.keelson.server.config.HttpPolicy;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.timeout.IdleStateHandler;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** The routes of the client port for HTTP/1.1. */
public final class HttpRoutes {
  private static final int MAX_BODY_BYTES = 64 << 10;
  private static final int IDLE_SECONDS = 120;

  /** Served under any host name, for monitoring; they tell a web page nothing. */
  private static final Set<String> FOR_EVERYBODY = Set.of("/health", "/livez", "/readyz");

  private final Map<String, HttpEndpoint> endpoints;
  private final Map<String, HttpService> services;
  private final RequestPolicy policy;
  private final BooleanSupplier open;
  private final HttpReply notFound;
  private final Optional<ConsoleRoute> console;

  /**
   * Creates the routes by path; a path that ends with a slash takes everything below it.
   *
   * @param endpoints answer GET requests
   * @param services answer all requests below their paths
   * @param open whether services may be used yet; earlier requests wait
   */
  public HttpRoutes(
      Map<String, HttpEndpoint> endpoints,
      Map<String, HttpService> services,
      HttpPolicy policy,
      BooleanSupplier open) {
    this(endpoints, services, policy, open, HttpReply.notFound(), Optional.empty());
  }

  private HttpRoutes(
      Map<String, HttpEndpoint> endpoints,
      Map<String, HttpService> services,
      HttpPolicy policy,
      BooleanSupplier open,
      HttpReply notFound,
      Optional<ConsoleRoute> console) {
    this.endpoints = Map.copyOf(endpoints);
    this.services = Map.copyOf(services);
    this.policy = new RequestPolicy(policy);
    this.open = open;
    this.notFound = notFound;
    this.console = console;
  }

  /** The same routes, and the console. It does not wait until the member has joined. */
  public HttpRoutes with(ConsoleRoute route) {
    return new HttpRoutes(endpoints, services, policy.policy(), open, notFound, Optional.of(route));
  }

  /** Serves nothing, and says why. */
  public static HttpRoutes none(String reason) {
    return new HttpRoutes(
        Map.of(),
        Map.of(),
        HttpPolicy.OPEN,
        () -> true,
        HttpReply.plain(404, reason),
        Optional.empty());
  }

  /** Sets up the pipeline of a new HTTP/1.1 connection. */
  public void serve(ChannelPipeline pipeline) {
    pipeline.addLast(
        new IdleStateHandler(0, 0, IDLE_SECONDS),
        HttpHeads.codec(),
        new HttpConnection(this, ConnectionMeter.accountOf(pipeline.channel())));
  }

  /**
   * Whether the request may be handled yet: services wait until the member has joined its cluster.
   */
  boolean mayOpen(String uri) {
    return isOpen() || services.keySet().stream().noneMatch(uri::startsWith);
  }

  /** Whether the member has joined its cluster. */
  boolean isOpen() {
    return open.getAsBoolean();
  }

  /** What a request says first, and who sends it. */
  HttpHead head(Channel channel, String method, String uri, HttpHeaders headers) {
    var query = new QueryStringDecoder(uri);
    var client = ClientSecurity.of(channel);
    return new HttpHead(
        method,
        query.path(),
        query.parameters(),
        headers,
        policy.trustsCertificate(headers) ? client : client.withoutUser(),
        channel.remoteAddress());
  }

  HttpReceiver open(HttpHead head, HttpExchange exchange, ClientAccount account) {
    var host = RequestPolicy.hostOf(head.headers());
    if (!mayName(host, head) && !FOR_EVERYBODY.contains(head.path())) {
      return new Whole(exchange, () -> exchange.reply(wrongHost(host)));
    }
    var parent = parentOf(head.path());
    var service = services.get(parent);
    var refusal = policy.originRefusal(head, service != null);
    if (refusal.isPresent()) {
      return new Whole(exchange, () -> exchange.reply(refusal.get()));
    }
    if (console.isPresent() && ConsoleFiles.covers(head.path())) {
      return new Whole(exchange, () -> console.get().serve(head, exchange));
    }
    var answers = new CrossOriginExchange(exchange, policy.crossOriginHeaders(head));
    if (head.method().equals("OPTIONS")) {
      return new Whole(answers, () -> answers.reply(HttpReply.text(200, "")));
    }
    if (service != null) {
      return service.open(head, answers, account);
    }
    return new Whole(answers, () -> dispatch(head, parent, answers));
  }

  /**
   * The service for a WebSocket at this path; empty if there is none or the client is not allowed.
   */
  Optional<HttpService> socketService(HttpHead head) {
    return mayName(RequestPolicy.hostOf(head.headers()), head)
            && policy.originRefusal(head, true).isEmpty()
        ? Optional.ofNullable(services.get(parentOf(head.path())))
        : Optional.empty();
  }

  /** Over TLS a page's own name does not lead here: the certificate is not valid for it (GW14). */
  private boolean mayName(String host, HttpHead head) {
    return head.client().encrypted() || policy.allowsHost(host);
  }

  private static String parentOf(String path) {
    int slash = path.indexOf('/', 1);
    return slash > 0 ? path.substring(0, slash + 1) : path;
  }

  private static HttpReply wrongHost(String host) {
    return HttpReply.plain(
        421,
        """
        Request refused: the Host header "%s" is not listed in --host-whitelist.

        Use a listed host name, or restart the member with this name added to the list:
          --host-whitelist "%s"
        """
            .formatted(host, host));
  }

  private void dispatch(HttpHead head, String parent, HttpExchange exchange) {
    var path = head.path();
    var found = endpoints.get(path);
    var rest = "";
    if (found == null) {
      found = endpoints.get(parent);
      rest = path.substring(parent.length());
    }
    if (found == null) {
      exchange.reply(notFound);
    } else if (!head.method().equals("GET")) {
      exchange.reply(HttpReply.methodNotAllowed());
    } else {
      var loop = exchange.loop();
      found.answer(
          new HttpQuery(
              rest, head.parameters(), loop, reply -> loop.execute(() -> exchange.reply(reply))));
    }
  }

  /** Skips the body of a GET request, then answers. */
  private static final class Whole implements HttpReceiver {
    private final HttpExchange exchange;
    private final Runnable answer;
    private int size;

    Whole(HttpExchange exchange, Runnable answer) {
      this.exchange = exchange;
      this.answer = answer;
    }

    @Override
    public boolean body(ByteBuf part) {
      size += part.readableBytes();
      if (size > MAX_BODY_BYTES) {
        exchange.reply(HttpReply.plain(413, "Request Entity Too Large\n"));
        return false;
      }
      return true;
    }

    @Override
    public void bodyEnded() {
      answer.run();
    }
  }
}
