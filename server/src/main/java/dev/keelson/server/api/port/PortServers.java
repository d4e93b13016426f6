package dev.keelson.server.api.port;

import dev.keelson.machine.time.Clock;
import dev.keelson.server.config.ServerConfig;
import io.grpc.Server;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalNettyServerBuilder;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gRPC library's servers of one port, which keep its connections; no call reaches them. The
 * library gives all addresses of a server the same protocols, so that each kind of listener has
 * one. They share the event loops.
 */
final class PortServers {
  private static final Logger log = LoggerFactory.getLogger(PortServers.class);

  /** What etcd's gRPC library takes on top of max-request-bytes (P1). */
  static final int MESSAGE_OVERHEAD_BYTES = 512 << 10;

  private static final int FLOW_CONTROL_WINDOW_BYTES = 2 << 20;
  private static final int MAX_METADATA_BYTES = 64 << 10;
  private static final int ACCEPT_BACKLOG = 1_024;

  /** Streams that one connection may reset within the window below: cancelling is cheap to do. */
  private static final int MAX_RESETS = 10_000;

  private static final int RESET_WINDOW_SECONDS = 10;

  private final ServerConfig.Limits limits;
  private final ServerConfig.Connections connections;
  private final EventLoops loops;
  private final Function<ListenAddress.Kind, ClientProtocols> protocols;
  private final Clock clock;
  private final List<Server> servers = new ArrayList<>();

  /** Those of Unix sockets, to be removed in the end. */
  private final List<Path> files = new ArrayList<>();

  /**
   * Servers that do not listen yet.
   *
   * @param protocols makes what one kind of listener speaks
   */
  PortServers(
      ServerConfig.Limits limits,
      ServerConfig.Connections connections,
      EventLoops loops,
      Function<ListenAddress.Kind, ClientProtocols> protocols,
      Clock clock) {
    this.limits = limits;
    this.connections = connections;
    this.loops = loops;
    this.protocols = protocols;
    this.clock = clock;
  }

  /** Serves at these addresses from now on. */
  void listen(List<ListenAddress> addresses) throws IOException {
    var kinds = new LinkedHashMap<ListenAddress.Kind, List<SocketAddress>>();
    for (var address : addresses) {
      kinds.computeIfAbsent(address.kind(), _ -> new ArrayList<>()).add(prepared(address.socket()));
    }
    for (var kind : kinds.entrySet()) {
      var server = server(kind.getKey(), kind.getValue());
      servers.add(server);
      server.start();
    }
  }

  private SocketAddress prepared(SocketAddress address) throws IOException {
    if (address instanceof UnixDomainSocketAddress unix) {
      SocketFiles.clear(unix.getPath());
      files.add(unix.getPath());
      return loops.fileAddress(unix.getPath());
    }
    return address;
  }

  private Server server(ListenAddress.Kind kind, List<SocketAddress> addresses) {
    var builder = builder(addresses, protocols.apply(kind));
    if (kind.isFile()) {
      builder
          .channelType(loops.fileChannelType())
          // Takes back what the library sets: Netty would warn of it for every connection.
          .withChildOption(ChannelOption.SO_KEEPALIVE, null);
    } else {
      builder.channelType(loops.channelType()).withChildOption(ChannelOption.TCP_NODELAY, true);
      if (connections.reusePort()) {
        builder.withOption(loops.reusePort(), true);
      }
    }
    return builder.build();
  }

  private NettyServerBuilder builder(List<SocketAddress> addresses, ClientProtocols protocols) {
    var builder =
        NettyServerBuilder.forAddress(
            addresses.getFirst(),
            InternalNettyServerCredentials.create(new KeptAlive(protocols, connections)));
    addresses.stream().skip(1).forEach(builder::addListenAddress);
    builder
        .bossEventLoopGroup(loops.group())
        .workerEventLoopGroup(loops.group())
        .withOption(ChannelOption.SO_BACKLOG, ACCEPT_BACKLOG)
        .directExecutor()
        // The sniffer has a timeout of its own, and HTTP/1.1 never completes gRPC's handshake.
        .handshakeTimeout(Long.MAX_VALUE, TimeUnit.MILLISECONDS)
        .flowControlWindow(FLOW_CONTROL_WINDOW_BYTES)
        .maxInboundMetadataSize(MAX_METADATA_BYTES)
        .maxConcurrentCallsPerConnection(limits.maxConcurrentStreams())
        .maxRstFramesPerWindow(MAX_RESETS, RESET_WINDOW_SECONDS)
        .permitKeepAliveTime(connections.leastPingNanos(), TimeUnit.NANOSECONDS)
        // API servers and shells ping every few seconds, with no call under way too.
        .permitKeepAliveWithoutCalls(true)
        .keepAliveTime(Long.MAX_VALUE, TimeUnit.NANOSECONDS); // never: ClientKeepAlive does it
    InternalNettyServerBuilder.setStatsEnabled(builder, false);
    InternalNettyServerBuilder.setTracingEnabled(builder, false);
    return builder;
  }

  /** Adds the keepalive to each connection. */
  private record KeptAlive(ProtocolNegotiator protocols, ServerConfig.Connections connections)
      implements ProtocolNegotiator {
    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
      ClientKeepAlive.install(grpc, connections);
      return protocols.newHandler(grpc);
    }

    @Override
    public AsciiString scheme() {
      return protocols.scheme();
    }

    @Override
    public void close() {
      protocols.close();
    }
  }

  /** In the order in which they were opened, with the ports that were taken. */
  List<SocketAddress> addresses() {
    return servers.stream()
        .<SocketAddress>flatMap(server -> server.getListenSockets().stream())
        .toList();
  }

  /** Takes no more calls; those under way go on. */
  void shutdown() {
    servers.forEach(Server::shutdown);
    files.forEach(PortServers::remove);
    files.clear();
  }

  private static void remove(Path file) {
    try {
      SocketFiles.remove(file);
    } catch (IOException e) {
      log.warn(
          "failed to remove the socket file {}; it will be removed at the next start", file, e);
    }
  }

  /** Takes no more calls, and ends those under way. */
  void shutdownNow() {
    servers.forEach(Server::shutdownNow);
  }

  /** Waits for the end of all connections; false if that takes longer. */
  boolean awaitTermination(long millis) throws InterruptedException {
    long end = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    boolean terminated = true;
    for (var server : servers) {
      terminated &= server.awaitTermination(end - clock.nanoTime(), TimeUnit.NANOSECONDS);
    }
    return terminated;
  }
}
