package dev.keelson.client;

import io.grpc.Attributes;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.List;

/** Records how far one gRPC call got, which decides whether a write may be sent again. */
final class Delivery extends ClientStreamTracer.Factory {
  /**
   * How the transports describe a stream that the server has not processed (RFC 9113, 8.7). gRPC
   * has no API for this. If its wording changes, such a write is reported as indefinite.
   */
  private static final List<String> UNPROCESSED =
      List.of(
          "Abrupt GOAWAY closed sent stream. HTTP/2 error code: NO_ERROR",
          "Abrupt GOAWAY closed unsent stream",
          "RST_STREAM closed stream. HTTP/2 error code: REFUSED_STREAM",
          "the request was not processed");

  /** Whether a retry policy of a custom transport has sent the request before. */
  private volatile boolean sentBefore;

  private volatile boolean sent;
  private volatile boolean responded;

  /** Whether the call was passed to a connection. Before that, nothing of it was sent. */
  boolean isSent() {
    return sent || sentBefore;
  }

  /** Whether the server has begun to respond. */
  boolean hasResponse() {
    return responded;
  }

  /** Whether the server may have processed a call that ended with this status. */
  boolean mayBeProcessed(Status status) {
    String description = String.valueOf(status.getDescription());
    // A description that the server has sent proves nothing.
    boolean refused = !responded && UNPROCESSED.stream().anyMatch(description::startsWith);
    return sentBefore || (sent && !refused);
  }

  @Override
  public ClientStreamTracer newClientStreamTracer(
      ClientStreamTracer.StreamInfo info, Metadata headers) {
    // gRPC retries transparently only if the server has not processed the previous stream.
    if (sent && !info.isTransparentRetry()) {
      sentBefore = true;
    }
    sent = false;
    return new ClientStreamTracer() {
      @Override
      public void streamCreated(Attributes transport, Metadata sentHeaders) {
        sent = true;
      }

      @Override
      public void inboundHeaders() {
        responded = true;
      }

      @Override
      public void inboundTrailers(Metadata trailers) {
        responded = true;
      }
    };
  }
}
