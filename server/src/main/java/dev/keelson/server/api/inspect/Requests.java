package dev.keelson.server.api.inspect;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.api.inspect.Cursor;
import dev.keelson.api.status.EtcdError;
import dev.keelson.raft.Bytes;
import dev.keelson.server.state.apply.WireBytes;

/** Validates the fields that several requests have. */
final class Requests {
  private Requests() {}

  /** A limit, which is reduced to the maximum. */
  static int limit(String field, int given, int standard, int max) {
    return notNegative(field, given) == 0 ? standard : Math.min(given, max);
  }

  static long notNegative(String field, long given) {
    if (given < 0) {
      throw InspectException.invalid(field + " must not be negative");
    }
    return given;
  }

  /** A revision that is not in the future, where 0 means the newest. */
  static long revision(long given, Inspection on) {
    if (notNegative("revision", given) > on.view().revision()) {
      throw new InspectException(EtcdError.FUTURE_REV);
    }
    return given == 0 ? on.view().revision() : given;
  }

  /** A key that the caller may read. */
  static Bytes key(ByteString given, Inspection on) {
    if (given.isEmpty()) {
      throw new InspectException(EtcdError.EMPTY_KEY);
    }
    var key = WireBytes.of(given);
    if (!on.readable().contains(key)) {
      throw new InspectException(EtcdError.PERMISSION_DENIED);
    }
    return key;
  }

  /** A cursor is only a position. Permissions are checked again, so a forged one gains nothing. */
  static Cursor cursor(ByteString given) {
    try {
      var cursor = Cursor.parseFrom(given);
      if (cursor.getRevision() >= 0 && cursor.getChange() >= 0) {
        return cursor;
      }
    } catch (InvalidProtocolBufferException e) {
      // Reported below.
    }
    throw InspectException.invalid("invalid cursor: send the cursor of the previous response");
  }
}
