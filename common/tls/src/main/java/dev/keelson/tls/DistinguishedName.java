package dev.keelson.tls;

import static dev.keelson.tls.DerReader.require;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;

/**
 * The subject or issuer of a certificate. Names are equal only if their bytes are, as in Go.
 *
 * @param commonName the last common name, if there are several
 */
record DistinguishedName(ByteBuffer encoded, Optional<String> commonName) {
  private static final int UTF8_STRING = 0x0c;
  private static final int NUMERIC_STRING = 0x12;
  private static final int PRINTABLE_STRING = 0x13;
  private static final int T61_STRING = 0x14;
  private static final int IA5_STRING = 0x16;
  private static final int BMP_STRING = 0x1e;

  private static final Pattern NUMERIC = Pattern.compile("[0-9 ]*");
  private static final Pattern PRINTABLE = Pattern.compile("[A-Za-z0-9 '()+,./:=?*&-]*");

  static DistinguishedName read(DerReader reader) throws IOException {
    var name = reader.next(DerElement.SEQUENCE);
    Optional<String> commonName = Optional.empty();
    for (var sets = new DerReader(name.content()); sets.hasNext(); ) {
      for (var set = sets.enter(DerReader.SET); set.hasNext(); ) {
        var attribute = set.sequence();
        String type = attribute.oid();
        String value = text(attribute.next());
        if (type.equals("2.5.4.3")) {
          commonName = Optional.of(value);
        }
      }
    }
    return new DistinguishedName(ByteBuffer.wrap(name.encoded()), commonName);
  }

  private static String text(DerElement element) throws IOException {
    byte[] bytes = element.content();
    String latin = new String(bytes, ISO_8859_1);
    return switch (element.tag()) {
      case UTF8_STRING -> UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      case NUMERIC_STRING -> matching(NUMERIC, latin);
      case PRINTABLE_STRING -> matching(PRINTABLE, latin);
      case T61_STRING -> latin;
      case IA5_STRING -> AlternativeNames.ascii(bytes);
      case BMP_STRING -> basicPlane(bytes);
      default -> throw new IOException("unsupported string type in a name");
    };
  }

  private static String matching(Pattern alphabet, String text) throws IOException {
    require(alphabet.matcher(text).matches(), "invalid character in a name");
    return text;
  }

  private static String basicPlane(byte[] bytes) throws IOException {
    String text = UTF_16BE.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    require(
        text.chars()
            .noneMatch(
                c ->
                    Character.isSurrogate((char) c) || c >= 0xfffe || (c >= 0xfdd0 && c <= 0xfdef)),
        "invalid character in a name");
    return text.endsWith("\0") ? text.substring(0, text.length() - 1) : text;
  }

  X500Principal principal() {
    var bytes = new byte[encoded.remaining()];
    encoded.get(0, bytes);
    return new X500Principal(bytes);
  }

  @Override
  public String toString() {
    try {
      return principal().toString();
    } catch (IllegalArgumentException e) {
      return commonName.orElse("");
    }
  }
}
