package dev.keelson.tls;

import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import org.jspecify.annotations.Nullable;

/** Why a certificate is not accepted: a message for the operator, and the TLS alert to send. */
final class CertificateRejection extends CertificateException {
  private static final long serialVersionUID = 1;

  /** Each alert has the values by which the JDK and BoringSSL select it. */
  enum Alert {
    UNKNOWN_CA(BasicReason.UNSPECIFIED, 20),
    EXPIRED(BasicReason.EXPIRED, 10),
    REVOKED(BasicReason.REVOKED, 23),
    BAD_CERTIFICATE(BasicReason.INVALID_SIGNATURE, 28);

    private final BasicReason reason;
    private final int x509Error;

    Alert(BasicReason reason, int x509Error) {
      this.reason = reason;
      this.x509Error = x509Error;
    }

    int x509Error() {
      return x509Error;
    }
  }

  private final Alert alert;

  CertificateRejection(String message) {
    this(Alert.BAD_CERTIFICATE, message);
  }

  CertificateRejection(Alert alert, String message) {
    this(alert, message, null);
  }

  /** Callers tell causes apart by the innermost exception, which has the type that the JDK uses. */
  private CertificateRejection(Alert alert, String message, @Nullable Exception innermost) {
    super(message, new CertPathValidatorException(message, innermost, null, -1, alert.reason));
    this.alert = alert;
  }

  static CertificateRejection expired(String message) {
    return new CertificateRejection(
        Alert.EXPIRED, message, new CertificateExpiredException(message));
  }

  static CertificateRejection notYetValid(String message) {
    return new CertificateRejection(
        Alert.EXPIRED, message, new CertificateNotYetValidException(message));
  }

  static CertificateRejection wrongHost(String message) {
    return new CertificateRejection(
        Alert.BAD_CERTIFICATE, message, new CertificateException(message));
  }

  Alert alert() {
    return alert;
  }
}
