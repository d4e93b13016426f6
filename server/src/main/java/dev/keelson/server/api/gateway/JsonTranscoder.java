package dev.keelson.server.api.gateway;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.netty.buffer.ByteBuf;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Converts one encoded protobuf message to the JSON that {@link JsonMessages} prints, without
 * holding either in memory. The input may be cut at any byte. Its fields must be in the order of
 * their numbers, as protobuf writes them, and of the types that etcd's responses use.
 */
final class JsonTranscoder {
  private static final Gson STRINGS = new Gson();
  private static final Base64.Encoder BASE64 = Base64.getEncoder();

  /** The messages that are open, innermost first. */
  private final Deque<Level> levels = new ArrayDeque<>();

  /** A string so far, or the bytes that do not fill a group of base64 yet. */
  private final ByteArrayOutputStream held = new ByteArrayOutputStream();

  /** The field whose tag was read, until its value is complete. */
  private @Nullable FieldDescriptor field;

  private long position;
  private long varint;
  private int varintBits;

  /** The unread bytes of a string or a bytes field. */
  private long contentLeft;

  private static final class Level {
    final Descriptor type;
    final long end;
    @Nullable FieldDescriptor lastField;

    Level(Descriptor type, long end) {
      this.type = type;
      this.end = end;
    }
  }

  /** Begins the message. */
  JsonTranscoder(Descriptor type, ByteBuf out) {
    open(type, Long.MAX_VALUE, out);
  }

  /** Prints the next bytes of the message. */
  void print(byte[] wire, int from, int to, ByteBuf out) {
    int at = from;
    while (at < to) {
      var current = field;
      if (current != null && contentLeft > 0) {
        int length = (int) Math.min(contentLeft, to - at);
        content(current, ByteBuffer.wrap(wire, at, length), out);
        at += length;
      } else {
        varintByte(wire[at++], out);
      }
    }
  }

  /** Ends the message. */
  void end(ByteBuf out) {
    if (levels.size() != 1 || field != null || varintBits > 0) {
      throw new IllegalStateException("an encoded response ends within a field");
    }
    close(out);
  }

  private void varintByte(byte next, ByteBuf out) {
    position++;
    varint |= (long) (next & 0x7f) << varintBits;
    varintBits += 7;
    if (next < 0) {
      return;
    }
    long value = varint;
    varint = 0;
    varintBits = 0;
    if (field == null) {
      field = beginField((int) value, out);
    } else {
      value(field, value, out);
    }
  }

  private FieldDescriptor beginField(int tag, ByteBuf out) {
    var level = levels.element();
    var next = level.type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
    if (next == null || next.isPackable()) {
      throw new IllegalStateException(
          "cannot print the field with tag " + tag + " of " + level.type.getFullName());
    }
    var last = level.lastField;
    if (last != null && last.getNumber() == next.getNumber()) {
      out.writeByte(',');
      return next;
    }
    if (last != null) {
      write(last.isRepeated() ? "]," : ",", out);
    }
    out.writeByte('"');
    write(next.getName(), out);
    write(next.isRepeated() ? "\":[" : "\":", out);
    level.lastField = next;
    return next;
  }

  /** Takes the number after a tag: a value, or a length. */
  private void value(FieldDescriptor of, long number, ByteBuf out) {
    switch (of.getType()) {
      case MESSAGE -> open(of.getMessageType(), position + number, out);
      case BYTES, STRING -> {
        if (of.getType() == FieldDescriptor.Type.BYTES) {
          out.writeByte('"');
        }
        contentLeft = number;
        content(of, ByteBuffer.allocate(0), out);
        return;
      }
      case INT64 -> write("\"" + number + "\"", out);
      case UINT64 -> write("\"" + Long.toUnsignedString(number) + "\"", out);
      case INT32 -> write(Integer.toString((int) number), out);
      case UINT32 -> write(Integer.toUnsignedString((int) number), out);
      case BOOL -> write(Boolean.toString(number != 0), out);
      case ENUM -> {
        var known = of.getEnumType().findValueByNumber((int) number);
        write(known == null ? Integer.toString((int) number) : "\"" + known.getName() + "\"", out);
      }
      default -> throw new IllegalStateException("cannot print the field " + of.getFullName());
    }
    endValue(out);
  }

  private void content(FieldDescriptor of, ByteBuffer bytes, ByteBuf out) {
    position += bytes.remaining();
    contentLeft -= bytes.remaining();
    boolean isText = of.getType() == FieldDescriptor.Type.STRING;
    if (!isText) {
      base64(bytes, out);
    }
    held.write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
    if (contentLeft > 0) {
      return;
    }
    if (isText) {
      out.writeCharSequence(STRINGS.toJson(held.toString(UTF_8)), UTF_8);
    } else {
      out.writeBytes(BASE64.encode(held.toByteArray())).writeByte('"');
    }
    held.reset();
    endValue(out);
  }

  /** Prints all complete groups of three bytes, and leaves the rest in the buffer. */
  private void base64(ByteBuffer bytes, ByteBuf out) {
    while (held.size() > 0 && bytes.hasRemaining()) {
      held.write(bytes.get());
      if (held.size() == 3) {
        out.writeBytes(BASE64.encode(held.toByteArray()));
        held.reset();
      }
    }
    int length = bytes.remaining() / 3 * 3;
    if (length > 0) {
      out.writeBytes(BASE64.encode(bytes.slice(bytes.position(), length)));
      bytes.position(bytes.position() + length);
    }
  }

  private void endValue(ByteBuf out) {
    field = null;
    while (levels.element().end == position) {
      close(out);
    }
  }

  private void open(Descriptor type, long end, ByteBuf out) {
    levels.push(new Level(type, end));
    out.writeByte('{');
  }

  private void close(ByteBuf out) {
    var last = levels.pop().lastField;
    write(last != null && last.isRepeated() ? "]}" : "}", out);
  }

  private static void write(String text, ByteBuf out) {
    out.writeCharSequence(text, US_ASCII);
  }
}
