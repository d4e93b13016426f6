package dev.keelson.bench;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Int32Value;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.RangeStreamResponse;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;

/**
 * Reads the answer to a range as the number of its key-values, an {@link Int32Value}. To make a
 * message of each would take the generator as long as a store takes to send them, on the same
 * cores.
 */
enum KeyCounter implements MethodDescriptor.Marshaller<Message> {
  OF_RANGE,
  OF_STREAM;

  @Override
  public Message parse(InputStream answer) {
    try {
      var in = CodedInputStream.newInstance(answer);
      return Int32Value.of(this == OF_RANGE ? keys(in) : streamedKeys(in));
    } catch (IOException e) {
      throw Status.INTERNAL
          .withDescription("cannot parse the range response")
          .withCause(e)
          .asRuntimeException();
    }
  }

  private static int keys(CodedInputStream in) throws IOException {
    int keys = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (WireFormat.getTagFieldNumber(tag) == RangeResponse.KVS_FIELD_NUMBER) {
        keys++;
      }
      in.skipField(tag);
    }
    return keys;
  }

  private static int streamedKeys(CodedInputStream in) throws IOException {
    int keys = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (WireFormat.getTagFieldNumber(tag) == RangeStreamResponse.RANGE_RESPONSE_FIELD_NUMBER) {
        int outer = in.pushLimit(in.readRawVarint32());
        keys += keys(in);
        in.popLimit(outer);
      } else {
        in.skipField(tag);
      }
    }
    return keys;
  }

  @Override
  public InputStream stream(Message answer) {
    throw new IllegalStateException("the load generator does not send responses");
  }
}
