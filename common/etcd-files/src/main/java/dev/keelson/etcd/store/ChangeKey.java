package dev.keelson.etcd.store;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The key of a change in etcd's database: so the order of the keys is that of the history.
 *
 * @param main the revision; one for each write request
 * @param sub the order within it, from 0
 */
public record ChangeKey(long main, long sub, boolean delete) {
  private static final int PUT_BYTES = 17;
  private static final byte SEPARATOR = '_';
  private static final byte DELETE = 't';

  /** The length of {@link #encoded}. */
  public static int bytes(boolean delete) {
    return delete ? PUT_BYTES + 1 : PUT_BYTES;
  }

  public byte[] encoded() {
    var bytes = ByteBuffer.allocate(bytes(delete));
    bytes.putLong(main).put(SEPARATOR).putLong(sub);
    if (delete) {
      bytes.put(DELETE);
    }
    return bytes.array();
  }

  /** Empty if it is not the key of a change. */
  public static Optional<ChangeKey> decode(byte[] encoded) {
    boolean delete = encoded.length == PUT_BYTES + 1 && encoded[PUT_BYTES] == DELETE;
    if ((encoded.length != PUT_BYTES && !delete) || encoded[Long.BYTES] != SEPARATOR) {
      return Optional.empty();
    }
    var bytes = ByteBuffer.wrap(encoded);
    var key = new ChangeKey(bytes.getLong(0), bytes.getLong(Long.BYTES + 1), delete);
    return key.main < 0 || key.sub < 0 ? Optional.empty() : Optional.of(key);
  }
}
