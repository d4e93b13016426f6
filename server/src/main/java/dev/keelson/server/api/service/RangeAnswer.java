package dev.keelson.server.api.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.server.api.call.EncodedAnswer;
import dev.keelson.server.api.call.PartBuffers;
import dev.keelson.storage.mvcc.EncodedRange;
import dev.keelson.storage.mvcc.RangeOutcome;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/**
 * A RangeResponse that is written from what the store has found: byte for byte as protobuf would,
 * but without a message for each key.
 */
final class RangeAnswer implements EncodedAnswer {
  static final MethodDescriptor.Marshaller<RangeAnswer> MARSHALLER = EncodedAnswer.marshaller();

  private final byte[] before;
  private final EncodedRange range;
  private final byte[] after;
  private final int size;

  private RangeAnswer(byte[] before, EncodedRange range, byte[] after) {
    this.before = before;
    this.range = range;
    this.after = after;
    this.size = Math.toIntExact((long) before.length + range.bytes() + after.length);
  }

  static RangeAnswer of(RangeOutcome.Found found, ResponseHeader header) {
    return of(EncodedRange.of(found.kvs()), found.more(), found.count(), header);
  }

  /** Every get comes here, so no RangeResponse is built for the other fields. */
  static RangeAnswer of(EncodedRange range, boolean more, long count, ResponseHeader header) {
    byte[] before = new byte[fieldBytes(header.getSerializedSize())];
    int moreBytes = more ? 2 : 0;
    int countBytes = count == 0 ? 0 : 1 + CodedOutputStream.computeInt64SizeNoTag(count);
    byte[] after = new byte[moreBytes + countBytes];
    try {
      CodedOutputStream.newInstance(before).writeMessage(RangeResponse.HEADER_FIELD_NUMBER, header);
      var out = CodedOutputStream.newInstance(after);
      if (moreBytes > 0) {
        out.writeBool(RangeResponse.MORE_FIELD_NUMBER, true);
      }
      if (countBytes > 0) {
        out.writeInt64(RangeResponse.COUNT_FIELD_NUMBER, count);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(
          "failed to serialize a range response into an array of its computed size", e);
    }
    return new RangeAnswer(before, range, after);
  }

  /** Key-values between other encoded fields. */
  static RangeAnswer between(ByteString before, EncodedRange range, ByteString after) {
    return new RangeAnswer(before.toByteArray(), range, after.toByteArray());
  }

  /** Only key-values, as in a message of a stream that others follow (R20). */
  static RangeAnswer ofKeyValues(EncodedRange range) {
    return between(ByteString.EMPTY, range, ByteString.EMPTY);
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public void writeTo(ByteBuffer target) {
    target.put(before);
    if (target.hasArray()) {
      range.writeTo(target.array(), target.arrayOffset() + target.position());
      target.position(target.position() + range.bytes());
    } else {
      byte[] stage = PartBuffers.take(range.bytes());
      range.writeTo(stage, 0);
      target.put(stage, 0, range.bytes());
      PartBuffers.release(stage);
    }
    target.put(after);
  }

  /** Of a field that holds a message of this length, and whose number is below 16. */
  static int fieldBytes(int length) {
    return 1 + CodedOutputStream.computeUInt32SizeNoTag(length) + length;
  }

  /** Writes the tag and the length of such a field; returns where its message begins. */
  static int beginField(int number, int length, byte[] target, int at) {
    int next = at;
    target[next++] = (byte) (number << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED);
    int rest = length;
    for (; (rest & ~0x7f) != 0; rest >>>= 7) {
      target[next++] = (byte) (rest | 0x80);
    }
    target[next++] = (byte) rest;
    return next;
  }
}
