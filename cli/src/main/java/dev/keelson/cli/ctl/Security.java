package dev.keelson.cli.ctl;

import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.tls.CertificateFiles;
import dev.keelson.tls.TlsException;
import dev.keelson.tls.TlsSockets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * TLS as the flags ask for it.
 *
 * @param sockets with the files of the flags; empty if nothing asks for TLS
 * @param wanted whether an endpoint without a scheme uses it
 */
public record Security(Optional<TlsSockets> sockets, boolean wanted) {
  /** How a connection ends whose last message was lost. */
  private static final List<String> CUT = List.of("Broken pipe", "Connection reset", "closed");

  /** The flags for one cluster's certificates. */
  record Names(String authorities, String certificate, String key, String insecure) {
    static final Names OWN = new Names("cacert", "cert", "key", "insecure-transport");
  }

  /**
   * Reads the flags, and the files that they name.
   *
   * @param verifies whether members must have a valid certificate
   */
  static Security read(Arguments arguments, Names names, boolean verifies, List<String> endpoints)
      throws CtlException {
    Optional<Path> authorities = file(arguments, names.authorities());
    Optional<Path> certificate = file(arguments, names.certificate());
    Optional<Path> key = file(arguments, names.key());
    if (certificate.isPresent() != key.isPresent()) {
      throw CtlException.badArgs(
          "--" + names.certificate() + " and --" + names.key() + " must be used together");
    }
    boolean wanted =
        authorities.isPresent()
            || certificate.isPresent()
            || !verifies
            || !arguments.isOn(names.insecure());
    if (!wanted && endpoints.stream().noneMatch(one -> Address.of(one).requiresTls())) {
      return new Security(Optional.empty(), false);
    }
    var own = certificate.map(file -> new CertificateFiles(file, key.orElseThrow()));
    return new Security(Optional.of(open(authorities, own, verifies)), wanted);
  }

  /**
   * Explains why no member was reached. In TLS 1.3 a member judges the client's certificate after
   * the client has finished the handshake, and its alert may be lost with the connection.
   */
  String explained(String why) {
    return sockets.isPresent() && CUT.stream().anyMatch(why::contains)
        ? why + ": the member may have rejected the client certificate"
        : why;
  }

  static Security unverified() throws CtlException {
    return new Security(Optional.of(open(Optional.empty(), Optional.empty(), false)), false);
  }

  private static TlsSockets open(
      Optional<Path> authorities, Optional<CertificateFiles> own, boolean verifies)
      throws CtlException {
    try {
      return TlsSockets.open(authorities, own, verifies);
    } catch (TlsException e) {
      throw CtlException.badArgs(String.valueOf(e.getMessage()));
    }
  }

  private static Optional<Path> file(Arguments arguments, String flag) throws CtlException {
    if (!arguments.isGiven(flag)) {
      return Optional.empty();
    }
    String name = arguments.text(flag);
    if (name.isEmpty()) {
      throw CtlException.badArgs("empty string is passed to --" + flag + " option");
    }
    return Optional.of(RawText.path(name));
  }

  /** For connections to this endpoint; empty if they are plain. */
  public Optional<TlsSockets> of(String endpoint) throws CtlException {
    Address address = Address.of(endpoint);
    if (!address.requiresTls() && (!wanted || address.forbidsTls())) {
      return Optional.empty();
    }
    // Members may advertise https although they were reached without it.
    return Optional.of(
        sockets.isPresent() ? sockets.get() : open(Optional.empty(), Optional.empty(), true));
  }

  /** The endpoint as {@code host:port}. */
  public static String bare(String endpoint) {
    return Address.of(endpoint).authority();
  }
}
