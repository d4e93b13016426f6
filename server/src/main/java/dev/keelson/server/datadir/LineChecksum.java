package dev.keelson.server.datadir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * The last line of the small files beside the data: a checksum of the others. A flipped bit of an
 * id would otherwise name another member.
 */
final class LineChecksum {
  private static final String BEGINS = "crc32c ";

  private LineChecksum() {}

  static boolean isPresent(String text) {
    return text.contains("\n" + BEGINS);
  }

  /** The lines with their checksum behind them. */
  static String sealed(String lines) {
    return lines + lastLine(lines);
  }

  /**
   * The lines without their checksum. Files of the first days have none, and are taken as they are.
   *
   * @throws CorruptFileException if it does not match the other lines
   */
  static String opened(Path file, String sealed) throws CorruptFileException {
    int end = sealed.lastIndexOf("\n" + BEGINS) + 1;
    if (end == 0) {
      if (hadChecksum(sealed)) {
        throw new CorruptFileException(file);
      }
      return sealed;
    }
    String lines = sealed.substring(0, end);
    if (!sealed.substring(end).equals(lastLine(lines))) {
      throw new CorruptFileException(file);
    }
    return lines;
  }

  /**
   * Whether the last line is a checksum but for one character: without it, no other damage would
   * show.
   */
  private static boolean hadChecksum(String text) {
    int last = text.lastIndexOf('\n', text.length() - 2) + 1;
    int alike = 0;
    for (int i = 0; i < BEGINS.length() && last + i < text.length(); i++) {
      alike += text.charAt(last + i) == BEGINS.charAt(i) ? 1 : 0;
    }
    return alike == BEGINS.length() - 1;
  }

  private static String lastLine(String lines) {
    var crc = new CRC32C();
    crc.update(lines.getBytes(StandardCharsets.UTF_8));
    return BEGINS + Long.toHexString(crc.getValue()) + "\n";
  }
}
