package dev.keelson.client.grpc;

import com.google.protobuf.Empty;
import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

/** A gRPC server that responds with its name. */
public final class NamedServer implements AutoCloseable {
  private static final MethodDescriptor<Empty, StringValue> NAME =
      MethodDescriptor.newBuilder(
              ProtoUtils.marshaller(Empty.getDefaultInstance()),
              ProtoUtils.marshaller(StringValue.getDefaultInstance()))
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("test.Who/Name")
          .build();

  private final Server server;

  @SuppressWarnings("AddressSelection") // a literal
  public NamedServer(String name) throws IOException {
    ServerCalls.UnaryMethod<Empty, StringValue> respond =
        (request, response) -> {
          response.onNext(StringValue.of(name));
          response.onCompleted();
        };
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(
                ServerServiceDefinition.builder("test.Who")
                    .addMethod(NAME, ServerCalls.asyncUnaryCall(respond))
                    .build())
            .build()
            .start();
  }

  public String address() {
    return "127.0.0.1:" + server.getPort();
  }

  /** Returns the name of the server that handles a call. */
  public static String call(Channel channel) {
    var options = CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES);
    return ClientCalls.blockingUnaryCall(channel, NAME, options, Empty.getDefaultInstance())
        .getValue();
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
