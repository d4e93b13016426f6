package dev.keelson.server.api.grpc;

import dev.keelson.server.api.call.CallTimeout;
import io.grpc.Codec;
import io.grpc.Decompressor;
import io.grpc.DecompressorRegistry;
import io.grpc.InternalMetadata;
import io.grpc.InternalStatus;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The headers of gRPC calls: what requests say, and how answers begin and end. */
final class GrpcHeaders {
  private static final AsciiString ENCODING = AsciiString.cached("grpc-encoding");
  static final AsciiString TIMEOUT = AsciiString.cached("grpc-timeout");
  private static final AsciiString CONTENT_TYPE = AsciiString.cached("content-type");
  static final AsciiString GRPC = AsciiString.cached("application/grpc");
  private static final AsciiString STATUS = AsciiString.cached("grpc-status");
  private static final Optional<Decompressor> NO_COMPRESSION = Optional.of(Codec.Identity.NONE);
  private static final AsciiString HTTP_OK = AsciiString.cached("200");

  /** Before the first message. */
  static final Http2Headers FIRST =
      ReadOnlyHttp2Headers.serverHeaders(false, HTTP_OK, CONTENT_TYPE, GRPC);

  /** After the last message of a call that went well. */
  static final Http2Headers OK =
      ReadOnlyHttp2Headers.trailers(false, STATUS, AsciiString.cached("0"));

  /**
   * The metadata that some call asks for: its caller, its cluster, whether it needs a leader, and
   * the trace that it is a part of. To look for these costs less than to copy all that clients
   * send.
   */
  private static final AsciiString[] ASKED_FOR = {
    AsciiString.cached("token"),
    AsciiString.cached("authorization"),
    AsciiString.cached("grpcgateway-accept"),
    AsciiString.cached("hasleader"),
    AsciiString.cached("keelson-cluster-id"),
    AsciiString.cached("client-api-version"),
    AsciiString.cached("traceparent"),
    AsciiString.cached("tracestate"),
  };

  private GrpcHeaders() {}

  static CharSequence text(@Nullable CharSequence value) {
    return value == null ? "" : value;
  }

  /** How long the client waits, in nanoseconds; empty if it does not say. */
  static OptionalLong timeout(Http2Headers headers) {
    return CallTimeout.nanos(text(headers.get(TIMEOUT)));
  }

  /** grpc-go appends its name to the application's user agent. */
  static boolean isFromGrpcGo(Http2Headers headers) {
    return AsciiString.contains(text(headers.get(HttpHeaderNames.USER_AGENT)), "grpc-go/");
  }

  /** What reads the request's compressed messages; empty if nothing does. */
  static Optional<Decompressor> decompressor(Http2Headers headers) {
    @Nullable CharSequence encoding = headers.get(ENCODING);
    return encoding == null
        ? NO_COMPRESSION
        : Optional.ofNullable(
            DecompressorRegistry.getDefaultInstance().lookupDecompressor(encoding.toString()));
  }

  /** In the words of etcd's gRPC library. */
  static Status unknownEncoding(Http2Headers headers) {
    return Status.UNIMPLEMENTED.withDescription(
        "grpc: Decompressor is not installed for grpc-encoding \"" + headers.get(ENCODING) + '"');
  }

  /** What a call gets to see of its request's headers. */
  static Metadata metadata(Http2Headers headers) {
    var found = new byte[2 * ASKED_FOR.length][];
    int count = 0;
    for (var name : ASKED_FOR) {
      @Nullable CharSequence value = headers.get(name);
      if (value != null) {
        found[2 * count] = name.array();
        found[2 * count + 1] = AsciiString.of(value).toByteArray();
        count++;
      }
    }
    return count == 0 ? new Metadata() : InternalMetadata.newMetadata(count, found);
  }

  /** The bytes of a request's headers that its call keeps. */
  static int keptBytes(Http2Headers headers, Metadata metadata) {
    int bytes = text(headers.path()).length();
    if (InternalMetadata.headerCount(metadata) > 0) {
      for (byte[] part : InternalMetadata.serialize(metadata)) {
        bytes += part.length;
      }
    }
    return bytes;
  }

  /** The end of an answer with no message. */
  static Http2Headers alone(Status status, Metadata trailers) {
    var headers = last(status, trailers);
    headers.status(HTTP_OK).set(CONTENT_TYPE, GRPC);
    return headers;
  }

  /** The end of an answer that had messages. */
  static Http2Headers last(Status status, Metadata trailers) {
    trailers.put(InternalStatus.CODE_KEY, status);
    if (status.getDescription() != null) {
      trailers.put(InternalStatus.MESSAGE_KEY, status.getDescription());
    }
    byte[][] pairs = InternalMetadata.serialize(trailers);
    var headers = new DefaultHttp2Headers(false);
    for (int pair = 0; pair < pairs.length; pair += 2) {
      headers.add(new AsciiString(pairs[pair], false), new AsciiString(pairs[pair + 1], false));
    }
    return headers;
  }
}
