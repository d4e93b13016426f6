package dev.keelson.server.observability.tracing;

import dev.keelson.api.net.Hosts;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.opentelemetry.common.ComponentLoader;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.common.export.GrpcResponse;
import io.opentelemetry.sdk.common.export.GrpcSender;
import io.opentelemetry.sdk.common.export.GrpcSenderConfig;
import io.opentelemetry.sdk.common.export.GrpcSenderProvider;
import io.opentelemetry.sdk.common.export.GrpcStatusCode;
import io.opentelemetry.sdk.common.export.MessageWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes what the exporter sends to the collector, with the gRPC library that members have anyway.
 * The exporter's own sender would bring another HTTP client.
 */
final class CollectorConnection implements GrpcSender {
  private static final byte[] NOTHING = {};

  private final String target;
  private final MethodDescriptor<byte[], byte[]> method;
  private final Duration timeout;
  private volatile ManagedChannel channel;

  /** A channel that could not start a thread fails all later calls with INTERNAL. */
  private volatile boolean broken;

  private CollectorConnection(GrpcSenderConfig config) {
    this.target = Hosts.grpcTarget(Hosts.decodeZone(config.getEndpoint().getAuthority()));
    this.channel = connect(target);
    this.method =
        MethodDescriptor.<byte[], byte[]>newBuilder()
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName(config.getFullMethodName())
            .setRequestMarshaller(Encoded.INSTANCE)
            .setResponseMarshaller(Encoded.INSTANCE)
            .build();
    this.timeout = config.getTimeout();
  }

  private static ManagedChannel connect(String target) {
    return NettyChannelBuilder.forTarget(target).usePlaintext().directExecutor().build();
  }

  /** By which an exporter finds this kind of connection, and nothing else. */
  static ComponentLoader loader() {
    GrpcSenderProvider provider = CollectorConnection::new;
    return new ComponentLoader() {
      @Override
      public <T> Iterable<T> load(Class<T> type) {
        return type.isInstance(provider) ? List.of(type.cast(provider)) : List.of();
      }
    };
  }

  @Override
  public void send(
      MessageWriter message, Consumer<GrpcResponse> onResponse, Consumer<Throwable> onError) {
    var bytes = new ByteArrayOutputStream();
    try {
      message.writeMessage(bytes);
    } catch (IOException e) {
      onError.accept(e);
      return;
    }
    if (broken) {
      broken = false;
      var former = channel;
      channel = connect(target);
      former.shutdownNow();
    }
    try {
      call(bytes.toByteArray(), onResponse, onError);
    } catch (OutOfMemoryError e) { // the thread for the deadline cannot start now
      onError.accept(e);
    }
  }

  private void call(
      byte[] request, Consumer<GrpcResponse> onResponse, Consumer<Throwable> onError) {
    ClientCalls.asyncUnaryCall(
        channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(timeout)),
        request,
        new StreamObserver<>() {
          private byte[] answer = NOTHING;

          @Override
          public void onNext(byte[] received) {
            answer = received;
          }

          @Override
          public void onError(Throwable failure) {
            broken = Status.fromThrowable(failure).getCode() == Status.Code.INTERNAL;
            onError.accept(failure);
          }

          @Override
          public void onCompleted() {
            onResponse.accept(new Taken(answer));
          }
        });
  }

  @Override
  public CompletableResultCode shutdown() {
    channel.shutdownNow();
    return CompletableResultCode.ofSuccess();
  }

  /** The answer to spans that the collector has taken. */
  private static final class Taken implements GrpcResponse {
    private final byte[] message;

    Taken(byte[] message) {
      this.message = message;
    }

    @Override
    public GrpcStatusCode getStatusCode() {
      return GrpcStatusCode.OK;
    }

    @Override
    public @Nullable String getStatusDescription() {
      return null;
    }

    @Override
    public byte[] getResponseMessage() {
      return message;
    }
  }

  /** Messages that the exporter encodes and decodes itself. */
  private enum Encoded implements MethodDescriptor.Marshaller<byte[]> {
    INSTANCE;

    @Override
    public InputStream stream(byte[] message) {
      return new ByteArrayInputStream(message);
    }

    @Override
    public byte[] parse(InputStream message) {
      try {
        return message.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
