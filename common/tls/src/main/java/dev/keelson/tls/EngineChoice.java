package dev.keelson.tls;

import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.EdECKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Remembers which remote hosts need the JDK's TLS engine. BoringSSL is faster and sends precise
 * alerts, but it cannot be configured to accept certain remote certificates that Go accepts, and
 * the engine must be chosen before the certificate is known. After a failure that may have this
 * cause, the host's next connections therefore use the JDK's engine. Both engines call the same
 * verifier, so the choice never affects who is trusted. This class is thread-safe.
 */
final class EngineChoice {
  static final int MAX_HOSTS = 4_096;
  static final Duration TRIAL = Duration.ofMinutes(1);

  private static final int DIGITAL_SIGNATURE = 0;

  /** A client whose key type is not offered sends no certificate, or aborts the handshake. */
  private static final Pattern BORINGSSL_LIMIT =
      Pattern.compile(
          "KEY_USAGE_BIT_INCORRECT|PEER_DID_NOT_RETURN_A_CERTIFICATE|WRONG_SIGNATURE_TYPE"
              + "|BAD_ECC_CERT|ALERT_HANDSHAKE_FAILURE|ALERT_INTERNAL_ERROR");

  private final InstantSource clock;

  /** Until when each host gets the JDK's engine, the least recently used first. */
  private final Map<String, Instant> hosts = new LinkedHashMap<>(16, 0.75f, true);

  EngineChoice(InstantSource clock) {
    this.clock = clock;
  }

  /** Whether BoringSSL rejects a handshake that is signed with this certificate's key. */
  static boolean needsJdk(X509Certificate certificate) {
    boolean[] usage = certificate.getKeyUsage();
    return hasKeyThatNeedsJdk(certificate) || (usage != null && !usage[DIGITAL_SIGNATURE]);
  }

  static boolean hasKeyThatNeedsJdk(X509Certificate certificate) {
    var key = certificate.getPublicKey();
    return key instanceof EdECKey
        || (key instanceof ECKey ec && ec.getParams().getCurve().getField().getFieldSize() == 521);
  }

  synchronized boolean usesJdk(String host) {
    return clock.instant().isBefore(hosts.getOrDefault(host, Instant.MIN));
  }

  synchronized void failed(String host, boolean withJdk, Throwable failure) {
    // A failure does not end a trial, because it may be another caller's, such as a TCP probe's.
    if (withJdk || Instant.MAX.equals(hosts.get(host))) {
      return;
    }
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (BORINGSSL_LIMIT.matcher(String.valueOf(cause.getMessage())).find()) {
        remember(host, clock.instant().plus(TRIAL));
      }
    }
  }

  void succeededWithJdk(String host, X509Certificate remote) {
    if (needsJdk(remote)) {
      remember(host, Instant.MAX);
    }
  }

  private synchronized void remember(String host, Instant until) {
    hosts.put(host, until);
    if (hosts.size() > MAX_HOSTS) {
      hosts.remove(hosts.keySet().iterator().next());
    }
  }
}
