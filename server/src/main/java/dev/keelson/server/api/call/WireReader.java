package dev.keelson.server.api.call;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.MethodDescriptor;
import java.io.IOException;

/** Reads request messages of one type. */
final class WireReader<Q> {
  /**
   * 128 nested transactions are about 256 levels; room to spare. The log is read with twice as
   * many.
   */
  static final int MAX_DEPTH = 1_000;

  private final Parser<Q> parser;
  private final Descriptor type;

  private WireReader(Parser<Q> parser, Descriptor type) {
    this.parser = parser;
    this.type = type;
  }

  /** Of a method whose requests are protobuf messages. */
  @SuppressWarnings("unchecked") // a message's parser makes messages of its own type
  static <Q> WireReader<Q> of(MethodDescriptor<Q, ?> method) {
    var marshaller = (MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller();
    var prototype = (Message) requireNonNull(marshaller.getMessagePrototype());
    return new WireReader<>(
        (Parser<Q>) prototype.getParserForType(), prototype.getDescriptorForType());
  }

  /** The memory that {@link #parse} would take in addition to the bytes. */
  long objectBytes(byte[] bytes) throws IOException {
    return ParsedSize.of(bytes, type);
  }

  /**
   * The message's byte strings share the array.
   *
   * @throws IOException if the bytes are not such a message
   */
  Q parse(byte[] bytes) throws IOException {
    CodedInputStream input = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
    input.enableAliasing(true);
    input.setRecursionLimit(MAX_DEPTH);
    var message = parser.parseFrom(input);
    input.checkLastTagWas(0);
    return message;
  }
}
