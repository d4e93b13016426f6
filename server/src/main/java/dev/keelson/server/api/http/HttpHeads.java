package dev.keelson.server.api.http;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** The memory of request heads, whose objects take far more than their bytes on the wire. */
public final class HttpHeads {
  /** Limits what the HTTP/1.1 decoder holds of an unfinished head, which nothing else sees. */
  private static final int MAX_FIELDS = 128;

  /** As in HTTP/2. */
  private static final int MAX_BYTES = 64 << 10;

  /** A request, its exchange and its call. */
  private static final int REQUEST_BYTES = 3 << 10;

  /** The objects of a header field or a query parameter. */
  private static final int FIELD_BYTES = 192;

  /** A field is held as it came, and again as the metadata of its call. */
  private static final int COPIES = 2;

  private HttpHeads() {}

  /** The HTTP/1.1 codec of a new connection. */
  public static HttpServerCodec codec() {
    var headers = new LimitedHeadersFactory();
    return new HttpServerCodec(
        new HttpDecoderConfig()
            .setMaxHeaderSize(MAX_BYTES)
            .setHeadersFactory(headers)
            .setTrailersFactory(headers));
  }

  /** The response to a head that exceeds a limit. The connection cannot continue. */
  static FullHttpResponse tooLarge() {
    var text =
        "request headers exceed the limit of %d KiB or %d fields\n"
            .formatted(MAX_BYTES >> 10, MAX_FIELDS);
    var response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE,
            Unpooled.copiedBuffer(text, StandardCharsets.UTF_8));
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, "text/plain; charset=utf-8")
        .set(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes())
        .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    return response;
  }

  /** Estimates the memory of a request without its body. */
  static long bytesOf(
      String uri,
      Iterable<? extends Map.Entry<? extends CharSequence, ? extends CharSequence>> fields) {
    long parameters = uri.chars().filter(next -> next == '&' || next == ';').count();
    return REQUEST_BYTES
        + (long) COPIES * uri.length()
        + FIELD_BYTES * parameters
        + bytesOf(fields);
  }

  /** The same for a request whose query is parsed. */
  public static long bytesOf(HttpHead head) {
    long bytes = bytesOf(head.path(), head.headers());
    for (var parameter : head.parameters().entrySet()) {
      for (var value : parameter.getValue()) {
        bytes += fieldBytes(parameter.getKey(), value);
      }
    }
    return bytes;
  }

  static long bytesOf(
      Iterable<? extends Map.Entry<? extends CharSequence, ? extends CharSequence>> fields) {
    long bytes = 0;
    for (var field : fields) {
      bytes += fieldBytes(field.getKey(), field.getValue());
    }
    return bytes;
  }

  private static long fieldBytes(CharSequence name, CharSequence value) {
    return FIELD_BYTES + (long) COPIES * (name.length() + value.length());
  }

  private static final class LimitedHeadersFactory implements HttpHeadersFactory {
    @Override
    public HttpHeaders newHeaders() {
      return new DefaultHttpHeaders() {
        @Override
        public HttpHeaders add(CharSequence name, Object value) {
          if (size() >= MAX_FIELDS) {
            throw new TooLongHttpHeaderException("more than " + MAX_FIELDS + " header fields");
          }
          return super.add(name, value);
        }
      };
    }

    @Override
    public HttpHeaders newEmptyHeaders() {
      return newHeaders();
    }
  }
}
