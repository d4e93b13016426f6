package dev.keelson.server.api.call;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** An answer that its service encodes itself. */
public interface EncodedAnswer {
  /** In bytes, as it is sent. */
  int size();

  /** Writes all of it into a buffer that has the room. */
  void writeTo(ByteBuffer target);

  default byte[] toArray() {
    byte[] bytes = new byte[size()];
    writeTo(ByteBuffer.wrap(bytes));
    return bytes;
  }

  /** The size on the wire of any response. */
  static int sizeOf(Object response) {
    return switch (response) {
      case MessageLite message -> message.getSerializedSize(); // kept in the message
      case EncodedAnswer encoded -> encoded.size();
      default -> 0; // no other kind of answer exists, but for tests
    };
  }

  /** For a method with such answers. */
  static <A extends EncodedAnswer> MethodDescriptor.Marshaller<A> marshaller() {
    return new MethodDescriptor.Marshaller<>() {
      @Override
      public InputStream stream(A answer) {
        return new ByteArrayInputStream(answer.toArray());
      }

      @Override
      public A parse(InputStream stream) {
        throw new UnsupportedOperationException("encoded responses can only be sent, not parsed");
      }
    };
  }
}
