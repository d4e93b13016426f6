package dev.keelson.server.api.port;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;

/**
 * Decodes and validates the headers of requests. It returns {@link Malformed} instead of throwing a
 * stream error: Netty would reset the stream without opening it, and then close the connection
 * because of the request's DATA frames.
 */
final class RequestHeadersDecoder extends DefaultHttp2HeadersDecoder {
  /** A larger header list fails its request. */
  static final int MAX_LIST_BYTES = 64 << 10;

  /**
   * A larger encoded block closes the connection. Even a refused block must be buffered and
   * decoded, because it changes the compression state of the connection.
   */
  static final int MAX_BLOCK_BYTES = 2 << 20;

  private static final char DELETE = 0x7f;

  RequestHeadersDecoder() {
    super(true, MAX_LIST_BYTES);
  }

  @Override
  public long maxHeaderListSizeGoAway() {
    return MAX_BLOCK_BYTES;
  }

  @Override
  public Http2Headers decodeHeaders(int streamId, ByteBuf block) throws Http2Exception {
    try {
      return super.decodeHeaders(streamId, block);
    } catch (Http2Exception.StreamException e) {
      return new Malformed(e);
    }
  }

  @Override
  protected Http2Headers newHeaders() {
    return new Validated(numberOfHeadersGuess());
  }

  /** Accepts the values that Go accepts; Netty refuses a leading space or an empty authority. */
  private static final class Validated extends DefaultHttp2Headers {
    Validated(int expectedCount) {
      super(true, false, expectedCount);
    }

    /** Netty would use its message, which quotes the name, as a format string. */
    @Override
    @SuppressWarnings("IllegalCatch") // Netty throws an undeclared Http2Exception
    protected void validateName(
        NameValidator<CharSequence> validator, boolean forAdd, CharSequence name) {
      try {
        super.validateName(validator, forAdd, name);
      } catch (Exception e) {
        throw new IllegalArgumentException("invalid header name", e);
      }
    }

    @Override
    protected void validateValue(
        ValueValidator<CharSequence> unused, CharSequence name, CharSequence value) {
      for (int at = 0; at < value.length(); at++) {
        char next = value.charAt(at);
        if ((next < ' ' && next != '\t') || next == DELETE) {
          throw new IllegalArgumentException("a header value contains a control character");
        }
      }
    }
  }

  /** Takes the place of headers that are invalid or too large. */
  static final class Malformed extends DefaultHttp2Headers {
    private final Http2Exception error;

    private Malformed(Http2Exception error) {
      this.error = error;
    }

    Http2Exception error() {
      return error;
    }
  }
}
