package dev.keelson.server.api.service;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;

/**
 * Declares a gRPC method without loading its message classes. The fields of a request arrive as the
 * unknown fields of an empty message, and a response may be any message.
 */
final class UntypedMethod {
  private UntypedMethod() {}

  static MethodDescriptor<Message, Message> named(
      String fullName, MethodDescriptor.MethodType type) {
    var messages = ProtoUtils.<Message>marshaller(Empty.getDefaultInstance());
    return MethodDescriptor.newBuilder(messages, messages)
        .setFullMethodName(fullName)
        .setType(type)
        .build();
  }
}
