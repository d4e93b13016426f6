package dev.keelson.server.api.gateway;

import io.netty.buffer.ByteBuf;
import java.io.ByteArrayOutputStream;
import java.util.function.Consumer;

/** Cuts a body into the JSON objects it is a sequence of, as they come. */
final class JsonSplitter {
  private ByteArrayOutputStream object = new ByteArrayOutputStream();
  private final Consumer<byte[]> whole;
  private int depth;
  private boolean inString;
  private boolean escaped;

  /** The last byte outside strings that is not space; a string counts as its quote. */
  private byte previous;

  /** How much of a byte order mark the body has begun with; beyond it once anything else came. */
  private int marked;

  JsonSplitter(Consumer<byte[]> whole) {
    this.whole = whole;
  }

  /** Bytes of the object that is not whole yet. */
  int held() {
    return object.size();
  }

  /** Those bytes, which are its no more. */
  byte[] rest() {
    byte[] bytes = object.toByteArray();
    object = new ByteArrayOutputStream(); // reset() would keep the array
    return bytes;
  }

  /**
   * @throws JsonException if there is anything but space between objects, or if an object has lost
   *     a quote or bracket
   */
  void add(ByteBuf part) throws JsonException {
    while (part.isReadable()) {
      byte next = part.readByte();
      if (depth == 0) {
        if (ByteOrderMark.isByte(marked, next)) {
          marked++;
          continue;
        }
        marked = ByteOrderMark.LENGTH;
        if (JsonMessages.isSpace(next)) {
          continue;
        }
        if (next != '{') {
          throw JsonMessages.notAnObject(next);
        }
      }
      object.write(next);
      if (inString) {
        inString = escaped || next != '"';
        escaped = !escaped && next == '\\';
      } else if (!JsonMessages.isSpace(next)) {
        structure(next);
      }
    }
  }

  private void structure(byte next) throws JsonException {
    if (depth > 0 && !mayFollow(previous, next)) {
      throw new JsonException("invalid JSON near byte " + object.size() + " of the request");
    }
    previous = next;
    switch (next) {
      case '"' -> inString = true;
      case '{', '[' -> depth++;
      case '}', ']' -> {
        depth--;
        if (depth == 0) {
          whole.accept(rest());
        }
      }
      default -> {}
    }
  }

  /** Enough grammar to notice an unbalanced object, which would swallow the requests after it. */
  private static boolean mayFollow(byte previous, byte next) {
    return switch (previous) {
      case '{' -> next == '"' || next == '}';
      case '"', '}', ']' -> next == ':' || next == ',' || next == '}' || next == ']';
      case ':', ',', '[' -> true;
      default -> next != '{' && next != '"';
    };
  }
}
