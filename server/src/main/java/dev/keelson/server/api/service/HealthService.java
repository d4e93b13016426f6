package dev.keelson.server.api.service;

import static dev.keelson.server.api.call.ApiMethod.stream;
import static dev.keelson.server.api.call.ApiMethod.unary;
import static dev.keelson.server.api.call.Right.NONE;

import com.google.protobuf.Message;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.call.Answer;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.call.CallContext;
import dev.keelson.server.api.call.StreamReceiver;
import dev.keelson.server.api.call.StreamSink;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.util.List;
import java.util.function.BooleanSupplier;

/** grpc.health.v1.Health. It knows one service, the empty name for all of them. */
record HealthService(BooleanSupplier serves) {
  private static final long LOOK_MILLIS = 100;
  private static final HealthCheckResponse NOT_SERVING = response(ServingStatus.NOT_SERVING);
  private static final HealthCheckResponse SERVING = response(ServingStatus.SERVING);
  private static final HealthCheckResponse UNKNOWN = response(ServingStatus.SERVICE_UNKNOWN);

  List<ApiMethod<?, ?>> methods() {
    return List.of(
        unary(HealthGrpc.getCheckMethod(), this::check).needs(NONE),
        unary(UntypedMethod.named("grpc.health.v1.Health/List", MethodType.UNARY), this::list)
            .needs(NONE),
        stream(HealthGrpc.getWatchMethod(), sink -> new Changes(this, sink)).needs(NONE));
  }

  void check(HealthCheckRequest request, CallContext call, Answer<HealthCheckResponse> answer) {
    if (request.getService().isEmpty()) {
      answer.success(present());
    } else {
      answer.fail(StatusCode.NOT_FOUND, "unknown service");
    }
  }

  private void list(Message request, CallContext call, Answer<Message> answer) {
    answer.success(HealthSchema.listOf("", present()));
  }

  private HealthCheckResponse present() {
    return serves.getAsBoolean() ? SERVING : NOT_SERVING;
  }

  private void report(StreamSink<HealthCheckResponse> sink, HealthCheckResponse last) {
    var now = sink.isWritable() ? present() : last;
    if (!now.equals(last)) {
      sink.send(now);
    }
    sink.resumeAfter(LOOK_MILLIS, () -> report(sink, now));
  }

  /** Sends the status, and then each change of it. */
  private record Changes(HealthService health, StreamSink<HealthCheckResponse> sink)
      implements StreamReceiver<HealthCheckRequest> {
    @Override
    public void message(HealthCheckRequest request) {
      if (request.getService().isEmpty()) {
        health.report(sink, UNKNOWN);
      } else {
        sink.send(UNKNOWN);
      }
    }

    @Override
    public void halfClosed() {}

    @Override
    public void ended() {}

    @Override
    public void writable() {}
  }

  private static HealthCheckResponse response(ServingStatus status) {
    return HealthCheckResponse.newBuilder().setStatus(status).build();
  }
}
