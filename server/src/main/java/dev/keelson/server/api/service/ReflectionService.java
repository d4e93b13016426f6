package dev.keelson.server.api.service;

import static dev.keelson.server.api.call.ApiMethod.streamOfAnyMember;
import static dev.keelson.server.api.call.Right.NONE;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.call.StreamReceiver;
import dev.keelson.server.api.call.StreamSink;
import io.grpc.MethodDescriptor.MethodType;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * gRPC server reflection, v1 and v1alpha, whose messages are identical on the wire. The schema is
 * public, so no user is required. Nothing is loaded before the first request. grpc-java's own
 * service cannot be used, because it needs a grpc-java server.
 */
final class ReflectionService {
  private final Collection<ApiMethod<?, ?>> served;
  private @Nullable ApiSchema schema;

  /**
   * Describes the services of a member.
   *
   * @param served is read at the first request, and includes this service's methods by then
   */
  ReflectionService(Collection<ApiMethod<?, ?>> served) {
    this.served = served;
  }

  List<ApiMethod<?, ?>> methods() {
    return List.of(method("v1"), method("v1alpha"));
  }

  private ApiMethod<?, ?> method(String version) {
    var name = "grpc.reflection." + version + ".ServerReflection/ServerReflectionInfo";
    return streamOfAnyMember(UntypedMethod.named(name, MethodType.BIDI_STREAMING), Requests::new)
        .needs(NONE);
  }

  private synchronized ApiSchema schema() {
    if (schema == null) {
      schema = new ApiSchema(served);
    }
    return schema;
  }

  /** Reads the next request only while the client reads the responses. */
  private final class Requests implements StreamReceiver<Message> {
    private final StreamSink<Message> sink;
    private boolean paused;

    Requests(StreamSink<Message> sink) {
      this.sink = sink;
    }

    @Override
    public void message(Message request) {
      try {
        sink.send(schema().respond(request.toByteString()));
      } catch (InvalidProtocolBufferException e) {
        sink.fail(StatusCode.INTERNAL, "grpc: error unmarshalling request");
      }
      paused = true;
      writable();
    }

    @Override
    public void writable() {
      if (paused && sink.isWritable()) {
        paused = false;
        sink.requestMore(1);
      }
    }

    @Override
    public void halfClosed() {
      sink.complete();
    }

    @Override
    public void ended() {}
  }
}
