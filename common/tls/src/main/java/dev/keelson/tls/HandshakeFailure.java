package dev.keelson.tls;

import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.util.Locale;
import java.util.regex.Pattern;

/** Describes TLS handshake failures in the same words for OpenSSL and the JDK. */
public final class HandshakeFailure {
  /**
   * OpenSSL's {@code SSLV3_ALERT_BAD_CERTIFICATE}, the JDK's {@code fatal alert: bad_certificate}.
   */
  private static final Pattern ALERT =
      Pattern.compile("(?:TLSV1_|SSLV3_)ALERT_([A-Z0-9_]+)|fatal alert: ([a-z0-9_]+)");

  /** What OpenSSL and the JDK say of a client that shows none. */
  private static final Pattern NO_CERTIFICATE =
      Pattern.compile("PEER_DID_NOT_RETURN_A_CERTIFICATE|Empty client certificate chain");

  private static final int MAX_CHARACTERS = 200;

  private HandshakeFailure() {}

  /**
   * Returns the reason for a handshake failure as one line that is safe to log. The line is
   * truncated, and control characters and quotes are replaced, because it may contain text from an
   * untrusted certificate.
   */
  public static String reason(Throwable failure) {
    var line = new StringBuilder();
    describe(failure)
        .codePoints()
        .limit(MAX_CHARACTERS)
        .forEach(c -> line.appendCodePoint(isUnsafe(c) ? '?' : c));
    return line.toString();
  }

  private static boolean isUnsafe(int c) {
    return Character.isISOControl(c) || Character.getType(c) == Character.FORMAT || c == '"';
  }

  private static String describe(Throwable failure) {
    Throwable last = failure;
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateException) {
        return String.valueOf(cause.getMessage());
      }
      if (cause instanceof NotSslRecordException) {
        return "the remote side does not use TLS";
      }
      if (cause instanceof SslHandshakeTimeoutException) {
        return "the handshake timed out";
      }
      if (cause instanceof ClosedChannelException) {
        return "the connection was closed during the handshake";
      }
      last = cause;
    }
    if (NO_CERTIFICATE.matcher(String.valueOf(last.getMessage())).find()) {
      return "the remote side presented no certificate";
    }
    if (String.valueOf(last.getMessage()).contains("KEY_USAGE_BIT_INCORRECT")) {
      return "the remote certificate lacks the key usage digitalSignature;"
          + " the next connection will allow that";
    }
    var alert = ALERT.matcher(String.valueOf(last.getMessage()));
    if (alert.find()) {
      String name = alert.group(1) == null ? alert.group(2) : alert.group(1);
      return "the remote side rejected the handshake: "
          + name.toLowerCase(Locale.ROOT).replace('_', ' ');
    }
    return String.valueOf(last.getMessage());
  }
}
