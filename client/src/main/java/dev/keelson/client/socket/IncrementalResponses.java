package dev.keelson.client.socket;

import io.grpc.MethodDescriptor;
import java.io.InputStream;
import java.time.Duration;

/**
 * Lets a caller of a {@link SocketTransport} read serialized responses while they arrive, so that a
 * response of any size needs constant memory.
 *
 * <p>A response of up to 1 MiB is delivered when it is complete. A larger response is delivered at
 * its start, and the server waits while the caller does not read. A unary call succeeds at that
 * point, so its deadline and retries no longer apply. If the rest does not arrive, the stream's
 * {@code read} methods throw {@link io.grpc.StatusRuntimeException}. Do not read on the client's
 * I/O thread.
 */
public final class IncrementalResponses implements MethodDescriptor.Marshaller<InputStream> {
  private final Duration readTimeout;

  private IncrementalResponses(Duration readTimeout) {
    this.readTimeout = readTimeout;
  }

  /**
   * Returns the same method with responses that are read incrementally. On a timeout or an
   * interrupt, reading a response throws {@link io.grpc.StatusRuntimeException}.
   *
   * @param readTimeout the longest wait for the next bytes of a response that has begun
   */
  public static <Q> MethodDescriptor<Q, InputStream> of(
      MethodDescriptor<Q, ?> method, Duration readTimeout) {
    var responses = new IncrementalResponses(readTimeout);
    return method.toBuilder(method.getRequestMarshaller(), responses).build();
  }

  Duration readTimeout() {
    return readTimeout;
  }

  @Override
  public InputStream stream(InputStream value) {
    return value;
  }

  @Override
  public InputStream parse(InputStream stream) {
    return stream;
  }
}
