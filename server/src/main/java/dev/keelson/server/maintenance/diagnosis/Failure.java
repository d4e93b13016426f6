package dev.keelson.server.maintenance.diagnosis;

/**
 * Why an endpoint did not return its status.
 *
 * @param detail the message of the socket, the TLS library or the server
 */
public record Failure(Kind kind, String detail) {
  /** What the operator must change depends on the kind. */
  public enum Kind {
    UNREACHABLE("does not respond", "Start the member, or restore connectivity to it."),
    PROXY(
        "was not checked, because the proxy failed",
        "Check the address, user and password in HTTPS_PROXY, and that the proxy allows CONNECT to"
            + " this port. To bypass the proxy, add the host to NO_PROXY."),
    UNKNOWN_HOST("has a host name that does not resolve", "Check the address and your DNS."),
    NO_RESPONSE(
        "accepts connections but does not respond",
        "Check its server log, and whether the process is paused or its machine is overloaded."),
    TLS_REQUIRED("requires TLS", "Use an https:// endpoint, and pass its CA with --cacert=FILE."),
    TLS_NOT_SERVED("does not use TLS", "Use an http:// endpoint, without --cacert and --cert."),
    TLS_UNTRUSTED(
        "presents a certificate from a CA that is not trusted here",
        "Pass the CA that signed it with --cacert=FILE."),
    TLS_WRONG_HOST(
        "presents a certificate that is not valid for this address",
        "Use an address that the certificate names, or issue a certificate for this address."),
    TLS_EXPIRED(
        "presents a certificate that has expired or is not valid yet",
        "Renew the certificate, and check the clock of this machine."),
    TLS_CLIENT_REFUSED(
        "refuses the TLS connection, probably for lack of a valid client certificate",
        "Pass a certificate from the CA that it trusts with --cert=FILE --key=FILE."),
    NO_CREDENTIALS("requires authentication", "Run doctor again with --user=NAME."),
    WRONG_CREDENTIALS("rejects the credentials", "Check --user and the password or token."),
    PERMISSION_DENIED(
        "denies this user permission to read its status",
        "Run doctor again as a user with the root role."),
    OLDER_RELEASE(
        "runs an older release, which cannot report to the console",
        "Finish the upgrade. Until then, check the member with `keelson doctor`."),
    OTHER_CLUSTER(
        "leads to a member of another cluster",
        "If that process should be this member, it was started empty or restored with other flags:"
            + " stop it, and keep its data. Otherwise add an address that reaches this member to"
            + " --endpoints, or correct its --advertise-client-urls."),
    NO_REPORT("is starting or too busy to report", "If this lasts, check its server log."),
    ERROR("returns an error", "Check its server log, and that this is a member's client port.");

    private final String problem;
    private final String advice;

    Kind(String problem, String advice) {
      this.problem = problem;
      this.advice = advice;
    }
  }

  /** Whether the server has refused the user, which says nothing about its health. */
  boolean isAboutCredentials() {
    return kind == Kind.NO_CREDENTIALS
        || kind == Kind.WRONG_CREDENTIALS
        || kind == Kind.PERMISSION_DENIED;
  }

  /** Whether a process listens there, and only the TLS settings of the two sides do not match. */
  boolean isAboutTls() {
    return switch (kind) {
      case TLS_REQUIRED, TLS_NOT_SERVED, TLS_UNTRUSTED, TLS_WRONG_HOST, TLS_CLIENT_REFUSED -> true;
      default -> false;
    };
  }

  /** Whether the member was reached, so that another address would not help. */
  boolean wasReached() {
    return isAboutTls() || kind == Kind.OLDER_RELEASE || kind == Kind.NO_REPORT;
  }

  public String problem() {
    return detail.isEmpty() ? kind.problem : kind.problem + ": " + detail;
  }

  String advice() {
    return kind.advice;
  }
}
