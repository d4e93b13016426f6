package dev.keelson.tls;

import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;

/**
 * The TLS contexts for client connections or for peer connections. {@link #refresh} reloads the
 * certificate files when they change. This class is thread-safe.
 */
public final class TlsContexts {
  private final TlsSettings settings;
  private final List<String> applicationProtocols;
  private final HostLookup lookup;
  private final InstantSource clock;
  private final EngineChoice engines;

  // Guarded by this, as reading blocks.
  private final Optional<FileSource<KeyedCertificate>> listener;
  private final Optional<FileSource<KeyedCertificate>> dialler;
  private final Optional<FileSource<List<X509Certificate>>> authorities;
  private final Optional<FileSource<List<X509CRL>>> revocations;
  private boolean outdated;

  private volatile Made made;
  private volatile Optional<String> fault = Optional.empty();

  /** What was made of the files. */
  private record Made(
      Optional<SslContext> listening,
      SslContext dialling,
      OwnKeyManager dialler,
      CertificateVerifier servers,
      Optional<X509Certificate> ownAsCaller,
      List<CertificateLife> lives) {}

  private TlsContexts(
      TlsSettings settings,
      List<String> applicationProtocols,
      HostLookup lookup,
      InstantSource clock)
      throws TlsException {
    this.settings = settings;
    this.applicationProtocols = List.copyOf(applicationProtocols);
    this.lookup = lookup;
    this.clock = clock;
    this.engines = new EngineChoice(clock);
    renewSelfSigned();
    this.listener = certificate(settings.listening());
    this.dialler = certificate(settings.dialling());
    this.authorities =
        settings.authorities().isEmpty()
            ? Optional.empty()
            : Optional.of(
                new FileSource<>(
                    settings.authorities().stream().toList(),
                    (files, inUse) -> Certificates.readAuthorities(files.get(0))));
    this.revocations =
        settings.revocations().isEmpty()
            ? Optional.empty()
            : Optional.of(
                new FileSource<>(
                    settings.revocations().stream().toList(),
                    (files, inUse) -> Certificates.readRevocations(files.get(0))));
    this.made = make();
  }

  /**
   * Loads all configured files. An expired certificate is not an error, because it can be renewed
   * while it is in use.
   *
   * @param applicationProtocols the ALPN protocols in order of preference, which may be empty
   * @throws TlsException if a file cannot be used; the one-line message names the file and the
   *     problem
   */
  public static TlsContexts open(TlsSettings settings, List<String> applicationProtocols)
      throws TlsException {
    return open(settings, applicationProtocols, HostLookup.SYSTEM, InstantSource.system());
  }

  static TlsContexts open(
      TlsSettings settings,
      List<String> applicationProtocols,
      HostLookup lookup,
      InstantSource clock)
      throws TlsException {
    return new TlsContexts(settings, applicationProtocols, lookup, clock);
  }

  private Optional<FileSource<KeyedCertificate>> certificate(Optional<CertificateFiles> files)
      throws TlsException {
    return files.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new FileSource<>(
                List.of(files.get().certificate(), files.get().key()), this::readCertificate));
  }

  private KeyedCertificate readCertificate(List<SourceFile> files, Optional<KeyedCertificate> inUse)
      throws TlsException {
    var read = KeyedCertificate.read(files.get(0), files.get(1));
    if (isOver(read) && inUse.isPresent() && !isOver(inUse.get())) {
      throw new TlsException(expired(files.get(0).path(), read.endEpochSeconds()));
    }
    return read;
  }

  private boolean isOver(KeyedCertificate certificate) {
    return certificate.endEpochSeconds() < clock.instant().getEpochSecond();
  }

  private static String expired(Object file, long endEpochSeconds) {
    return file
        + ": the certificate has expired: it was valid until "
        + Instant.ofEpochSecond(endEpochSeconds);
  }

  // ---- For connections --------------------------------------------------------------------------

  /** Returns whether a server certificate is configured. */
  public boolean canListen() {
    return made.listening().isPresent();
  }

  /**
   * Returns the context for a newly accepted connection. Create the handler with the remote address
   * as its peer host. If {@link TlsSettings.Allowed#anyAddress} is false, the handler also needs an
   * executor that may block.
   *
   * @throws IllegalStateException if no server certificate is configured
   */
  public SslContext listening() {
    return made.listening()
        .orElseThrow(() -> new IllegalStateException("no server certificate is configured"));
  }

  /**
   * Returns the context for a new outgoing connection. Create the handler with the target host as
   * its peer host.
   */
  public SslContext dialling() {
    return made.dialling();
  }

  /**
   * Like {@link #dialling}, but always uses BoringSSL if it can, even for callers that create their
   * own handler, as gRPC does. This needs less CPU, but fails for servers whose certificate has a
   * P-521 or Ed25519 key or lacks the key usage {@code digitalSignature}.
   */
  public SslContext diallingNatively() {
    return made.dialling() instanceof TwoEngineContext both ? both.boringSsl() : made.dialling();
  }

  /**
   * Performs the client handshake on a connected blocking socket and returns the TLS socket.
   *
   * @throws IOException if the handshake fails
   */
  public Socket secure(Socket connected, String host, int port) throws IOException {
    var current = made;
    try {
      var context = SSLContext.getInstance("TLS");
      context.init(
          new KeyManager[] {current.dialler()}, new TrustManager[] {current.servers()}, null);
      var secured =
          (SSLSocket) context.getSocketFactory().createSocket(connected, host, port, true);
      secured.setEnabledProtocols(settings.protocols().versions().toArray(String[]::new));
      secured.startHandshake();
      return secured;
    } catch (GeneralSecurityException e) {
      throw new IOException("failed to initialize TLS: " + e.getMessage(), e);
    }
  }

  /**
   * Checks whether a trusted certificate may identify the member at the given hosts. The CA may
   * also issue client certificates, so the certificate must be valid for one of those hosts.
   *
   * <p>The check is skipped if the settings define which certificates are allowed for peers. It is
   * also skipped if this member's own outgoing certificate does not name its hosts, which shows
   * that the cluster does not use such certificates.
   *
   * @param ownHosts the hosts of this member's peer URLs, or an empty list if they are not yet
   *     known
   * @return the reason for rejecting the certificate, or an empty optional if it is accepted
   */
  public Optional<String> refusalAsMember(
      X509Certificate caller, List<String> hosts, List<String> ownHosts) {
    var allowed = settings.allowed();
    var own = made.ownAsCaller();
    if (settings.selfSigned().isPresent()
        || allowed.anyAddress()
        || !allowed.commonNames().isEmpty()
        || !allowed.hostNames().isEmpty()
        || own.isEmpty()) {
      return Optional.empty();
    }
    try {
      boolean namesMembers =
          ownHosts.isEmpty()
              ? settings.dialling().isEmpty() || settings.dialling().equals(settings.listening())
              : ownHosts.stream()
                  .anyMatch(new CertifiedHosts(ParsedCertificate.of(own.get()))::cover);
      var certified = new CertifiedHosts(ParsedCertificate.of(caller));
      return !namesMembers || hosts.stream().anyMatch(certified::cover)
          ? Optional.empty()
          : Optional.of(
              "its certificate is valid for %s, not for %s"
                  .formatted(certified, hosts.isEmpty() ? "a member" : String.join(" or ", hosts)));
    } catch (CertificateParsingException e) {
      return Optional.of("its certificate cannot be parsed: " + e.getMessage());
    }
  }

  // ---- Files that change ------------------------------------------------------------------------

  /**
   * Reloads the files that have changed. If a file is invalid, its last valid content remains in
   * use. This method blocks, so do not call it on an event loop.
   *
   * @return {@code true} if new content is now in use
   */
  public synchronized boolean refresh() {
    try {
      if (listener.isPresent() && isOver(listener.get().value())) {
        renewSelfSigned();
      }
      for (var source : sources()) {
        outdated |= source.refresh();
      }
      boolean changes = outdated;
      if (changes) {
        made = make();
        outdated = false;
      }
      fault = sources().stream().flatMap(source -> source.fault().stream()).findFirst();
      return changes;
    } catch (TlsException e) {
      fault = Optional.of(String.valueOf(e.getMessage()));
      return false;
    }
  }

  private List<FileSource<?>> sources() {
    return Stream.<Optional<? extends FileSource<?>>>of(listener, dialler, authorities, revocations)
        .<FileSource<?>>flatMap(Optional::stream)
        .toList();
  }

  private void renewSelfSigned() throws TlsException {
    if (settings.selfSigned().isPresent() && settings.listening().isPresent()) {
      SelfSignedCertificate.renew(
          settings.listening().get(), settings.selfSigned().get(), clock.instant());
    }
  }

  /**
   * Returns a description of a file that cannot be used or of an expired certificate that is in
   * use, or an empty optional if there is no problem.
   */
  public Optional<String> problem() {
    long now = clock.instant().getEpochSecond();
    return fault.or(
        () ->
            made.lives().stream()
                .filter(life -> life.endEpochSeconds() < now)
                .map(life -> expired(life.file(), life.endEpochSeconds()))
                .findFirst());
  }

  /** Returns whether the certificates are self-signed, so that nobody is authenticated. */
  public boolean isSelfSigned() {
    return settings.selfSigned().isPresent();
  }

  /** Returns the certificate files in use and their expiry times. */
  public List<CertificateLife> certificates() {
    return made.lives();
  }

  // ---- What is made of them ---------------------------------------------------------------------

  private Made make() throws TlsException {
    var rules =
        new CertificateRules(
            revocations.map(FileSource::value).orElse(List.of()), settings.allowed(), lookup);
    // TL6: nobody can verify what members sign themselves.
    Optional<TrustedRoots> trusted =
        settings.selfSigned().isPresent() ? Optional.empty() : Optional.of(trusted());
    var verifier = new NettyVerifier(trusted, rules, clock);
    var factory =
        new ContextFactory(settings.protocols(), applicationProtocols, needsJdkEngine(), engines);
    var own = new OwnKeyManager(dialler.or(() -> listener).map(FileSource::value));
    boolean demandsCertificate = settings.clientCertificates() || authorities.isPresent();
    Optional<SslContext> listening =
        listener.isEmpty()
            ? Optional.empty()
            : Optional.of(
                factory.listening(
                    new OwnKeyManager(listener.map(FileSource::value)),
                    verifier,
                    demandsCertificate));
    var ownAsCaller = dialler.or(() -> listener).map(source -> source.value().certificate());
    return new Made(
        listening, factory.dialling(own, verifier), own, verifier, ownAsCaller, lives());
  }

  /** The certificates of one organization usually resemble each other. */
  private boolean needsJdkEngine() {
    return Stream.of(listener, dialler)
            .flatMap(Optional::stream)
            .anyMatch(source -> EngineChoice.needsJdk(source.value().certificate()))
        || authorities.stream()
            .flatMap(source -> source.value().stream())
            .anyMatch(EngineChoice::hasKeyThatNeedsJdk);
  }

  private List<CertificateLife> lives() {
    var lives = new ArrayList<CertificateLife>();
    listener.ifPresent(
        source ->
            lives.add(
                new CertificateLife(
                    settings.listening().orElseThrow().certificate(),
                    source.value().nextEndEpochSeconds(clock.instant()))));
    dialler.ifPresent(
        source ->
            lives.add(
                new CertificateLife(
                    settings.dialling().orElseThrow().certificate(),
                    source.value().nextEndEpochSeconds(clock.instant()))));
    authorities.ifPresent(
        source ->
            lives.add(
                new CertificateLife(
                    settings.authorities().orElseThrow(), lastEnd(source.value()))));
    return lives.stream().distinct().toList();
  }

  private static long lastEnd(List<X509Certificate> certificates) {
    return certificates.stream()
        .mapToLong(one -> one.getNotAfter().toInstant().getEpochSecond())
        .max()
        .orElseThrow();
  }

  /** An application that is only a client also expects its JVM's CA certificates to be trusted. */
  private TrustedRoots trusted() {
    return authorities
        .map(source -> TrustedRoots.of(source.value()))
        .orElseGet(() -> TrustedRoots.ofSystem(System.getenv(), listener.isEmpty()));
  }
}
