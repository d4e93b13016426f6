package dev.keelson.server.api.gateway;

import io.grpc.Metadata;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.Locale;
import java.util.Set;

/** What of a request's headers its call gets to see (GW10). */
final class GatewayHeaders {
  private static final String METADATA_PREFIX = "grpc-metadata-";

  /** Headers that mean the same to gRPC: who calls, and the trace that the call is a part of. */
  private static final Set<String> KEPT = Set.of("authorization", "traceparent", "tracestate");

  private GatewayHeaders() {}

  static Metadata metadata(HttpHeaders headers) {
    var metadata = new Metadata();
    for (var header : headers) {
      var name = header.getKey().toLowerCase(Locale.ROOT);
      if (KEPT.contains(name)) {
        put(metadata, name, header.getValue());
      } else if (name.startsWith(METADATA_PREFIX)) {
        put(metadata, name.substring(METADATA_PREFIX.length()), header.getValue());
      }
    }
    return metadata;
  }

  private static void put(Metadata metadata, String name, String value) {
    if (name.isEmpty() || name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
      return;
    }
    try {
      metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
    } catch (IllegalArgumentException e) {
      return; // no name that gRPC could carry, so no call could ask for it
    }
  }
}
