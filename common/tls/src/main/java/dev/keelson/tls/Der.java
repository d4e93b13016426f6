package dev.keelson.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.List;

/** Writes DER, as far as keys, certificates and revocation lists need it. */
final class Der {
  private static final int SHORT_LENGTH = 0x80;

  /** Later times have a form of their own (RFC 5280, 4.1.2.5). */
  private static final int LAST_SHORT_YEAR = 2049;

  private static final DateTimeFormatter SHORT_TIME = utc("yyMMddHHmmss'Z'");
  private static final DateTimeFormatter LONG_TIME = utc("yyyyMMddHHmmss'Z'");

  private Der() {}

  private static DateTimeFormatter utc(String pattern) {
    return DateTimeFormatter.ofPattern(pattern).withZone(ZoneOffset.UTC);
  }

  static byte[] sequence(byte[]... parts) {
    return element(DerElement.SEQUENCE, parts);
  }

  static byte[] sequence(Collection<byte[]> parts) {
    return sequence(parts.toArray(byte[][]::new));
  }

  static byte[] set(byte[]... parts) {
    return element(0x31, parts);
  }

  static byte[] integer(BigInteger value) {
    return element(DerElement.INTEGER, value.toByteArray());
  }

  static byte[] integer(long value) {
    return integer(BigInteger.valueOf(value));
  }

  static byte[] octets(byte[] content) {
    return element(DerElement.OCTET_STRING, content);
  }

  static byte[] yes() {
    return element(0x01, new byte[] {(byte) 0xff});
  }

  static byte[] nothing() {
    return element(0x05);
  }

  static byte[] text(String value) {
    return element(0x0c, value.getBytes(UTF_8));
  }

  /** Whole bytes of bits. */
  static byte[] bits(byte[] content) {
    return element(0x03, new byte[] {0}, content);
  }

  /** Named bits, the first as the highest of {@code flags}; zeros at the end are left out. */
  static byte[] flags(int flags) {
    return element(0x03, new byte[] {(byte) Integer.numberOfTrailingZeros(flags), (byte) flags});
  }

  /** Of up to two digits' worth each in the first two numbers, as all that are in use. */
  static byte[] oid(String dotted) {
    var out = new ByteArrayOutputStream();
    var numbers = List.of(dotted.split("\\.", -1));
    out.write(Integer.parseInt(numbers.get(0)) * 40 + Integer.parseInt(numbers.get(1)));
    for (String number : numbers.subList(2, numbers.size())) {
      int value = Integer.parseInt(number);
      for (int shift = 28; shift > 0; shift -= 7) {
        if (value >>> shift > 0) {
          out.write(((value >>> shift) & 0x7f) | 0x80);
        }
      }
      out.write(value & 0x7f);
    }
    return element(0x06, out.toByteArray());
  }

  static byte[] time(Instant time) {
    boolean isShort = time.atZone(ZoneOffset.UTC).getYear() <= LAST_SHORT_YEAR;
    return isShort
        ? element(0x17, SHORT_TIME.format(time).getBytes(US_ASCII))
        : element(0x18, LONG_TIME.format(time).getBytes(US_ASCII));
  }

  static byte[] element(int tag, byte[]... parts) {
    int length = 0;
    for (byte[] part : parts) {
      length += part.length;
    }
    var out = new ByteArrayOutputStream(length + 5);
    out.write(tag);
    if (length < SHORT_LENGTH) {
      out.write(length);
    } else {
      byte[] bytes = BigInteger.valueOf(length).toByteArray();
      int from = bytes[0] == 0 ? 1 : 0;
      out.write(SHORT_LENGTH + bytes.length - from);
      out.write(bytes, from, bytes.length - from);
    }
    for (byte[] part : parts) {
      out.writeBytes(part);
    }
    return out.toByteArray();
  }
}
