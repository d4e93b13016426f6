package dev.keelson.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ImmediateExecutor;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSessionContext;
import org.jspecify.annotations.Nullable;

/** Creates each handler with the engine that {@link EngineChoice} selects for the remote host. */
final class TwoEngineContext extends SslContext {
  private final SslContext boringSsl;
  private final LazyContext jdkSource;
  private final EngineChoice choice;
  private @Nullable SslContext jdk;

  /** Most members never need the JDK's engine, which takes time and memory to load. */
  @FunctionalInterface
  interface LazyContext {
    SslContext create() throws TlsException;
  }

  TwoEngineContext(SslContext boringSsl, LazyContext jdkSource, EngineChoice choice) {
    this.boringSsl = boringSsl;
    this.jdkSource = jdkSource;
    this.choice = choice;
  }

  SslContext boringSsl() {
    return boringSsl;
  }

  private synchronized SslContext jdk() {
    if (jdk == null) {
      try {
        jdk = jdkSource.create();
      } catch (TlsException e) {
        jdk = boringSsl; // The JDK has none of the configured cipher suites.
      }
    }
    return jdk;
  }

  private SslHandler observed(String host, Function<SslContext, SslHandler> create) {
    boolean withJdk = choice.usesJdk(host);
    var handler = create.apply(withJdk ? jdk() : boringSsl);
    var unused =
        handler
            .handshakeFuture()
            .addListener(
                result -> {
                  if (!result.isSuccess()) {
                    choice.failed(host, withJdk, result.cause());
                  } else if (withJdk) {
                    succeeded(host, handler.engine());
                  }
                });
    return handler;
  }

  private void succeeded(String host, SSLEngine engine) {
    try {
      choice.succeededWithJdk(host, (X509Certificate) engine.getSession().getPeerCertificates()[0]);
    } catch (SSLPeerUnverifiedException ignored) {
      // Without a certificate, either engine works.
    }
  }

  @Override
  protected SslHandler newHandler(ByteBufAllocator alloc, boolean startTls) {
    return newHandler(alloc, startTls, ImmediateExecutor.INSTANCE);
  }

  @Override
  protected SslHandler newHandler(ByteBufAllocator alloc, boolean startTls, Executor executor) {
    return observed("", context -> context.newHandler(alloc, executor));
  }

  @Override
  protected SslHandler newHandler(ByteBufAllocator alloc, String host, int port, boolean startTls) {
    return newHandler(alloc, host, port, startTls, ImmediateExecutor.INSTANCE);
  }

  @Override
  protected SslHandler newHandler(
      ByteBufAllocator alloc, String host, int port, boolean startTls, Executor executor) {
    return observed(
        isClient() ? host + ":" + port : host,
        context -> context.newHandler(alloc, host, port, executor));
  }

  /** The handshake of a bare engine, as gRPC uses, cannot be observed, so it must not fail. */
  @Override
  public SSLEngine newEngine(ByteBufAllocator alloc) {
    return jdk().newEngine(alloc);
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator alloc, String host, int port) {
    return jdk().newEngine(alloc, host, port);
  }

  @Override
  public boolean isClient() {
    return boringSsl.isClient();
  }

  @Override
  public List<String> cipherSuites() {
    return boringSsl.cipherSuites();
  }

  @Override
  @SuppressWarnings("deprecation")
  public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return boringSsl.applicationProtocolNegotiator();
  }

  @Override
  public SSLSessionContext sessionContext() {
    return boringSsl.sessionContext();
  }
}
