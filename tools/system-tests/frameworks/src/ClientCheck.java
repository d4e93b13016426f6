package com.example;

import dev.keelson.client.ClientBuilder;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeelsonException;
import dev.keelson.client.Tls;
import dev.keelson.client.WatchSpec;
import dev.keelson.client.socket.SocketTransport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

/** Uses each transport and each kind of TLS configuration on the current class path. */
public final class ClientCheck {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private ClientCheck() {}

  /** The arguments are a plain endpoint, a TLS endpoint, and the CA, certificate and key files. */
  public static void main(String[] arguments) throws Exception {
    String plain = arguments[0];
    String secure = arguments[1];
    Path ca = Path.of(arguments[2]);
    Path certificate = Path.of(arguments[3]);
    Path key = Path.of(arguments[4]);
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, failure) -> {
          failure.printStackTrace();
          Runtime.getRuntime().halt(1);
        });
    if (Boolean.getBoolean("conflict")) {
      refusesConflict(plain);
      return;
    }
    Tls files = Tls.trusting(ca).showing(certificate, key);
    Tls managers = managers(ca, certificate, key);

    use("Netty", client(plain));
    use("host name", client(plain.replace("127.0.0.1", "localhost")));
    use("sockets", client(plain).transport(() -> new SocketTransport(TIMEOUT)));
    use("TLS files", client(secure).tls(files));
    use("TLS managers", client(secure).tls(managers));
    // Netty 4.1 does not verify host names by default, but Netty 4.2 does.
    rejectsWrongName(secure, files);
    rejectsWrongName(secure, managers);
  }

  private static ClientBuilder client(String endpoint) {
    return KeelsonClient.builder().endpoints(endpoint).callTimeout(TIMEOUT);
  }

  private static void use(String name, ClientBuilder builder) throws Exception {
    var seen = new CompletableFuture<Object>();
    try (var client = builder.build();
        var watch = client.watches().listen(WatchSpec.key(name), seen::complete);
        var lease = client.leases().keep(TIMEOUT)) {
      client.kv().put(name, "1");
      client.kv().compareAndSet(name, "1", "2");
      seen.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      String value = client.kv().get(name).orElseThrow().text();
      if (!value.equals("2")) {
        throw new AssertionError(name + ": read " + value);
      }
    }
    System.out.println("  " + name + " passed");
  }

  private static void refusesConflict(String endpoint) {
    try (var client = client(endpoint).build()) {
      throw new AssertionError("build() accepted libraries that cannot work");
    } catch (IllegalStateException e) {
      if (!e.getMessage().contains("keelson-client-shaded")) {
        throw e;
      }
      System.out.println("  refused: " + e.getMessage());
    }
  }

  private static void rejectsWrongName(String endpoint, Tls tls) {
    var builder = client(endpoint).tls(tls.serverName("other.invalid"));
    try (var client = builder.callTimeout(Duration.ofMillis(500)).build()) {
      client.kv().get("any");
      throw new AssertionError("accepted a certificate for another host name");
    } catch (KeelsonException expected) {
      System.out.println("  wrong host name rejected: " + expected.getMessage());
    }
  }

  private static Tls managers(Path ca, Path certificate, Path key) throws Exception {
    Certificate own = read(certificate);
    byte[] der = Base64.getMimeDecoder().decode(Files.readString(key).replaceAll("-----.*", ""));
    var privateKey =
        KeyFactory.getInstance(own.getPublicKey().getAlgorithm())
            .generatePrivate(new PKCS8EncodedKeySpec(der));
    var store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setKeyEntry("own", privateKey, new char[0], new Certificate[] {own});
    store.setCertificateEntry("ca", read(ca));
    var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, new char[0]);
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    return Tls.of(keys.getKeyManagers(), trust.getTrustManagers());
  }

  private static Certificate read(Path file) throws Exception {
    try (var in = Files.newInputStream(file)) {
      return CertificateFactory.getInstance("X.509").generateCertificate(in);
    }
  }
}
