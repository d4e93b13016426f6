package dev.keelson.etcd.wal;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * A CRC-32C that goes on from a given value, as the one over all records of a log must when it is
 * read from a later segment on. The JDK's only begins at zero; but four bytes can bring it to any
 * value, and these are fed to it first.
 */
final class RunningCrc {
  /** The Castagnoli polynomial, lowest bit first. */
  private static final int POLYNOMIAL = 0x82F63B78;

  private final CRC32C crc = new CRC32C();

  RunningCrc(int value) {
    crc.update(prefix(value));
  }

  private static ByteBuffer prefix(int value) {
    // The register that four zero bytes would turn into the one wanted, found bit by bit.
    int register = ~value;
    for (int bit = 0; bit < Integer.SIZE; bit++) {
      // The polynomial's highest bit is set, so a set one tells that it was added in this step.
      register = register < 0 ? (register ^ POLYNOMIAL) << 1 | 1 : register << 1;
    }
    // Bytes are added to the register, which is all ones at first.
    return ByteBuffer.allocate(Integer.BYTES)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putInt(~register)
        .flip();
  }

  void update(ByteBuffer data) {
    crc.update(data);
  }

  int value() {
    return (int) crc.getValue();
  }
}
