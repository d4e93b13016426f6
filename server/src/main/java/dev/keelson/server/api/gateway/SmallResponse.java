package dev.keelson.server.api.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageOrBuilder;
import dev.keelson.server.api.call.EncodedAnswer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/** Prints a response as JSON all at once. See {@link LargeResponses} for the others. */
final class SmallResponse {
  private SmallResponse() {}

  /** The text in an unpooled heap buffer; of a stream's response, as a line. */
  static ByteBuf print(Object response, MethodDescriptor method, JsonMessages json) {
    var message =
        response instanceof EncodedAnswer encoded
            ? parse(encoded, method)
            : (MessageOrBuilder) response;
    var text = prefix(method) + json.print(message) + suffix(method);
    return Unpooled.wrappedBuffer(text.getBytes(UTF_8));
  }

  private static DynamicMessage parse(EncodedAnswer response, MethodDescriptor method) {
    try {
      return DynamicMessage.parseFrom(method.getOutputType(), response.toArray());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("failed to parse an encoded response", e);
    }
  }

  static String prefix(MethodDescriptor method) {
    return method.isServerStreaming() ? "{\"result\":" : "";
  }

  static String suffix(MethodDescriptor method) {
    return method.isServerStreaming() ? "}\n" : "";
  }
}
