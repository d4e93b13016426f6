package dev.keelson.cli.doctor;

import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.MemberPages;
import dev.keelson.cli.ctl.Security;
import dev.keelson.client.KeelsonException;
import dev.keelson.server.maintenance.diagnosis.Failure;
import dev.keelson.server.maintenance.diagnosis.Failure.Kind;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Optional;

/** Distinguishes a member that is down from one that refuses this client's TLS settings or user. */
final class ConnectionFailures {
  private ConnectionFailures() {}

  /** Classifies a failed call. */
  static Failure of(KeelsonException failure) {
    String message = String.valueOf(failure.getMessage());
    if (message.equals(EtcdError.USER_EMPTY.message())) {
      return new Failure(Kind.NO_CREDENTIALS, "");
    }
    if (failure.code() == StatusCode.PERMISSION_DENIED) {
      return new Failure(Kind.PERMISSION_DENIED, "");
    }
    if (failure.code() == StatusCode.UNAUTHENTICATED
        || message.equals(EtcdError.AUTH_FAILED.message())) {
      return new Failure(Kind.WRONG_CREDENTIALS, message);
    }
    boolean timedOut = failure.code() == StatusCode.DEADLINE_EXCEEDED;
    return timedOut ? new Failure(Kind.NO_RESPONSE, "") : new Failure(Kind.ERROR, message);
  }

  /** Classifies a failed HTTP request; may send another one with the other scheme. */
  static Failure of(IOException failure, String endpoint, MemberPages http) throws CtlException {
    String message = String.valueOf(failure.getMessage());
    if (failure instanceof UnknownHostException) {
      return new Failure(Kind.UNKNOWN_HOST, message);
    }
    // With a 5xx status, the proxy works but cannot reach the member.
    if (message.contains("HTTPS_PROXY") && !message.contains("refused with 5")) {
      return new Failure(Kind.PROXY, message);
    }
    if (failure instanceof ConnectException || failure instanceof NoRouteToHostException) {
      return new Failure(Kind.UNREACHABLE, message);
    }
    if (failure instanceof SocketTimeoutException) {
      return new Failure(Kind.NO_RESPONSE, "");
    }
    var certificate = ofCertificate(failure);
    if (certificate.isPresent()) {
      return certificate.get();
    }
    if (http.settings().security().of(endpoint).isEmpty()) {
      return usesTls(endpoint, http)
          ? new Failure(Kind.TLS_REQUIRED, "")
          : new Failure(Kind.ERROR, message);
    }
    return http.getOrEmpty("http://" + Security.bare(endpoint), "/health").contains("\"health\"")
        ? new Failure(Kind.TLS_NOT_SERVED, "")
        : new Failure(Kind.TLS_CLIENT_REFUSED, message);
  }

  /** Classifies a response that is not the health page. Go servers send one in place of TLS. */
  static Failure of(MemberPages.Page page, String endpoint, MemberPages http) throws CtlException {
    return http.settings().security().of(endpoint).isEmpty() && usesTls(endpoint, http)
        ? new Failure(Kind.TLS_REQUIRED, "")
        : new Failure(Kind.ERROR, "HTTP status " + page.status() + " for /health");
  }

  private static boolean usesTls(String endpoint, MemberPages http) throws CtlException {
    try {
      var _ = http.page("https://" + Security.bare(endpoint), "/health");
      return true;
    } catch (IOException e) {
      return ofCertificate(e).isPresent() || String.valueOf(e.getMessage()).contains("fatal alert");
    }
  }

  /** Empty unless this client has rejected the server's certificate. */
  private static Optional<Failure> ofCertificate(IOException failure) {
    Optional<Failure> found = Optional.empty();
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      String message = String.valueOf(cause.getMessage());
      if (cause instanceof CertificateExpiredException
          || cause instanceof CertificateNotYetValidException) {
        return Optional.of(new Failure(Kind.TLS_EXPIRED, message));
      }
      // The JDK reports a wrong host name by the base class, and a wrong chain by subclasses.
      if (cause.getClass() == CertificateException.class) {
        found = Optional.of(new Failure(Kind.TLS_WRONG_HOST, message));
      } else if (cause instanceof GeneralSecurityException) {
        found = Optional.of(new Failure(Kind.TLS_UNTRUSTED, ""));
      }
    }
    return found;
  }
}
