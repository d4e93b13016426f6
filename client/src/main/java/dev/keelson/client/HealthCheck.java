package dev.keelson.client;

import com.google.protobuf.CodedInputStream;
import dev.keelson.api.status.EtcdError;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** One call of grpc.health.v1 that requires a leader. It needs no login. */
final class HealthCheck extends ClientCall.Listener<Boolean> {
  private static final long TIMEOUT_SECONDS = 2;
  private static final MethodDescriptor<Boolean, Boolean> CHECK =
      MethodDescriptor.newBuilder(new Serving(), new Serving())
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("grpc.health.v1.Health/Check")
          .build();

  private final Delivery delivery = new Delivery();
  private final Consumer<Link.State> result;
  private boolean serving;

  private HealthCheck(Consumer<Link.State> result) {
    this.result = result;
  }

  /** Starts a check, whose result may arrive on any thread. */
  static void start(Channel channel, Consumer<Link.State> result) {
    var check = new HealthCheck(result);
    // The context of the application's call must not cancel the check.
    Context.ROOT.run(() -> check.send(channel));
  }

  private void send(Channel channel) {
    var options =
        CallOptions.DEFAULT
            .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .withStreamTracerFactory(delivery);
    var call = channel.newCall(CHECK, options);
    call.start(this, Calls.headers("", true));
    call.request(2);
    call.sendMessage(true);
    call.halfClose();
  }

  @Override
  public void onMessage(Boolean message) {
    serving = message;
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    result.accept(stateAfter(status));
  }

  private Link.State stateAfter(Status status) {
    if (Failures.isOverload(status) || Failures.is(status, EtcdError.NOT_SUPPORTED_FOR_LEARNER)) {
      return Link.State.UNFIT;
    }
    // Both transports describe a response that is not gRPC in this way.
    if (status.getCode() != Status.Code.UNIMPLEMENTED
        && String.valueOf(status.getDescription()).startsWith("HTTP status")) {
      return Link.State.UNCHECKED;
    }
    return switch (status.getCode()) {
      case OK -> serving ? Link.State.HEALTHY : Link.State.UNFIT;
      case DEADLINE_EXCEEDED -> Link.State.DOWN;
      case UNAVAILABLE, CANCELLED, UNKNOWN, INTERNAL ->
          delivery.hasResponse() ? Link.State.UNFIT : Link.State.DOWN;
      // The server or a proxy does not offer the check, but it responds.
      default -> Link.State.HEALTHY;
    };
  }

  /** Writes the empty request and reads the response, which saves a dependency on grpc-services. */
  private static final class Serving implements MethodDescriptor.Marshaller<Boolean> {
    private static final int STATUS_TAG = 8;
    private static final int SERVING = 1;

    @Override
    public InputStream stream(Boolean ignored) {
      return InputStream.nullInputStream();
    }

    @Override
    public Boolean parse(InputStream message) {
      try {
        var fields = CodedInputStream.newInstance(message.readAllBytes());
        return fields.readTag() == STATUS_TAG && fields.readEnum() == SERVING;
      } catch (IOException e) {
        return false;
      }
    }
  }
}
