package dev.keelson.etcd.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/** The fields of a message. One that is absent is 0 or empty, as in all of protobuf. */
public final class Fields {
  private final UnknownFieldSet fields;

  private Fields(UnknownFieldSet fields) {
    this.fields = fields;
  }

  public static Fields parse(ByteString message) throws InvalidProtocolBufferException {
    return new Fields(UnknownFieldSet.parseFrom(message));
  }

  public static Fields parse(byte[] message) throws InvalidProtocolBufferException {
    return new Fields(UnknownFieldSet.parseFrom(message));
  }

  /** The numbers of all fields that are there. */
  public Set<Integer> numbers() {
    return fields.asMap().keySet();
  }

  public boolean has(int field) {
    return fields.hasField(field);
  }

  public long number(int field) {
    List<Long> values = fields.getField(field).getVarintList();
    return values.isEmpty() ? 0 : values.getLast();
  }

  public ByteString bytes(int field) {
    List<ByteString> values = fields.getField(field).getLengthDelimitedList();
    return values.isEmpty() ? ByteString.EMPTY : values.getLast();
  }

  /** All values of a repeated field. */
  public List<ByteString> repeated(int field) {
    return fields.getField(field).getLengthDelimitedList();
  }

  /** Encodes numbers as the fields from 1 on, without those that are 0. */
  public static byte[] encode(long... numbers) {
    int size = 0;
    for (int field = 1; field <= numbers.length; field++) {
      long number = numbers[field - 1];
      size += number == 0 ? 0 : CodedOutputStream.computeInt64Size(field, number);
    }
    var encoded = new byte[size];
    var out = CodedOutputStream.newInstance(encoded);
    try {
      for (int field = 1; field <= numbers.length; field++) {
        if (numbers[field - 1] != 0) {
          out.writeInt64(field, numbers[field - 1]);
        }
      }
      out.checkNoSpaceLeft();
    } catch (IOException e) {
      throw new IllegalStateException(e); // an array takes what was measured
    }
    return encoded;
  }
}
