package dev.keelson.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Optional;

/** The common name of a certificate's subject, which is its user's name (AU22). */
public final class CommonName {
  static final byte[] IDENTIFIER = Der.oid("2.5.4.3");

  private static final int UTF8_STRING = 0x0c;
  private static final int BMP_STRING = 0x1e;

  private CommonName() {}

  /** The last one of the subject, as Go has it; empty if there is none. */
  public static Optional<String> of(X509Certificate certificate) {
    Optional<String> last = Optional.empty();
    try {
      var subject = DerElement.of(certificate.getSubjectX500Principal().getEncoded());
      for (var set : subject.children()) {
        for (var attribute : set.children()) {
          var parts = attribute.children();
          if (Arrays.equals(parts.get(0).encoded(), IDENTIFIER)) {
            last = Optional.of(text(parts.get(1)));
          }
        }
      }
    } catch (IOException e) {
      throw new IllegalStateException("the JDK has parsed it before", e);
    }
    return last;
  }

  private static String text(DerElement element) {
    return switch (element.tag()) {
      case UTF8_STRING -> new String(element.content(), UTF_8);
      case BMP_STRING -> new String(element.content(), UTF_16BE);
      default -> new String(element.content(), ISO_8859_1);
    };
  }
}
