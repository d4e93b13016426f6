package dev.keelson.server.api.grpc;

import dev.keelson.server.api.call.CallTimeout;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import java.util.Base64;
import java.util.Optional;

/**
 * The responses to gRPC requests with invalid headers. Status codes and messages follow grpc-go,
 * which etcd uses.
 */
public final class GrpcRefusals {
  private static final AsciiString BINARY_SUFFIX = AsciiString.cached("-bin");
  private static final int MAX_QUOTED_CHARS = 128;

  private GrpcRefusals() {}

  /** The response to a header list above the limit. HTTP clients understand it too. */
  public static Http2Headers headersTooLarge(int maxBytes) {
    return response(
        HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE,
        Status.RESOURCE_EXHAUSTED,
        "request headers exceed the limit of " + maxBytes + " bytes");
  }

  /** The response that refuses a request; empty if its headers are valid. */
  static Optional<Http2Headers> of(Http2Headers request) {
    var type = GrpcHeaders.text(request.get(HttpHeaderNames.CONTENT_TYPE));
    if (!isGrpcType(type)) {
      return refuse(
          HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE,
          Status.INVALID_ARGUMENT,
          "invalid gRPC request content-type " + quoted(type));
    }
    var malformed = malformedHeader(request);
    if (malformed.isPresent()) {
      return refuse(HttpResponseStatus.BAD_REQUEST, Status.INTERNAL, malformed.get());
    }
    var method = GrpcHeaders.text(request.method());
    if (!HttpMethod.POST.asciiName().contentEquals(method)) {
      return refuse(
          HttpResponseStatus.METHOD_NOT_ALLOWED,
          Status.INTERNAL,
          "Received a HEADERS frame with :method " + quoted(method) + " which should be POST");
    }
    var path = AsciiString.of(GrpcHeaders.text(request.path()));
    if (path.isEmpty() || path.charAt(0) != '/' || path.indexOf('/', 1) < 0) {
      return refuse(
          HttpResponseStatus.OK, Status.UNIMPLEMENTED, "malformed method name: " + quoted(path));
    }
    return Optional.empty();
  }

  private static boolean isGrpcType(CharSequence type) {
    int end = GrpcHeaders.GRPC.length();
    return AsciiString.of(type).startsWith(GrpcHeaders.GRPC)
        && (type.length() == end || type.charAt(end) == '+' || type.charAt(end) == ';');
  }

  private static Optional<String> malformedHeader(Http2Headers request) {
    int hosts = 0;
    for (var header : request) {
      var name = AsciiString.of(header.getKey());
      var value = header.getValue();
      if (name.equals(GrpcHeaders.TIMEOUT) && CallTimeout.nanos(value).isEmpty()) {
        return Optional.of("malformed grpc-timeout: " + quoted(value));
      }
      if (name.endsWith(BINARY_SUFFIX) && !isBase64(value)) {
        return Optional.of(
            "malformed binary metadata " + quoted(value) + " in header " + quoted(name));
      }
      if (name.equals(HttpHeaderNames.HOST) && ++hosts > 1) {
        return Optional.of("the request has more than one host header");
      }
    }
    return Optional.empty();
  }

  /** A proxy may join the values of a repeated header with commas. */
  private static boolean isBase64(CharSequence values) {
    try {
      for (var value : values.toString().split(",", -1)) {
        var unused = Base64.getDecoder().decode(value.strip());
      }
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private static String quoted(CharSequence text) {
    return text.length() > MAX_QUOTED_CHARS
        ? "\"" + text.subSequence(0, MAX_QUOTED_CHARS) + "...\""
        : "\"" + text + "\"";
  }

  private static Optional<Http2Headers> refuse(HttpResponseStatus http, Status grpc, String text) {
    return Optional.of(response(http, grpc, text));
  }

  private static Http2Headers response(HttpResponseStatus http, Status grpc, String text) {
    return GrpcHeaders.alone(grpc.withDescription(text), new Metadata()).status(http.codeAsText());
  }
}
