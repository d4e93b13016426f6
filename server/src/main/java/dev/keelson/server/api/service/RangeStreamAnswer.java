package dev.keelson.server.api.service;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.api.etcdserverpb.RangeStreamResponse;
import dev.keelson.server.api.call.EncodedAnswer;
import io.grpc.MethodDescriptor;
import java.nio.ByteBuffer;

/** A RangeStreamResponse ready to be sent. */
record RangeStreamAnswer(EncodedAnswer response) implements EncodedAnswer {
  static final MethodDescriptor.Marshaller<RangeStreamAnswer> MARSHALLER =
      EncodedAnswer.marshaller();

  @Override
  public int size() {
    return RangeAnswer.fieldBytes(response.size());
  }

  @Override
  public void writeTo(ByteBuffer target) {
    byte[] start = new byte[size() - response.size()];
    RangeAnswer.beginField(
        RangeStreamResponse.RANGE_RESPONSE_FIELD_NUMBER, response.size(), start, 0);
    target.put(start);
    response.writeTo(target);
  }

  /** The same as a message, for callers without a connection. */
  RangeStreamResponse message() {
    try {
      return RangeStreamResponse.parseFrom(toArray());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("failed to parse an encoded range response", e);
    }
  }
}
