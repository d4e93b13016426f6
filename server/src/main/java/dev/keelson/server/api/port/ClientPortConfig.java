package dev.keelson.server.api.port;

import dev.keelson.server.api.call.CallBudget;
import dev.keelson.server.api.call.CallDecorator;
import dev.keelson.server.api.call.StreamTiming;
import dev.keelson.server.config.HttpPolicy;
import dev.keelson.server.config.ServerConfig;
import java.util.List;
import java.util.Optional;

/**
 * How the client port listens.
 *
 * @param addresses at least one
 * @param security of the addresses with TLS; empty if there are none
 * @param eventLoopThreads for all connections and point reads
 * @param readThreads for range reads
 * @param callWarningNanos a unary call that takes longer is logged
 * @param patienceMillis how long a new connection may take for its TLS handshake, and again keep
 *     quiet about what it speaks
 * @param decorator around all calls
 */
public record ClientPortConfig(
    List<ListenAddress> addresses,
    Optional<PortSecurity> security,
    int eventLoopThreads,
    int readThreads,
    ServerConfig.Limits limits,
    ServerConfig.Connections connections,
    long callWarningNanos,
    CallBudget budget,
    StreamTiming streams,
    HttpPolicy http,
    long patienceMillis,
    CallDecorator decorator) {
  private static final long PATIENCE_MILLIS = 10_000;

  public ClientPortConfig {
    addresses = List.copyOf(addresses);
  }

  /** What fits this machine. */
  public static ClientPortConfig of(
      List<ListenAddress> addresses, Optional<PortSecurity> security, ServerConfig config) {
    int processors = Runtime.getRuntime().availableProcessors();
    return new ClientPortConfig(
        addresses,
        security,
        Math.clamp(processors / 2, 1, 16),
        Math.clamp(processors / 2, 2, 16),
        config.limits(),
        config.connections(),
        config.warnings().callNanos(),
        CallBudget.fitting(Runtime.getRuntime().maxMemory(), config.limits().maxRequestBytes()),
        new StreamTiming(config.timing().electionTimeoutMillis()),
        config.http(),
        PATIENCE_MILLIS,
        CallDecorator.NONE);
  }

  /** The same port with something around all calls. */
  public ClientPortConfig with(CallDecorator other) {
    return new ClientPortConfig(
        addresses,
        security,
        eventLoopThreads,
        readThreads,
        limits,
        connections,
        callWarningNanos,
        budget,
        streams,
        http,
        patienceMillis,
        other);
  }
}
