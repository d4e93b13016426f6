package dev.keelson.server.config;

import dev.keelson.server.cluster.version.Features;
import java.math.BigInteger;
import java.util.List;

/**
 * The value of {@code --max-request-bytes}. As in etcd, any unsigned 64-bit number is accepted.
 *
 * @param configured the flag's value, at most {@code Long.MAX_VALUE}
 * @param heapLimit the largest command that this member's heap allows
 */
record RequestSize(long configured, int heapLimit) {
  private static final long RECOMMENDED_BYTES = 10 << 20;

  static RequestSize of(TypedSettings typed) throws ConfigException {
    String text = typed.stripped(Flag.MAX_REQUEST_BYTES);
    boolean exceedsLong = text.matches("\\d{19,20}") && new BigInteger(text).bitLength() == 64;
    return new RequestSize(
        exceedsLong ? Long.MAX_VALUE : typed.bytes(Flag.MAX_REQUEST_BYTES, 1, Long.MAX_VALUE),
        Features.OWN.getMaxCommandBytes());
  }

  /** The limit that applies. */
  int bytes() {
    return (int) Math.min(configured, heapLimit);
  }

  List<String> warnings() {
    if (configured <= Math.min(RECOMMENDED_BYTES, heapLimit)) {
      return List.of();
    }
    String warning =
        "exceeded recommended request limit: --max-request-bytes is above %d, and large requests"
                .formatted(Math.min(RECOMMENDED_BYTES, heapLimit))
            + " delay all others";
    return List.of(
        configured <= heapLimit
            ? warning
            : "%s; this member accepts at most %d bytes, %s"
                .formatted(warning, heapLimit, Features.HEAP_LIMIT));
  }
}
