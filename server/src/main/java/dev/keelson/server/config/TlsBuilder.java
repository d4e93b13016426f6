package dev.keelson.server.config;

import dev.keelson.tls.CertificateFiles;
import dev.keelson.tls.TlsSettings;
import dev.keelson.tls.TlsSettings.Allowed;
import dev.keelson.tls.TlsSettings.SelfSigned;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Builds the TLS settings of the client listeners and of the peer listener. Files are only named
 * here, not read.
 */
final class TlsBuilder {
  static final int MAX_YEARS = 1_000;
  static final List<Flag> CLIENT_LISTENERS =
      List.of(
          Flag.LISTEN_CLIENT_URLS,
          Flag.LISTEN_CLIENT_HTTP_URLS,
          Flag.LISTEN_METRICS_URLS,
          Flag.TAKEOVER_CLIENT_URLS);

  private final TypedSettings typed;
  private final Settings settings;
  private final List<String> warnings = new ArrayList<>();

  TlsBuilder(TypedSettings typed) {
    this.typed = typed;
    this.settings = typed.settings();
  }

  /**
   * The flags of one kind of listeners.
   *
   * @param urls its listen URLs
   * @param isDialled whether this member also connects to such listeners of others
   * @param fixtures where a certificate of its own is kept, below the data directory, as in etcd
   */
  record Plane(
      List<Flag> urls,
      boolean isDialled,
      Flag certificate,
      Flag key,
      Flag ownCertificate,
      Flag ownKey,
      Flag authorities,
      Flag demanded,
      Flag revocations,
      Flag automatic,
      String fixtures) {}

  static final Plane CLIENTS =
      new Plane(
          CLIENT_LISTENERS,
          false,
          Flag.CERT_FILE,
          Flag.KEY_FILE,
          Flag.CLIENT_CERT_FILE,
          Flag.CLIENT_KEY_FILE,
          Flag.TRUSTED_CA_FILE,
          Flag.CLIENT_CERT_AUTH,
          Flag.CLIENT_CRL_FILE,
          Flag.AUTO_TLS,
          "client");

  static final Plane PEERS =
      new Plane(
          List.of(Flag.LISTEN_PEER_URLS),
          true,
          Flag.PEER_CERT_FILE,
          Flag.PEER_KEY_FILE,
          Flag.PEER_CLIENT_CERT_FILE,
          Flag.PEER_CLIENT_KEY_FILE,
          Flag.PEER_TRUSTED_CA_FILE,
          Flag.PEER_CLIENT_CERT_AUTH,
          Flag.PEER_CRL_FILE,
          Flag.PEER_AUTO_TLS,
          "peer");

  /** Warnings about the settings that were built. */
  List<String> warnings() {
    return List.copyOf(warnings);
  }

  ServerConfig.Security security(ServerConfig.Listeners listeners, Path dataDir)
      throws ConfigException {
    var protocols = new ProtocolsBuilder(typed).protocols();
    var clientUrls =
        all(
            listeners.listenClientUrls(),
            listeners.listenClientHttpUrls(),
            listeners.listenMetricsUrls(),
            listeners.takeoverClientUrls());
    var peerUrls = all(listeners.listenPeerUrls(), listeners.advertisePeerUrls());
    var names = new Allowed(List.of(), typed.list(Flag.CLIENT_CERT_ALLOWED_HOSTNAME), true);
    var clients =
        new Built(CLIENTS, clientUrls, all(clientUrls, listeners.advertiseClientUrls()), dataDir)
            .settings(names, protocols);
    var peers = new Built(PEERS, peerUrls, peerUrls, dataDir).settings(allowedPeers(), protocols);
    if (clients.isOn()) {
      warnOfPlainUrls(
          all(
              listeners.listenClientUrls(),
              listeners.listenClientHttpUrls(),
              listeners.takeoverClientUrls()));
    }
    return new ServerConfig.Security(
        clients, peers, clients.isOn() && typed.isOn(Flag.CLIENT_CERT_AUTH));
  }

  /** In etcd's words. Clients of such a URL present no certificate. */
  private void warnOfPlainUrls(List<MemberUrl> urls) throws ConfigException {
    var warning =
        typed.isOn(Flag.CLIENT_CERT_AUTH)
            ? "scheme is http or unix while --client-cert-auth is enabled; ignoring client cert"
                + " auth for this URL: "
            : "scheme is http or unix while key and cert files are present; ignoring key and cert"
                + " files for this URL: ";
    urls.stream().filter(url -> !url.isTls()).forEach(url -> warnings.add(warning + url));
  }

  private Allowed allowedPeers() throws ConfigException {
    var commonNames = typed.list(Flag.PEER_CERT_ALLOWED_CN);
    var hostNames = typed.list(Flag.PEER_CERT_ALLOWED_HOSTNAME);
    if (!commonNames.isEmpty() && !hostNames.isEmpty()) {
      throw settings.refuse(
          Flag.PEER_CERT_ALLOWED_CN,
          "cannot be combined with --peer-cert-allowed-hostname; specify only one of them");
    }
    return new Allowed(commonNames, hostNames, typed.isOn(Flag.PEER_SKIP_CLIENT_SAN_VERIFICATION));
  }

  @SafeVarargs
  private static List<MemberUrl> all(List<MemberUrl>... lists) {
    var all = new ArrayList<MemberUrl>();
    for (var list : lists) {
      all.addAll(list);
    }
    return all;
  }

  /** The settings of one kind of listeners. */
  private final class Built {
    private final Plane plane;
    private final List<MemberUrl> listening;

    /** The listen URLs and those that are advertised. */
    private final List<MemberUrl> named;

    private final Path dataDir;

    Built(Plane plane, List<MemberUrl> listening, List<MemberUrl> named, Path dataDir) {
      this.plane = plane;
      this.listening = listening;
      this.named = named;
      this.dataDir = dataDir;
    }

    TlsSettings settings(Allowed allowed, TlsSettings.Protocols protocols) throws ConfigException {
      var certificate = pair(plane.certificate, plane.key);
      var own = pair(plane.ownCertificate, plane.ownKey);
      boolean demanded = typed.isOn(plane.demanded);
      boolean automatic = typed.isOn(plane.automatic);
      boolean isTls = listening.stream().anyMatch(MemberUrl::isTls);
      if (!isTls) {
        warnOfPlain(certificate.isPresent(), demanded, automatic);
      }
      // While a cluster is moved to TLS, members that do not listen with it yet meet others that
      // do.
      if (!isTls && (certificate.isEmpty() || !plane.isDialled)) {
        return TlsSettings.NONE;
      }
      if (certificate.isPresent()) {
        var authorities = typed.file(plane.authorities);
        return new TlsSettings(
            certificate,
            own,
            authorities,
            demanded || authorities.isPresent(),
            typed.file(plane.revocations),
            allowed,
            protocols);
      }
      if (!automatic) {
        throw refuseWithoutCertificate();
      }
      return selfSigned(protocols);
    }

    private Optional<CertificateFiles> pair(Flag certificate, Flag key) throws ConfigException {
      var certificateFile = typed.file(certificate);
      var keyFile = typed.file(key);
      if (certificateFile.isPresent() != keyFile.isPresent()) {
        Flag given = certificateFile.isPresent() ? certificate : key;
        Flag missing = certificateFile.isPresent() ? key : certificate;
        throw settings.refuse(given, "requires --" + missing.flagName() + " to be set");
      }
      return certificateFile.map(file -> new CertificateFiles(file, keyFile.orElseThrow()));
    }

    private ConfigException refuseWithoutCertificate() {
      Flag flag =
          plane.urls.stream()
              .filter(urls -> settings.text(urls).contains("s://"))
              .findFirst()
              .orElse(plane.urls.getFirst());
      return settings.refuse(
          flag,
          "https requires --%s and --%s, or --%s"
              .formatted(
                  plane.certificate.flagName(), plane.key.flagName(), plane.automatic.flagName()));
    }

    private void warnOfPlain(boolean certificate, boolean demanded, boolean automatic) {
      Flag given = certificate ? plane.certificate : demanded ? plane.demanded : plane.automatic;
      if (certificate || demanded || automatic) {
        warnings.add(
            "--%s is set, but connections are not encrypted: --%s has no https:// URL"
                .formatted(given.flagName(), plane.urls.getFirst().flagName()));
      }
    }

    /** Nobody can verify such a certificate, so that none is demanded of the other side either. */
    private TlsSettings selfSigned(TlsSettings.Protocols protocols) throws ConfigException {
      var directory = dataDir.resolve("fixtures").resolve(plane.fixtures);
      var hosts = named.stream().filter(url -> !url.isSocketFile()).map(MemberUrl::host).distinct();
      int years = (int) typed.number(Flag.SELF_SIGNED_CERT_VALIDITY, 1, MAX_YEARS);
      return TlsSettings.selfSigned(directory, new SelfSigned(hosts.toList(), years), protocols);
    }
  }
}
