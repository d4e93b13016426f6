package dev.keelson.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Optional;

/**
 * Extracts the common name (CN) of a certificate's subject, which is the user name for client
 * certificate authentication.
 */
public final class CommonName {
  static final byte[] IDENTIFIER = Der.oid("2.5.4.3");

  private static final int UTF8_STRING = 0x0c;
  private static final int BMP_STRING = 0x1e;

  private CommonName() {}

  /**
   * Returns the subject's common name, or an empty optional if it has none. If there are several,
   * returns the last, as Go does.
   */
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
      throw new IllegalStateException("failed to parse the certificate's subject", e);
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
