package dev.keelson.server.api.service;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.ResponseHeader;
import dev.keelson.server.api.call.EncodedAnswer;
import dev.keelson.storage.mvcc.EncodedRange;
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

  /** Key-values are put together in an array that stays in the processor's nearest cache. */
  private static final int STAGE_BYTES = 16 << 10;

  private static final byte[] NOTHING = {};

  private final byte[] before;
  private final EncodedRange range;
  private final byte[] after;
  private final int size;
  private final int longestField;

  private RangeAnswer(byte[] before, EncodedRange range, byte[] after) {
    this.before = before;
    this.range = range;
    this.after = after;
    long bytes = (long) before.length + after.length;
    int longest = 0;
    for (int i = 0; i < range.size(); i++) {
      int field = fieldBytes(range.wireBytes(i));
      bytes += field;
      longest = Math.max(longest, field);
    }
    this.size = Math.toIntExact(bytes);
    this.longestField = longest;
  }

  /** All that the range has. Every get comes here, so no RangeResponse is built for its ends. */
  static RangeAnswer of(EncodedRange range, ResponseHeader header) {
    byte[] before = new byte[fieldBytes(header.getSerializedSize())];
    int moreBytes = range.more() ? 2 : 0;
    int countBytes =
        range.count() == 0 ? 0 : 1 + CodedOutputStream.computeInt64SizeNoTag(range.count());
    byte[] after = new byte[moreBytes + countBytes];
    try {
      CodedOutputStream.newInstance(before).writeMessage(RangeResponse.HEADER_FIELD_NUMBER, header);
      var out = CodedOutputStream.newInstance(after);
      if (moreBytes > 0) {
        out.writeBool(RangeResponse.MORE_FIELD_NUMBER, true);
      }
      if (countBytes > 0) {
        out.writeInt64(RangeResponse.COUNT_FIELD_NUMBER, range.count());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(
          "failed to serialize a range response into an array of its computed size", e);
    }
    return new RangeAnswer(before, range, after);
  }

  /** The key-values alone, as in a piece of a stream that others follow (R20). */
  static RangeAnswer ofKeyValues(EncodedRange range) {
    return new RangeAnswer(NOTHING, range, NOTHING);
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public void writeTo(ByteBuffer target) {
    target.put(before);
    if (target.hasArray()) {
      writeDirectly(target);
    } else {
      writeStaged(target);
    }
    target.put(after);
  }

  private void writeDirectly(ByteBuffer target) {
    int at = target.arrayOffset() + target.position();
    for (int i = 0; i < range.size(); i++) {
      at = writeField(i, target.array(), at);
    }
    target.position(at - target.arrayOffset());
  }

  private void writeStaged(ByteBuffer target) {
    byte[] stage = new byte[Math.max(longestField, Math.min(size, STAGE_BYTES))];
    int staged = 0;
    for (int i = 0; i < range.size(); i++) {
      if (staged + fieldBytes(range.wireBytes(i)) > stage.length) {
        target.put(stage, 0, staged);
        staged = 0;
      }
      staged = writeField(i, stage, staged);
    }
    target.put(stage, 0, staged);
  }

  /** Returns the position after the field. */
  private int writeField(int index, byte[] target, int at) {
    int length = range.wireBytes(index);
    int start = beginField(RangeResponse.KVS_FIELD_NUMBER, length, target, at);
    range.encode(index, target, start);
    return start + length;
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
