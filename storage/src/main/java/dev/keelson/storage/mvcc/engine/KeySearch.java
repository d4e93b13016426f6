package dev.keelson.storage.mvcc.engine;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds the end of an unreadable key range. RocksDB does not report the bounds of a corrupt block,
 * so this treats keys as numbers, and tries larger and larger steps before it bisects.
 */
public final class KeySearch {
  private static final int MIN_BYTES = 64;
  private static final int MAX_BYTES = 1024;

  private KeySearch() {}

  /** A key after {@code failed} from which reading succeeds, or empty if there is none. */
  public static Optional<byte[]> readableAfter(byte[] failed, Predicate<byte[]> isReadable) {
    int width = Math.clamp(2L * failed.length, MIN_BYTES, MAX_BYTES);
    var last = BigInteger.ONE.shiftLeft(Byte.SIZE * width).subtract(BigInteger.ONE);
    var low = new BigInteger(1, Arrays.copyOf(failed, width));
    for (var step = BigInteger.ONE; low.compareTo(last) < 0; step = step.shiftLeft(Byte.SIZE)) {
      var high = low.add(step).min(last);
      if (isReadable.test(keyOf(high, width))) {
        while (high.subtract(low).compareTo(BigInteger.ONE) > 0) {
          var middle = low.add(high).shiftRight(1);
          if (isReadable.test(keyOf(middle, width))) {
            high = middle;
          } else {
            low = middle;
          }
        }
        // A key that differs from the last unreadable one only by trailing zeros has its number.
        byte[] unreadable = keyOf(low, width);
        byte[] next = Arrays.copyOf(unreadable, unreadable.length + 1);
        boolean isFirst = Arrays.compareUnsigned(next, failed) > 0 && isReadable.test(next);
        return Optional.of(isFirst ? next : keyOf(high, width));
      }
      low = high;
    }
    return Optional.empty();
  }

  /** Without trailing zeros, which would sort after the shorter key of the same number. */
  private static byte[] keyOf(BigInteger number, int width) {
    var marked = number.setBit(Byte.SIZE * width);
    byte[] digits = marked.toByteArray();
    return Arrays.copyOfRange(digits, 1, digits.length - marked.getLowestSetBit() / Byte.SIZE);
  }
}
