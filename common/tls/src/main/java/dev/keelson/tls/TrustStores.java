package dev.keelson.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Creates key stores of CA certificates for the JDK's trust managers. */
public final class TrustStores {
  /** Where Debian, Red Hat, SUSE, and Alpine or macOS keep the system's CA certificates. */
  private static final List<String> SYSTEM_BUNDLES =
      List.of(
          "/etc/ssl/certs/ca-certificates.crt",
          "/etc/pki/tls/certs/ca-bundle.crt",
          "/etc/ssl/ca-bundle.pem",
          "/etc/ssl/cert.pem");

  private TrustStores() {}

  /** Returns a trust store that contains only the certificates in the given file. */
  public static KeyStore ofFile(Path file)
      throws TlsException, GeneralSecurityException, IOException {
    return of(Certificates.read(SourceFile.read(file)));
  }

  /**
   * Returns a trust store with the CA certificates of both the Java runtime and the operating
   * system. The packaged runtime has its own list, which lacks CAs installed by an administrator.
   * {@code SSL_CERT_FILE} replaces the operating system's file, and {@code
   * -Djavax.net.ssl.trustStore} replaces both lists.
   */
  public static KeyStore ofSystem(Map<String, String> environment)
      throws GeneralSecurityException, IOException {
    var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init((KeyStore) null);
    var certificates = new ArrayList<X509Certificate>();
    for (var manager : factory.getTrustManagers()) {
      if (manager instanceof X509TrustManager x509) {
        certificates.addAll(List.of(x509.getAcceptedIssuers()));
      }
    }
    if (System.getProperty("javax.net.ssl.trustStore") == null) {
      systemBundle(environment).ifPresent(file -> certificates.addAll(readIfValid(file)));
    }
    return of(certificates.stream().distinct().toList());
  }

  private static Optional<Path> systemBundle(Map<String, String> environment) {
    String named = environment.getOrDefault("SSL_CERT_FILE", "");
    var candidates = named.isEmpty() ? SYSTEM_BUNDLES.stream() : Stream.of(named);
    return candidates.map(Path::of).filter(Files::isRegularFile).findFirst();
  }

  /** A system file that cannot be read must not break connections that do not need it. */
  private static List<X509Certificate> readIfValid(Path file) {
    try {
      return Certificates.read(SourceFile.read(file));
    } catch (TlsException e) {
      return List.of();
    }
  }

  static KeyStore of(List<X509Certificate> certificates)
      throws GeneralSecurityException, IOException {
    var store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    for (int i = 0; i < certificates.size(); i++) {
      store.setCertificateEntry("authority-" + i, certificates.get(i));
    }
    return store;
  }
}
