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

/**
 * grpc.health.v1.Health: serving, for as long as it answers. It knows one service, the empty name
 * for all of them.
 */
final class HealthService {
  private static final HealthCheckResponse SERVING = response(ServingStatus.SERVING);
  private static final HealthCheckResponse UNKNOWN = response(ServingStatus.SERVICE_UNKNOWN);

  List<ApiMethod<?, ?>> methods() {
    return List.of(
        unary(HealthGrpc.getCheckMethod(), this::check).needs(NONE),
        unary(UntypedMethod.named("grpc.health.v1.Health/List", MethodType.UNARY), this::list)
            .needs(NONE),
        stream(HealthGrpc.getWatchMethod(), StandingAnswer::new).needs(NONE));
  }

  void check(HealthCheckRequest request, CallContext call, Answer<HealthCheckResponse> answer) {
    if (request.getService().isEmpty()) {
      answer.success(SERVING);
    } else {
      answer.fail(StatusCode.NOT_FOUND, "unknown service");
    }
  }

  private void list(Message request, CallContext call, Answer<Message> answer) {
    answer.success(HealthSchema.listOf("", SERVING));
  }

  /** Says one thing and then keeps quiet until its client goes: what it says never changes. */
  private record StandingAnswer(StreamSink<HealthCheckResponse> sink)
      implements StreamReceiver<HealthCheckRequest> {
    @Override
    public void message(HealthCheckRequest request) {
      sink.send(request.getService().isEmpty() ? SERVING : UNKNOWN);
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
