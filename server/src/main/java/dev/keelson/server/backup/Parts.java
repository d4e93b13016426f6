package dev.keelson.server.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import dev.keelson.api.backup.PartContent;
import dev.keelson.api.backup.PartHead;
import dev.keelson.api.backup.SavedChange;
import dev.keelson.api.backup.StateChange;
import dev.keelson.server.support.age.Recipients;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The format of a file with changes: parts, one after the other, each with sums of its own. A part
 * is a header of six numbers (magic, format, the length of head and content, the CRC-32C of both),
 * then head and content. The head has a checksum of the header.
 */
final class Parts {
  /** "KLCH". */
  static final int MAGIC = 0x4b4c4348;

  static final int PLAIN_FORMAT = 1;

  /** As format 1, but the content is an age file. Its length and CRC are those of that file. */
  static final int ENCRYPTED_FORMAT = 2;

  /**
   * Format 3 adds timelines, and format 4 adds deltas of the state. They are named only in the
   * head, so that a member of an earlier release can continue the files as format 1 or 2.
   */
  static final int FORMAT = 4;

  /**
   * The first change of a part with a delta. Earlier releases take it for a gap, and refuse to
   * restore what follows. They would otherwise ignore the delta, and restore outdated users or
   * leases.
   */
  private static final SavedChange DELTA_GUARD =
      SavedChange.newBuilder().setMain(Long.MAX_VALUE).setDelete(true).build();

  /** Enough to notice another change, and too little to confirm a guessed value. */
  private static final int CHECKSUM_BYTES = 2;

  static final int HEADER_BYTES = 6 * Integer.BYTES;

  @FunctionalInterface
  private interface Content {
    void write(CodedOutputStream out) throws IOException;
  }

  private Parts() {}

  static byte[] encode(PartHead head, PartContent content, Recipients recipients)
      throws IOException {
    var stored =
        hasDelta(content) ? content.toBuilder().addChanges(0, DELTA_GUARD).build() : content;
    if (recipients.isEmpty()) {
      return encode(PLAIN_FORMAT, head, stored.getSerializedSize(), stored::writeTo);
    }
    var extended = head.toBuilder().setRecipientsId(idOf(recipients));
    if (content.getChangesCount() > 0) {
      var last = content.getChangesList().getLast();
      extended.setLastChange(
          last.toBuilder().setKeyValue(checksum(last.getKeyValue().toByteArray(), recipients)));
    }
    var encrypted = ByteString.newOutput();
    recipients.write(encrypted, stored::writeTo);
    return encode(
        ENCRYPTED_FORMAT,
        extended.build(),
        encrypted.size(),
        out -> out.writeRawBytes(encrypted.toByteString()));
  }

  private static byte[] encode(int format, PartHead head, int contentBytes, Content content)
      throws IOException {
    var summed = head.toBuilder().setFormat(FORMAT).setHeaderCrc(1); // 0 would take no space
    int headBytes = summed.build().getSerializedSize();
    byte[] part = new byte[Math.addExact(HEADER_BYTES + headBytes, contentBytes)];
    content.write(CodedOutputStream.newInstance(part, HEADER_BYTES + headBytes, contentBytes));
    int contentCrc = crc(part, HEADER_BYTES + headBytes, contentBytes);
    summed
        .setHeaderCrc(headerCrc(format, contentBytes, contentCrc))
        .build()
        .writeTo(CodedOutputStream.newInstance(part, HEADER_BYTES, headBytes));
    ByteBuffer.wrap(part)
        .putInt(MAGIC)
        .putInt(format)
        .putInt(headBytes)
        .putInt(contentBytes)
        .putInt(crc(part, HEADER_BYTES, headBytes))
        .putInt(contentCrc);
    return part;
  }

  private static boolean hasDelta(PartContent content) {
    return content.hasStateDelta()
        || content.getStateChanges().getChangesList().stream().anyMatch(StateChange::hasAuthDelta);
  }

  static PartContent withoutGuard(PartContent stored) {
    return hasDelta(stored) ? stored.toBuilder().removeChanges(0).build() : stored;
  }

  /** Never 0. */
  static int headerCrc(int format, int contentBytes, int contentCrc) {
    var fields =
        ByteBuffer.allocate(3 * Integer.BYTES)
            .putInt(format)
            .putInt(contentBytes)
            .putInt(contentCrc);
    int crc = crc(fields.array(), 0, fields.capacity());
    return crc == 0 ? 1 : crc;
  }

  /** 0 without recipients. */
  static long idOf(Recipients recipients) {
    return recipients.isEmpty() ? 0 : recipients.hash(new byte[0]).asLong();
  }

  /** What the head of an encrypted part has in place of a change's key and value. */
  static ByteString checksum(byte[] keyValue, Recipients recipients) {
    return ByteString.copyFrom(recipients.hash(keyValue).asBytes(), 0, CHECKSUM_BYTES);
  }

  static int crc(byte[] bytes, int from, int length) {
    var crc = new CRC32C();
    crc.update(bytes, from, length);
    return (int) crc.getValue();
  }
}
