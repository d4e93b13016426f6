package dev.keelson.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;

/** A handshake of two contexts, without sockets. */
final class HandshakeInMemory implements AutoCloseable {
  private final SslHandler dialled;
  private final SslHandler accepted;
  private final EmbeddedChannel client;
  private final EmbeddedChannel server;
  private Optional<Throwable> clientFailure = Optional.empty();
  private Optional<Throwable> serverFailure = Optional.empty();

  /**
   * Runs it to its end.
   *
   * @param host that the client dials
   * @param remote where the server sees it come from
   */
  HandshakeInMemory(SslContext dialling, String host, SslContext listening, String remote) {
    dialled = dialling.newHandler(ByteBufAllocator.DEFAULT, host, 2380);
    accepted = listening.newHandler(ByteBufAllocator.DEFAULT, remote, 40_000);
    server = new EmbeddedChannel(accepted);
    client = new EmbeddedChannel(dialled);
    boolean moves = true;
    while (moves) {
      boolean clientMoved = clientSpeaks();
      moves = serverSpeaks() || clientMoved;
    }
  }

  static HandshakeInMemory between(TlsContexts client, TlsContexts server) {
    return new HandshakeInMemory(client.dialling(), "127.0.0.1", server.listening(), "127.0.0.1");
  }

  private boolean clientSpeaks() {
    var said = pass(client, server);
    serverFailure = serverFailure.or(() -> said.heard);
    return said.any;
  }

  private boolean serverSpeaks() {
    var said = pass(server, client);
    clientFailure = clientFailure.or(() -> said.heard);
    return said.any;
  }

  /** Whether anything was said, and what the other side could not bear. */
  private record Said(boolean any, Optional<Throwable> heard) {}

  private static Said pass(EmbeddedChannel from, EmbeddedChannel to) {
    Object message = from.readOutbound();
    if (message == null || !to.isOpen()) {
      ReferenceCountUtil.release(message);
      return new Said(message != null, Optional.empty());
    }
    try {
      to.writeInbound(message);
      return new Said(true, Optional.empty());
    } catch (DecoderException e) {
      return new Said(true, Optional.ofNullable(e.getCause()));
    }
  }

  /** Whether both sides are content. */
  boolean isDone() {
    return dialled.handshakeFuture().isSuccess()
        && accepted.handshakeFuture().isSuccess()
        && clientFailure.isEmpty()
        && serverFailure.isEmpty();
  }

  /** All that the server's failure says, with its causes. */
  String serverFault() {
    return text(serverFailure.or(() -> Optional.ofNullable(accepted.handshakeFuture().cause())));
  }

  String clientFault() {
    return text(clientFailure.or(() -> Optional.ofNullable(dialled.handshakeFuture().cause())));
  }

  private static String text(Optional<Throwable> failure) {
    var text = new StringBuilder();
    for (var cause = failure.orElse(null); cause != null; cause = cause.getCause()) {
      text.append(cause).append('\n');
    }
    return text.toString();
  }

  String protocol() {
    return accepted.engine().getSession().getProtocol();
  }

  String cipherSuite() {
    return accepted.engine().getSession().getCipherSuite();
  }

  Optional<String> applicationProtocol() {
    return Optional.ofNullable(accepted.applicationProtocol());
  }

  /** What the server has shown. */
  X509Certificate shown() {
    try {
      return (X509Certificate) dialled.engine().getSession().getPeerCertificates()[0];
    } catch (SSLPeerUnverifiedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    client.finishAndReleaseAll();
    server.finishAndReleaseAll();
  }
}
