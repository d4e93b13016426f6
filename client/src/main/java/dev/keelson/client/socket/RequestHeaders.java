package dev.keelson.client.socket;

import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The headers of a request (gRPC over HTTP/2, "Requests"). */
final class RequestHeaders {
  /** The protocol allows eight digits. */
  private static final long MAX_MILLIS = 99_999_999;

  private RequestHeaders() {}

  static ByteBuffer of(
      MethodDescriptor<?, ?> method,
      String authority,
      long clusterId,
      @Nullable Deadline deadline,
      Metadata own) {
    var headers =
        new HeaderWriter()
            .add(":method", "POST")
            .add(":scheme", "http")
            .add(":path", "/" + method.getFullMethodName())
            .add(":authority", authority)
            .add("te", "trailers");
    if (deadline != null) {
      long millis = Math.max(1, deadline.timeRemaining(TimeUnit.MILLISECONDS));
      headers.add("grpc-timeout", Math.min(millis, MAX_MILLIS) + "m");
    }
    headers.add("content-type", "application/grpc").add("user-agent", "keelson-java-client");
    if (clusterId != 0) {
      headers.add("keelson-cluster-id", Long.toHexString(clusterId));
    }
    for (String name : own.keys()) {
      add(headers, own, name);
    }
    return headers.block();
  }

  private static void add(HeaderWriter headers, Metadata own, String name) {
    if (name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
      var key = Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER);
      byte[] value = own.get(key);
      if (value != null) {
        headers.add(name, Base64.getEncoder().withoutPadding().encodeToString(value));
      }
      return;
    }
    String value = own.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
    if (value != null) {
      headers.add(name, value);
    }
  }
}
