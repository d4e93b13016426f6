package dev.keelson.client.socket;

import io.grpc.Status;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Reads the status of a call from the server's answer. */
final class GrpcStatus {
  private static final String HTTP_OK = "200";
  private static final int HEX = 16;

  // Codes of RST_STREAM (RFC 9113, 7).
  private static final int REFUSED_STREAM = 7;
  private static final int CANCEL = 8;
  private static final int ENHANCE_YOUR_CALM = 11;

  private GrpcStatus() {}

  /** Whether these headers begin a gRPC answer. */
  static boolean isGrpc(Map<String, String> headers) {
    return HTTP_OK.equals(headers.getOrDefault(HeaderReader.STATUS, HTTP_OK));
  }

  static Status http(Map<String, String> headers) {
    String code = headers.getOrDefault(HeaderReader.STATUS, "");
    return Status.UNAVAILABLE.withDescription(
        "HTTP status " + code + " instead of a gRPC response");
  }

  static Status status(Map<String, String> trailers) {
    String code = trailers.get("grpc-status");
    if (code == null) {
      return isGrpc(trailers)
          ? Status.INTERNAL.withDescription("the response has no gRPC status")
          : http(trailers);
    }
    Status status = Status.UNKNOWN;
    try {
      status = Status.fromCodeValue(Integer.parseInt(code));
    } catch (NumberFormatException e) {
      // The protocol maps other codes to UNKNOWN.
    }
    String message = trailers.get("grpc-message");
    return message == null ? status : status.withDescription(decoded(message));
  }

  /** The status of a call that may be sent again. The client recognizes it by its first words. */
  static Status unprocessed(String why) {
    return Status.UNAVAILABLE.withDescription("the request was not processed: " + why);
  }

  static Status reset(int code) {
    if (code == REFUSED_STREAM) {
      return unprocessed(
          "the server refused the stream (HTTP/2 REFUSED_STREAM); it may be overloaded or behind"
              + " its cluster, so list all members as endpoints");
    }
    Status status =
        switch (code) {
          case CANCEL -> Status.CANCELLED;
          case ENHANCE_YOUR_CALM -> Status.RESOURCE_EXHAUSTED;
          default -> Status.INTERNAL;
        };
    return status.withDescription("the server reset the stream with HTTP/2 error code " + code);
  }

  /** Decodes a message, in which bytes other than printable ASCII are %XX. */
  private static String decoded(String message) {
    if (message.indexOf('%') < 0) {
      return message;
    }
    byte[] coded = message.getBytes(StandardCharsets.UTF_8);
    var plain = new ByteArrayOutputStream(coded.length);
    int next = 0;
    while (next < coded.length) {
      boolean whole = coded[next] == '%' && next + 2 < coded.length;
      int high = whole ? Character.digit(coded[next + 1], HEX) : -1;
      int low = whole ? Character.digit(coded[next + 2], HEX) : -1;
      boolean isByte = high >= 0 && low >= 0;
      plain.write(isByte ? high * HEX + low : coded[next]);
      next += isByte ? 3 : 1;
    }
    return plain.toString(StandardCharsets.UTF_8);
  }
}
