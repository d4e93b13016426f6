package dev.keelson.tls;

import io.netty.internal.tcnative.Buffer;
import io.netty.internal.tcnative.CertificateVerifier;
import io.netty.internal.tcnative.Library;
import io.netty.internal.tcnative.SSL;
import io.netty.internal.tcnative.SSLContext;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;

/**
 * TLS by OpenSSL for the connections of a short program. The JDK's takes several times as long as
 * the rest of a command, nearly all of it to start. Where anything is unusual, this fails without a
 * reason that a user could read, and the JDK's is to be asked. Thread-safe.
 */
final class OpenSslSockets {
  private static final int MAX_CHAIN = 10;
  private static final int LINE_LENGTH = 64;
  private static final String[] PROTOCOLS = {"h2"};

  private final Optional<Authorities> authorities;
  private final Optional<Own> own;

  /** Who may have signed the servers' certificates, and the servers that they are known for. */
  private record Authorities(SourceFile file, KnownServers known) {}

  /** A certificate chain and its key, as OpenSSL has them. Kept until the program ends. */
  private record Own(long chain, long key) {}

  private OpenSslSockets(Optional<Authorities> authorities, Optional<Own> own) {
    this.authorities = authorities;
    this.own = own;
  }

  /**
   * Loads the library of Netty's OpenSSL. Returns false where Netty does so itself: a second copy
   * would take the functions of the first.
   */
  @SuppressWarnings("IllegalCatch") // the library declares no less
  static boolean load() {
    if (System.getProperty("java.class.path", "").contains("netty-handler")) {
      return false;
    }
    String machine = System.getProperty("os.arch", "").equals("aarch64") ? "aarch_64" : "x86_64";
    try {
      return Library.initialize("netty_tcnative_linux_" + machine, null);
    } catch (Exception | LinkageError e) {
      return false; // it is not installed, or made for another system
    }
  }

  /**
   * Reads the files, once the library is loaded.
   *
   * @param authorities who may have signed the servers' certificates; anybody if empty
   * @param home where the user's files are
   * @return empty if OpenSSL cannot use them
   */
  static Optional<OpenSslSockets> open(
      Optional<Path> authorities, Optional<CertificateFiles> own, Path home) {
    try {
      Optional<Authorities> trusted = Optional.empty();
      if (authorities.isPresent()) {
        var file = SourceFile.read(authorities.get());
        var known = KnownServers.read(home, file.bytes(), InstantSource.system());
        if (!known.any()) {
          var unused = Certificates.read(file); // fails early if it is damaged
        }
        trusted = Optional.of(new Authorities(file, known));
      }
      Optional<Own> shown = own.isPresent() ? Optional.of(read(own.get())) : Optional.empty();
      var sockets = new OpenSslSockets(trusted, shown);
      // Fails if the key does not belong to the certificate.
      sockets.session(new PlainTrust.Server("", false)).close();
      return Optional.of(sockets);
    } catch (TlsException | IOException e) {
      return Optional.empty();
    }
  }

  private static Own read(CertificateFiles files) throws TlsException, IOException {
    var chain = new StringBuilder();
    for (PemPart part : PemFile.parse(SourceFile.read(files.certificate()))) {
      if (part.isDer() || part.label().equals("CERTIFICATE")) {
        chain.append(pem("CERTIFICATE", part));
      }
    }
    var file = SourceFile.read(files.key());
    for (PemPart part : PemFile.parse(file)) {
      if (part.label().endsWith("PRIVATE KEY") && !part.isEncrypted()) {
        return own(chain.toString(), pem(part.label(), part));
      }
    }
    throw file.fault("holds no key that OpenSSL takes");
  }

  private static String pem(String label, PemPart part) {
    String lines =
        Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'}).encodeToString(part.content());
    return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
  }

  @SuppressWarnings("IllegalCatch") // the library declares no less
  private static Own own(String chain, String key) throws IOException {
    try {
      return new Own(SSL.parseX509Chain(memory(chain)), SSL.parsePrivateKey(memory(key), null));
    } catch (Exception e) {
      throw new IOException(e);
    }
  }

  private static long memory(String text) throws Exception {
    byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
    var direct = ByteBuffer.allocateDirect(bytes.length).put(bytes);
    long memory = SSL.newMemBIO();
    int unused = SSL.bioWrite(memory, Buffer.address(direct), bytes.length);
    return memory;
  }

  /** Speaks TLS over a connected socket; the handshake is done when this returns. */
  Socket over(Socket connected, String host) throws IOException {
    var server =
        isAddress(host)
            ? new PlainTrust.Server(connected.getInetAddress().getHostAddress(), true)
            : new PlainTrust.Server(host.toLowerCase(Locale.ROOT), false);
    return OpenSslSocket.over(connected, session(server));
  }

  private static boolean isAddress(String host) {
    return host.indexOf(':') >= 0 || host.chars().allMatch(c -> c == '.' || Character.isDigit(c));
  }

  @SuppressWarnings("IllegalCatch") // the library declares no less
  private OpenSslSession session(PlainTrust.Server server) throws IOException {
    try {
      long context =
          SSLContext.make(SSL.SSL_PROTOCOL_TLSV1_2 | SSL.SSL_PROTOCOL_TLSV1_3, SSL.SSL_MODE_CLIENT);
      SSLContext.setAlpnProtos(context, PROTOCOLS, SSL.SSL_SELECTOR_FAILURE_NO_ADVERTISE);
      SSLContext.setCertVerifyCallback(context, new Verifier(authorities, server));
      SSLContext.setVerify(context, SSL.SSL_CVERIFY_REQUIRED, MAX_CHAIN);
      long ssl = SSL.newSSL(context, false);
      var session = new OpenSslSession(context, ssl);
      if (own.isPresent()) {
        SSL.setKeyMaterial(ssl, own.get().chain(), own.get().key());
      }
      if (!server.isAddress() && !server.host().isEmpty()) {
        SSL.setTlsExtHostName(ssl, server.host());
      }
      return session;
    } catch (Exception e) {
      throw new IOException(e);
    }
  }

  /** Called during the handshake. */
  private static final class Verifier extends CertificateVerifier {
    private final Optional<Authorities> authorities;
    private final PlainTrust.Server server;

    Verifier(Optional<Authorities> authorities, PlainTrust.Server server) {
      this.authorities = authorities;
      this.server = server;
    }

    @Override
    public int verify(long ssl, byte[][] chain, String authentication) {
      try {
        if (authorities.isPresent()) {
          verify(authorities.get(), chain);
        }
        return X509_V_OK;
      } catch (TlsException | GeneralSecurityException | RuntimeException e) {
        return X509_V_ERR_UNSPECIFIED;
      }
    }

    private void verify(Authorities trusted, byte[][] chain)
        throws TlsException, GeneralSecurityException {
      // Several members may be dialled at a time.
      synchronized (trusted.known()) {
        if (!trusted.known().knows(server.host(), chain)) {
          var trust = new PlainTrust(Certificates.read(trusted.file()), server);
          trusted.known().add(server.host(), chain, trust.check(chain));
        }
      }
    }
  }
}
