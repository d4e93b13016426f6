package dev.keelson.server.api.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.DynamicMessage;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.UnsafeByteOperations;
import dev.keelson.server.api.call.ClientAccount;
import dev.keelson.server.api.call.EncodedAnswer;
import dev.keelson.server.api.call.Holding;
import dev.keelson.server.api.call.ParsedSize;
import dev.keelson.server.api.gateway.JsonGateway.GatewayEnvironment;
import dev.keelson.server.api.gateway.JsonGateway.GatewayMethod;
import dev.keelson.server.state.apply.AnswerTooLargeException;
import io.grpc.Status;
import io.grpc.StatusException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.Unpooled;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;

/**
 * Prints one response as JSON, within the client memory budget.
 *
 * @param memory is charged for the printing, and then for the text; the caller closes it
 */
record JsonResponse(GatewayMethod method, GatewayEnvironment environment, Holding memory) {
  /** Their text takes several times as much, all at once. */
  private static final int MAX_BYTES = 32 << 20;

  /**
   * The text in an unpooled heap buffer; of a stream's response, as a line.
   *
   * @throws StatusException if the response is too large, or there is no memory for it now
   */
  ByteBuf print(Object response) throws StatusException {
    int size = EncodedAnswer.sizeOf(response);
    if (size > MAX_BYTES) {
      throw tooLarge(response);
    }
    try {
      var json = size <= ClientAccount.SMALL_BYTES ? small(response) : large(response, size);
      memory.set(json.capacity());
      return json;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ByteBuf small(Object response) throws IOException {
    var message =
        response instanceof EncodedAnswer encoded
            ? parse(encoded.toArray())
            : (MessageOrBuilder) response;
    var text = prefix() + environment.json().print(message) + suffix();
    return Unpooled.wrappedBuffer(text.getBytes(UTF_8));
  }

  private ByteBuf large(Object response, int size) throws IOException, StatusException {
    int textBytes = size + size / 2; // Base64, and the names of fields
    MessageOrBuilder message;
    if (response instanceof EncodedAnswer encoded) {
      reserve((long) size + textBytes, response);
      byte[] bytes = encoded.toArray();
      reserve(
          size + textBytes + ParsedSize.of(bytes, method.descriptor().getOutputType()), response);
      message = parse(bytes);
    } else {
      reserve(textBytes, response);
      message = (MessageOrBuilder) response;
    }
    var json = Unpooled.buffer(textBytes);
    try (var out =
        new BufferedWriter(new OutputStreamWriter(new ByteBufOutputStream(json), UTF_8))) {
      out.write(prefix());
      environment.json().print(message, out);
      out.write(suffix());
    }
    return json;
  }

  private void reserve(long bytes, Object response) throws StatusException {
    var admission = environment.admission();
    if (bytes > admission.maxOutboundBytes()) {
      throw tooLarge(response);
    }
    if (!memory.set(bytes)) {
      throw admission.exhausted().asException();
    }
  }

  /** Some responses come encoded already, for many clients at once. */
  private DynamicMessage parse(byte[] bytes) throws IOException {
    var input = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
    input.enableAliasing(true);
    return DynamicMessage.parseFrom(method.descriptor().getOutputType(), input);
  }

  private String prefix() {
    return method.descriptor().isServerStreaming() ? "{\"result\":" : "";
  }

  private String suffix() {
    return method.descriptor().isServerStreaming() ? "}\n" : "";
  }

  private static StatusException tooLarge(Object response) {
    var error = AnswerTooLargeException.errorFor(response);
    return Status.fromCodeValue(error.code().number())
        .withDescription(error.message())
        .asException();
  }
}
