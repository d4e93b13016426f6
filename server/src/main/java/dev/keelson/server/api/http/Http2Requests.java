package dev.keelson.server.api.http;

import dev.keelson.server.api.call.ConnectionMeter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Serves the plain HTTP requests of an HTTP/2 connection, beside its gRPC calls. Over TLS most HTTP
 * clients agree on HTTP/2 where it is offered, and it must be offered to those of gRPC.
 */
public final class Http2Requests extends Http2FrameListenerDecorator {
  private static final AsciiString GRPC = AsciiString.cached("application/grpc");

  private final Http2ConnectionHandler handler;
  private final HttpRoutes routes;
  private final Predicate<CharSequence> isGrpcPath;
  private final Http2Connection.PropertyKey key;

  private Http2Requests(
      Http2ConnectionHandler handler, HttpRoutes routes, Predicate<CharSequence> isGrpcPath) {
    super(handler.decoder().frameListener());
    this.handler = handler;
    this.routes = routes;
    this.isGrpcPath = isGrpcPath;
    this.key = handler.connection().newKey();
  }

  /**
   * Takes these requests from a connection that has not begun yet, before its own listener.
   *
   * @param isGrpcPath requests for these paths are left to gRPC, whatever their content type
   */
  public static void install(
      Http2ConnectionHandler handler, HttpRoutes routes, Predicate<CharSequence> isGrpcPath) {
    var requests = new Http2Requests(handler, routes, isGrpcPath);
    handler.decoder().frameListener(requests);
    handler
        .connection()
        .addListener(
            new Http2ConnectionAdapter() {
              @Override
              public void onStreamClosed(Http2Stream stream) {
                @Nullable Http2Exchange exchange = stream.removeProperty(requests.key);
                if (exchange != null) {
                  exchange.closed();
                }
              }
            });
  }

  /** Netty's connection decoder calls only this overload, with or without a priority. */
  @Override
  public void onHeadersRead(
      ChannelHandlerContext context,
      int streamId,
      Http2Headers headers,
      int dependency,
      short weight,
      boolean exclusive,
      int padding,
      boolean endOfStream)
      throws Http2Exception {
    if (!take(context, streamId, headers, endOfStream)) {
      super.onHeadersRead(
          context, streamId, headers, dependency, weight, exclusive, padding, endOfStream);
    }
  }

  /** False for what belongs to a gRPC call. */
  private boolean take(
      ChannelHandlerContext context, int streamId, Http2Headers headers, boolean endOfStream) {
    var stream = handler.connection().stream(streamId);
    @Nullable Http2Exchange exchange = stream.getProperty(key);
    if (exchange == null) {
      boolean begins = headers.method() != null; // trailers have none
      boolean isCall = isGrpc(headers) || isGrpcPath.test(text(headers.path()));
      if (!begins || (isCall && routes.isOpen())) {
        return false;
      }
      exchange = begin(context, stream, headers);
    }
    if (endOfStream) {
      exchange.receive(Unpooled.EMPTY_BUFFER, 0, true);
    }
    return true;
  }

  /** Whether a request with these headers is a gRPC call. */
  public static boolean isGrpc(Http2Headers headers) {
    @Nullable CharSequence type = headers.get(HttpHeaderNames.CONTENT_TYPE);
    return type != null && AsciiString.of(type).startsWith(GRPC);
  }

  private Http2Exchange begin(
      ChannelHandlerContext context, Http2Stream stream, Http2Headers headers) {
    var method = text(headers.method());
    boolean headAlone = method.equals(HttpMethod.HEAD.name());
    var account = ConnectionMeter.accountOf(context.channel());
    var exchange = new Http2Exchange(handler, context, stream, headAlone, account);
    stream.setProperty(key, exchange);
    try {
      var path = text(headers.path());
      if (isGrpc(headers) || !routes.mayOpen(path)) {
        exchange.reply(HttpReply.plain(503, "The member has not joined its cluster yet.\n"));
        return exchange;
      }
      if (!exchange.admit(HttpHeads.bytesOf(path, headers))) {
        exchange.reply(HttpReply.plain(503, account.memoryBudget().exhaustedMessage() + "\n"));
        return exchange;
      }
      var head = routes.head(context.channel(), method, path, plain(headers));
      exchange.open(routes.open(head, exchange, account));
    } catch (IllegalArgumentException e) {
      exchange.reply(HttpReply.plain(400, "Bad Request\n")); // such as an invalid escape
    }
    return exchange;
  }

  private static HttpHeaders plain(Http2Headers headers) {
    var plain = new DefaultHttpHeaders();
    for (var header : headers) {
      if (Http2Headers.PseudoHeaderName.AUTHORITY.value().contentEquals(header.getKey())) {
        plain.set(HttpHeaderNames.HOST, header.getValue());
      } else if (!Http2Headers.PseudoHeaderName.hasPseudoHeaderFormat(header.getKey())) {
        plain.add(header.getKey(), header.getValue());
      }
    }
    return plain;
  }

  private static String text(@Nullable CharSequence value) {
    return value == null ? "" : value.toString();
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext context, int streamId, ByteBuf data, int padding, boolean endOfStream)
      throws Http2Exception {
    @Nullable Http2Exchange exchange = handler.connection().stream(streamId).getProperty(key);
    return exchange == null
        ? super.onDataRead(context, streamId, data, padding, endOfStream)
        : exchange.receive(data, padding, endOfStream);
  }
}
