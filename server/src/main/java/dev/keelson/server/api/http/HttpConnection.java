package dev.keelson.server.api.http;

import dev.keelson.server.api.call.ClientAccount;
import dev.keelson.server.api.call.ClientAccount.Use;
import dev.keelson.server.api.call.MemoryReservation;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** One HTTP/1.1 connection. It handles one request at a time; pipelined ones stay in the socket. */
final class HttpConnection extends ChannelDuplexHandler {
  private static final long LOOK_MILLIS = 10;

  /** The objects of a part of a body. */
  private static final int PART_BYTES = 256;

  private final HttpRoutes routes;
  private final ClientAccount account;

  /** The head of the current request. */
  private final MemoryReservation state;

  /** All of {@link #waiting}; released when that is empty, because its parts share buffers. */
  private final MemoryReservation input;

  private Optional<OpenExchange> current = Optional.empty();

  /** Set once the connection was upgraded; it then carries nothing else. */
  private Optional<WebSocketExchange> socket = Optional.empty();

  /** Read but not handled yet: at most what one read of the socket returned. */
  private final ArrayDeque<HttpObject> waiting = new ArrayDeque<>();

  private boolean working;
  private boolean looksLater;

  HttpConnection(HttpRoutes routes, ClientAccount account) {
    this.routes = routes;
    this.account = account;
    this.state = account.reservation(Use.STATE);
    this.input = account.reservation(Use.INPUT);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (socket.isPresent()) {
      socket.get().receive(message);
    } else if (message instanceof HttpObject object && !account.isClosed()) {
      account.decoded();
      waiting.add(object);
      work(context);
      if (!waiting.isEmpty() && !input.add(bytesOf(object))) {
        account.evict(); // a queued request cannot be refused before its turn
        dropWaiting();
      }
    } else {
      ReferenceCountUtil.release(message);
      if (!account.isClosed()) {
        close(context);
      }
    }
  }

  private static long bytesOf(HttpObject object) {
    return PART_BYTES
        + switch (object) {
          case HttpRequest request -> HttpHeads.bytesOf(request.uri(), request.headers());
          case LastHttpContent last ->
              last.content().capacity() + HttpHeads.bytesOf(last.trailingHeaders());
          case HttpContent part -> part.content().capacity();
          default -> 0;
        };
  }

  private void dropWaiting() {
    waiting.forEach(ReferenceCountUtil::release);
    waiting.clear();
    input.set(0);
  }

  /** Handles what has been read as far as possible, and stops reading while something must wait. */
  private void work(ChannelHandlerContext context) {
    if (working) {
      return;
    }
    working = true;
    while (!waiting.isEmpty() && mayTake(waiting.element())) {
      var object = waiting.remove();
      try {
        take(context, object);
      } finally {
        ReferenceCountUtil.release(object);
      }
    }
    working = false;
    if (waiting.isEmpty()) {
      input.set(0);
    }
    context.channel().config().setAutoRead(waiting.isEmpty());
    if (!waiting.isEmpty() && current.isEmpty()) {
      lookLater(context);
    }
  }

  /** Checks again later whether the member has joined. A long wait counts as an idle connection. */
  private void lookLater(ChannelHandlerContext context) {
    if (!looksLater && context.channel().isActive()) {
      looksLater = true;
      var unused =
          context
              .executor()
              .schedule(
                  () -> {
                    looksLater = false;
                    if (!waiting.isEmpty()) {
                      work(context);
                    }
                  },
                  LOOK_MILLIS,
                  TimeUnit.MILLISECONDS);
    }
  }

  /**
   * A request waits for the end of the one before, and for the member to join. A body waits for its
   * receiver.
   */
  private boolean mayTake(HttpObject object) {
    return object instanceof HttpRequest request
        ? current.isEmpty() && routes.mayOpen(request.uri())
        : current.map(OpenExchange::isReading).orElse(true);
  }

  private void take(ChannelHandlerContext context, HttpObject object) {
    if (object instanceof HttpRequest
        && object.decoderResult().cause() instanceof TooLongHttpHeaderException) {
      var unused = context.writeAndFlush(HttpHeads.tooLarge());
      // Closing with unread input would reset the connection before the client has the response.
      var unusedTimer = context.executor().schedule(() -> close(context), 1, TimeUnit.SECONDS);
      return;
    }
    if (object.decoderResult().isFailure()) {
      close(context);
      return;
    }
    if (object instanceof HttpRequest request) {
      begin(context, request);
    }
    if (object instanceof HttpContent content) {
      var last = content instanceof LastHttpContent;
      current.ifPresent(exchange -> exchange.receive(content.content(), last));
    }
  }

  private void begin(ChannelHandlerContext context, HttpRequest request) {
    state.set(bytesOf(request));
    try {
      var head =
          routes.head(context.channel(), request.method().name(), request.uri(), request.headers());
      if (WebSocketUpgrade.isAsked(request)) {
        var service = routes.socketService(head);
        if (service.isPresent()) {
          upgrade(context, request, service.get(), WebSocketUpgrade.headOf(head));
          return;
        }
      }
      var exchange = new OpenExchange(context, request, () -> next(context), () -> work(context));
      current = Optional.of(exchange);
      exchange.open(routes.open(head, exchange, account));
    } catch (IllegalArgumentException e) {
      close(context); // an invalid escape in the query
    }
  }

  private void upgrade(
      ChannelHandlerContext context, HttpRequest request, HttpService service, HttpHead head) {
    context.pipeline().addBefore(context.name(), null, new WebSocketFragments(account));
    if (!WebSocketUpgrade.accept(context, request, service.maxBodyBytes())) {
      close(context);
      return;
    }
    var exchange = new WebSocketExchange(context, account);
    socket = Optional.of(exchange);
    exchange.open(service.open(head, exchange, account));
  }

  /** The answer was sent: handles the next request. */
  private void next(ChannelHandlerContext context) {
    current = Optional.empty();
    state.set(0);
    work(context);
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (context.channel().isWritable()) {
      current.ifPresent(OpenExchange::writable);
      socket.ifPresent(WebSocketExchange::writable);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    var open = current;
    current = Optional.empty();
    dropWaiting();
    state.close();
    input.close();
    open.ifPresent(OpenExchange::gone);
    socket.ifPresent(WebSocketExchange::closed);
    context.fireChannelInactive();
  }

  /** Ignores the gRPC library, which writes here only when it shuts down. */
  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    ReferenceCountUtil.release(message);
    var unused = context.close(promise);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (!(event instanceof IdleStateEvent)) {
      return;
    }
    if (socket.isPresent()) {
      socket.get().idle();
    } else if (current.map(OpenExchange::isReceiving).orElse(true)) {
      close(context);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    close(context); // invalid bytes or a lost connection: nothing an operator could fix
  }

  private static void close(ChannelHandlerContext context) {
    var unused = context.close();
  }
}
