package dev.keelson.tls;

import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/**
 * A chain and the trusted certificates, and the verdicts of real handshakes on them. A verdict is
 * {@link #OK} or the failure. The side that presents the chain does not examine it.
 *
 * @param host the host that a client dials
 */
record ChainCase(List<byte[]> trusted, List<byte[]> chain, KeyPair keys, String host) {
  static final String OK = "ok";

  /** Writes ca.crt, chain.crt and chain.key. */
  CertificateFiles write(Path directory) throws IOException {
    Files.createDirectories(directory);
    Files.writeString(directory.resolve("ca.crt"), pem(trusted));
    return new CertificateFiles(
        Files.writeString(directory.resolve("chain.crt"), pem(chain)),
        Files.writeString(
            directory.resolve("chain.key"),
            KeyedCertificate.pem("PRIVATE KEY", keys.getPrivate().getEncoded())));
  }

  static String pem(List<byte[]> certificates) {
    return certificates.stream()
        .map(der -> KeyedCertificate.pem("CERTIFICATE", der))
        .collect(Collectors.joining());
  }

  private OwnKeyManager presenter() {
    var certificates = chain.stream().map(this::unparsed).toList();
    return new OwnKeyManager(Optional.of(new KeyedCertificate(keys.getPrivate(), certificates)));
  }

  private X509Certificate unparsed(byte[] der) {
    return new UnparsedCertificate(der, keys.getPublic());
  }

  SslContext client(String protocol) throws SSLException {
    return SslContextBuilder.forClient()
        .sslProvider(SslProvider.JDK)
        .protocols(protocol)
        .keyManager(presenter())
        .trustManager(InsecureTrustManagerFactory.INSTANCE)
        .endpointIdentificationAlgorithm(null)
        .build();
  }

  /** A member verifies the chain as a client's. The client reconnects once, as gRPC would. */
  String verdictOfListener(TlsContexts member, String protocol) throws SSLException {
    String verdict = "";
    for (int attempt = 0; attempt < 2 && isWorthRetrying(verdict); attempt++) {
      try (var handshake =
          new HandshakeInMemory(client(protocol), "127.0.0.1", member.listening(), "127.0.0.1")) {
        verdict =
            handshake.isDone()
                ? OK
                : "failed: " + handshake.serverFault() + handshake.clientFault();
      }
    }
    return verdict;
  }

  /** A member verifies the chain as a peer's that it has dialled, and redials once. */
  String verdictOfDialler(TlsContexts member, String protocol) throws SSLException {
    var server =
        SslContextBuilder.forServer(presenter())
            .sslProvider(SslProvider.JDK)
            .protocols(protocol)
            .trustManager(InsecureTrustManagerFactory.INSTANCE)
            .build();
    String verdict = "";
    for (int attempt = 0; attempt < 2 && isWorthRetrying(verdict); attempt++) {
      try (var handshake = new HandshakeInMemory(member.dialling(), host, server, "127.0.0.1")) {
        verdict =
            handshake.isDone()
                ? OK
                : "failed: " + handshake.clientFault() + handshake.serverFault();
      }
    }
    return verdict;
  }

  /** Only the engine's own rejections are retried, never the verifier's. */
  private static boolean isWorthRetrying(String verdict) {
    return !verdict.equals(OK) && !verdict.contains("CertificateException");
  }

  /** A command verifies the chain as a server's. */
  String verdictOfCommand(TlsSockets command) throws IOException, GeneralSecurityException {
    var context = SSLContext.getInstance("TLS");
    context.init(
        new KeyManager[] {presenter()},
        InsecureTrustManagerFactory.INSTANCE.getTrustManagers(),
        null);
    var loopback = InetAddress.getLoopbackAddress();
    try (var listener = context.getServerSocketFactory().createServerSocket(0, 1, loopback);
        var plain = new Socket(loopback, listener.getLocalPort())) {
      var accepted = listener.accept();
      var server =
          new FutureTask<>(
              () -> {
                try (accepted) {
                  return accepted.getInputStream().read();
                }
              });
      new Thread(server, "tls-test-server").start();
      plain.setSoTimeout(60_000);
      try {
        command.over(plain, host, listener.getLocalPort());
        return OK;
      } catch (IOException e) {
        return "failed: " + e.getMessage();
      }
    }
  }
}
