package dev.keelson.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/**
 * Keys and certificates for a test, made by keytool. JKS avoids the slow key derivation of PKCS12.
 */
final class Certificates {
  private static final char[] PASSWORD = "changeit".toCharArray();
  private static final String AUTHORITY = "authority";

  private final Path directory;

  private Certificates(Path directory) {
    this.directory = directory;
  }

  /** Creates a certificate authority that has signed nothing yet. */
  static Certificates in(Path directory) {
    var made = new Certificates(directory);
    made.generate(AUTHORITY, "-ext", "bc:c");
    return made;
  }

  /** Adds a key pair signed by the authority, for names such as {@code dns:localhost}. */
  Certificates signed(String alias, String names) {
    generate(alias, "-signer", AUTHORITY, "-ext", "san=" + names);
    return this;
  }

  /** The authority's certificate in PEM. */
  Path authority() {
    return certificate(AUTHORITY);
  }

  /** The pair's certificate in PEM. */
  Path certificate(String alias) {
    try {
      return pem(alias + ".crt", "CERTIFICATE", store().getCertificate(alias).getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The pair's key, PKCS #8 in PEM. */
  Path key(String alias) {
    try {
      return pem(alias + ".key", "PRIVATE KEY", store().getKey(alias, PASSWORD).getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The context of a server with this key pair that trusts the authority. */
  SSLContext server(String alias) {
    return withManagers(
        alias,
        (keys, trust) -> {
          try {
            var context = SSLContext.getInstance("TLS");
            context.init(keys, trust, null);
            return context;
          } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
          }
        });
  }

  <T> T withManagers(String alias, BiFunction<KeyManager[], TrustManager[], T> use) {
    try {
      var own = KeyStore.getInstance("JKS");
      own.load(null, PASSWORD);
      own.setKeyEntry(
          alias, store().getKey(alias, PASSWORD), PASSWORD, store().getCertificateChain(alias));
      var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(own, PASSWORD);
      var trusted = KeyStore.getInstance("JKS");
      trusted.load(null, PASSWORD);
      trusted.setCertificateEntry(AUTHORITY, store().getCertificate(AUTHORITY));
      var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(trusted);
      return use.apply(keys.getKeyManagers(), trust.getTrustManagers());
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private KeyStore store() {
    try (var content = Files.newInputStream(directory.resolve("all.jks"))) {
      var store = KeyStore.getInstance("JKS");
      store.load(content, PASSWORD);
      return store;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private Path pem(String name, String kind, byte[] content) {
    String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    try {
      return Files.writeString(
          directory.resolve(name),
          "-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(kind, text, kind),
          US_ASCII);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void generate(String alias, String... more) {
    var command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-genkeypair",
                "-alias",
                alias,
                "-dname",
                "CN=" + alias,
                "-keyalg",
                "EC",
                "-validity",
                "30",
                "-keystore",
                directory.resolve("all.jks").toString(),
                "-storetype",
                "JKS",
                "-keypass",
                new String(PASSWORD),
                "-storepass",
                new String(PASSWORD)));
    command.addAll(Arrays.asList(more));
    try {
      Path log = directory.resolve(alias + ".log");
      var process =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      if (!process.waitFor(2, TimeUnit.MINUTES) || process.exitValue() != 0) {
        process.destroyForcibly();
        throw new IllegalStateException("keytool failed: " + Files.readString(log));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
