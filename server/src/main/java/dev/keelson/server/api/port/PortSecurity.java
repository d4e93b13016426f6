package dev.keelson.server.api.port;

import dev.keelson.tls.TlsContexts;
import io.netty.handler.ssl.SslContext;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * TLS of the listeners that have it.
 *
 * @param contexts makes the one for the next connection
 * @param certificateUsers whether a client's certificate names a user (AU22, AU27)
 * @param problem a file that cannot be used, or a certificate that has expired
 */
public record PortSecurity(
    Supplier<SslContext> contexts, boolean certificateUsers, Supplier<Optional<String>> problem) {

  /** What a TLS client may agree on, the preferred one first. */
  public static final List<String> PROTOCOLS = List.of("h2", "http/1.1");

  public static PortSecurity of(TlsContexts contexts, boolean certificateUsers) {
    return new PortSecurity(contexts::listening, certificateUsers, contexts::problem);
  }
}
