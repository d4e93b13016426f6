package dev.keelson.server.api.call;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.IOException;

/**
 * Estimates, without parsing a message, how much memory its objects take in addition to its bytes.
 * Two bytes on the wire can become an object, so the size on the wire is no limit.
 */
public final class ParsedSize {
  private static final int FIELD_BYTES = 64;

  /** Protobuf keeps a map entry and several lists for each field that it does not know. */
  private static final int UNKNOWN_FIELD_BYTES = 384;

  /** For each byte of text or of packed numbers, which are decoded into arrays of their own. */
  private static final int TEXT_FACTOR = 2;

  private static final int PACKED_FACTOR = 8;

  private ParsedSize() {}

  /**
   * The estimate for a message of this type.
   *
   * @throws IOException if the bytes are no protobuf message
   */
  public static long of(byte[] message, Descriptor type) throws IOException {
    return of(CodedInputStream.newInstance(message), type, 0);
  }

  private static long of(CodedInputStream in, Descriptor type, int depth) throws IOException {
    if (depth > WireReader.MAX_DEPTH) {
      throw new IOException("the message is nested too deeply");
    }
    long bytes = 0;
    int openGroups = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      var field =
          openGroups == 0 ? type.findFieldByNumber(WireFormat.getTagFieldNumber(tag)) : null;
      int wireType = WireFormat.getTagWireType(tag);
      if (wireType == WireFormat.WIRETYPE_START_GROUP) {
        openGroups++;
        bytes += UNKNOWN_FIELD_BYTES;
      } else if (wireType == WireFormat.WIRETYPE_END_GROUP) {
        openGroups--;
      } else if (field != null && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        bytes += FIELD_BYTES + ofContent(in, field, depth);
      } else {
        in.skipField(tag);
        boolean known = field != null && wireType == field.getLiteType().getWireType();
        bytes += known ? FIELD_BYTES : UNKNOWN_FIELD_BYTES;
      }
    }
    return bytes;
  }

  private static long ofContent(CodedInputStream in, FieldDescriptor field, int depth)
      throws IOException {
    int length = in.readRawVarint32();
    if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
      int outer = in.pushLimit(length);
      long bytes = of(in, field.getMessageType(), depth + 1);
      in.popLimit(outer);
      return bytes;
    }
    in.skipRawBytes(length);
    return switch (field.getJavaType()) {
      case BYTE_STRING -> 0;
      case STRING -> (long) TEXT_FACTOR * length;
      default -> UNKNOWN_FIELD_BYTES + (long) PACKED_FACTOR * length;
    };
  }
}
