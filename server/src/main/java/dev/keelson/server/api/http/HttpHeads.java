package dev.keelson.server.api.http;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import java.util.Map;

/** The memory of request heads, whose objects take far more than their bytes on the wire. */
public final class HttpHeads {
  /** Limits what the HTTP/1.1 decoder holds of an unfinished head, which nothing else sees. */
  private static final int MAX_FIELDS = 128;

  /** A request, its exchange and its call. */
  private static final int REQUEST_BYTES = 2 << 10;

  /** The objects of a header field or a query parameter. */
  private static final int FIELD_BYTES = 192;

  /** A field is held as it came, and again as the metadata of its call. */
  private static final int COPIES = 2;

  private HttpHeads() {}

  /** The HTTP/1.1 codec of a new connection. */
  public static HttpServerCodec codec() {
    var headers = new LimitedHeadersFactory();
    return new HttpServerCodec(
        new HttpDecoderConfig().setHeadersFactory(headers).setTrailersFactory(headers));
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

  static long bytesOf(
      Iterable<? extends Map.Entry<? extends CharSequence, ? extends CharSequence>> fields) {
    long bytes = 0;
    for (var field : fields) {
      bytes += FIELD_BYTES + (long) COPIES * (field.getKey().length() + field.getValue().length());
    }
    return bytes;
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
