package dev.keelson.server.api.port;

import dev.keelson.tls.CertificateAuthority;
import dev.keelson.tls.CertificateFiles;
import dev.keelson.tls.CertificateProfile;
import dev.keelson.tls.KeyedCertificate;
import dev.keelson.tls.TlsSettings;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;

/** An authority, its revocation list and the certificate of a member, in a test's directory. */
public final class TestCertificates {
  private static final Duration YEAR = Duration.ofDays(365);
  private static final char[] NO_PASSWORD = {};

  private final CertificateAuthority authority =
      CertificateAuthority.create("authority", Instant.now(), YEAR);
  private final Path bundle;
  private final Path revocations;
  private final CertificateFiles member;
  private final List<X509Certificate> revoked = new ArrayList<>();

  public TestCertificates(Path directory) {
    bundle = directory.resolve("ca.crt");
    revocations = directory.resolve("revoked.crl");
    member = new CertificateFiles(directory.resolve("member.crt"), directory.resolve("member.key"));
    try {
      CertificateAuthority.writeBundle(bundle, List.of(authority));
      authority
          .issue(
              CertificateProfile.member(
                  "member", List.of("127.0.0.1", "localhost"), Instant.now(), YEAR))
          .write(member);
      writeRevocations();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Of a listener that demands certificates of its clients.
   *
   * @param users whether those name users
   */
  public TlsSettings listener(boolean users) {
    return new TlsSettings(
        Optional.of(member),
        Optional.empty(),
        Optional.of(bundle),
        users,
        Optional.of(revocations),
        TlsSettings.Allowed.ALL,
        TlsSettings.Protocols.DEFAULT);
  }

  /** The listener's certificate and key. */
  CertificateFiles member() {
    return member;
  }

  public KeyedCertificate client(String user) {
    return authority.issue(CertificateProfile.client(user, Instant.now(), YEAR));
  }

  void revoke(KeyedCertificate certificate) {
    revoked.add(certificate.certificate());
    try {
      writeRevocations();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void writeRevocations() throws IOException {
    Files.write(revocations, authority.revoke(revoked, Instant.now(), YEAR));
  }

  /** For a gRPC client with this certificate. */
  public SslContext grpc(KeyedCertificate own) {
    try {
      return GrpcSslContexts.forClient()
          .trustManager(authority.certificate())
          .keyManager(own.key(), own.chain())
          .build();
    } catch (SSLException e) {
      throw new IllegalStateException(e);
    }
  }

  /** For an HTTP client with this certificate, or without any. */
  public SSLContext http(Optional<KeyedCertificate> own) {
    try {
      var keys = KeyStore.getInstance(KeyStore.getDefaultType());
      keys.load(null, NO_PASSWORD);
      if (own.isPresent()) {
        var chain = own.get().chain().toArray(X509Certificate[]::new);
        keys.setKeyEntry("own", own.get().key(), NO_PASSWORD, chain);
      }
      var keyManagers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keyManagers.init(keys, NO_PASSWORD);
      var trusted = KeyStore.getInstance(KeyStore.getDefaultType());
      trusted.load(null, NO_PASSWORD);
      trusted.setCertificateEntry("authority", authority.certificate());
      var trustManagers =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trustManagers.init(trusted);
      var context = SSLContext.getInstance("TLS");
      context.init(keyManagers.getKeyManagers(), trustManagers.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException(e);
    }
  }
}
