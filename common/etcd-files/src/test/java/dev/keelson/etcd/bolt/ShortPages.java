package dev.keelson.etcd.bolt;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * A database in few bytes, of which a fuzzer can change any: each page without the zeros at its
 * end, behind its length. The sums of the meta pages are made anew, as nothing else would be read.
 */
public final class ShortPages {
  private static final int PAGE = 4096;
  private static final int META_PAGES = 2;
  private static final int MOST_PAGES = 64;

  private ShortPages() {}

  /** Makes the database from all that remains. */
  public static byte[] expand(ByteBuffer input) {
    var database = new ByteArrayOutputStream();
    for (int number = 0; number < MOST_PAGES && input.remaining() > Short.BYTES; number++) {
      int length = Short.toUnsignedInt(input.getShort()) % (PAGE + 1);
      var page = new byte[PAGE];
      input.get(page, 0, Math.min(length, input.remaining()));
      if (number < META_PAGES) {
        byte[] valid = meta(page).encoded();
        System.arraycopy(valid, 0, page, Layout.HEADER, valid.length);
      }
      database.writeBytes(page);
    }
    return database.toByteArray();
  }

  private static MetaPage meta(byte[] page) {
    var numbers = ByteBuffer.wrap(page, Layout.HEADER, MetaPage.BYTES).slice();
    numbers.order(ByteOrder.LITTLE_ENDIAN);
    return new MetaPage(
        numbers.getInt(8),
        numbers.getLong(16),
        numbers.getLong(32),
        numbers.getLong(40),
        numbers.getLong(48));
  }

  /** The input that makes this database. */
  public static byte[] of(byte[] database) {
    var input = new ByteArrayOutputStream();
    for (int from = 0; from + PAGE <= database.length; from += PAGE) {
      int end = from + PAGE;
      while (end > from && database[end - 1] == 0) {
        end--;
      }
      int length = end - from;
      input.write(length >> Byte.SIZE);
      input.write(length);
      input.writeBytes(Arrays.copyOfRange(database, from, end));
    }
    return input.toByteArray();
  }
}
