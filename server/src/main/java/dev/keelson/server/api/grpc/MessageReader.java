package dev.keelson.server.api.grpc;

import dev.keelson.server.support.LargeValueTurn;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/**
 * Puts the gRPC messages of one stream together: each is a flag, a length of four bytes, and so
 * many bytes, and frames may cut it anywhere. Memory is taken as the bytes come, not as they are
 * announced.
 */
final class MessageReader {
  private static final int PREFIX_BYTES = 5;
  private static final int FIRST_ROOM_BYTES = 4 << 10;
  private static final byte[] NOTHING = {};

  private int prefixBytes;
  private int flag;
  private long announced;
  private byte[] body = NOTHING;
  private int bodyBytes;

  /** Reads on until a message is whole; false if the frame ends before, or announces too much. */
  boolean read(ByteBuf frame, int maxBytes) {
    if (prefixBytes == 0 && frame.readableBytes() >= PREFIX_BYTES) {
      flag = frame.readUnsignedByte();
      announced = frame.readUnsignedInt();
      prefixBytes = PREFIX_BYTES;
    }
    while (prefixBytes < PREFIX_BYTES && frame.isReadable()) {
      int next = frame.readUnsignedByte();
      if (prefixBytes == 0) {
        flag = next;
      } else {
        announced = announced << 8 | next;
      }
      prefixBytes++;
    }
    if (prefixBytes < PREFIX_BYTES || announced > maxBytes) {
      return false;
    }
    int taken = (int) Math.min(announced - bodyBytes, frame.readableBytes());
    makeRoom(taken);
    frame.readBytes(body, bodyBytes, taken);
    bodyBytes += taken;
    return bodyBytes == announced;
  }

  private void makeRoom(int more) {
    int needed = bodyBytes + more;
    if (needed == announced && bodyBytes == 0) {
      body = new byte[needed];
    } else if (needed > body.length) {
      // After its first bytes, a very large message has been admitted at its full size.
      long room =
          isVeryLarge() && bodyBytes > 0
              ? announced
              : Math.max(needed, Math.max(2 * body.length, FIRST_ROOM_BYTES));
      body = Arrays.copyOf(body, (int) Math.min(room, announced));
    }
  }

  /** How long the message under way says that it is. */
  long announcedBytes() {
    return announced;
  }

  /** What has come of a message that is not whole. */
  int heldBytes() {
    return prefixBytes + bodyBytes;
  }

  /** The size of the array that holds it, or will hold it if the message is very large. */
  long reservedBytes() {
    return isVeryLarge() && bodyBytes > 0 ? announced : body.length;
  }

  private boolean isVeryLarge() {
    return announced > LargeValueTurn.VERY_LARGE_BYTES;
  }

  /** The first byte of the message: 0 if it is not compressed, 1 if it is. */
  int format() {
    return flag;
  }

  /** The message that is whole; the next one begins. */
  byte[] take() {
    byte[] message = body.length == bodyBytes ? body : Arrays.copyOf(body, bodyBytes);
    forget();
    return message;
  }

  /** Gives up what it holds. */
  void forget() {
    prefixBytes = 0;
    announced = 0;
    body = NOTHING;
    bodyBytes = 0;
  }
}
