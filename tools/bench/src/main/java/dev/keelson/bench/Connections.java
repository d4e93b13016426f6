package dev.keelson.bench;

import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.StatusRequest;
import dev.keelson.api.etcdserverpb.StatusResponse;
import dev.keelson.api.net.Hosts;
import dev.keelson.api.net.HttpsProxy;
import dev.keelson.tls.TlsContexts;
import dev.keelson.tls.TlsException;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The event loops and the open connections. Connection {@code i} always uses loop {@code i %
 * loops}.
 */
final class Connections implements AutoCloseable {
  private static final int CONNECT_SECONDS = 10;
  private static final int MAX_ANSWER_BYTES = 64 << 20;
  private static final int FLOW_CONTROL_WINDOW_BYTES = 1 << 20;

  private final List<EventLoopGroup> loops = new ArrayList<>();
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final List<String> versions = new ArrayList<>();
  private final Optional<SslContext> tls;

  private Connections(int threads, Optional<SslContext> tls) {
    this.tls = tls;
    var factory = Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
    for (int i = 0; i < threads; i++) {
      var threadFactory = new DefaultThreadFactory("keelson-bench-" + i, true);
      loops.add(new MultiThreadIoEventLoopGroup(1, threadFactory, factory));
    }
  }

  /** Opens all connections of a plan and waits until each has answered once. */
  static Connections open(LoadPlan plan) throws BenchException, InterruptedException {
    var connections = new Connections(plan.threads(), tls(plan));
    try {
      var endpoints =
          plan.leaderOnly() ? List.of(connections.leader(plan.endpoints())) : plan.endpoints();
      for (int i = 0; i < plan.connections(); i++) {
        connections.connect(endpoints.get(i % endpoints.size()));
      }
      for (var status : connections.statuses(endpoints)) {
        if (!connections.versions.contains(status.getVersion())) {
          connections.versions.add(status.getVersion());
        }
      }
      return connections;
    } catch (BenchException | InterruptedException | RuntimeException e) {
      connections.close();
      throw e;
    }
  }

  private static Optional<SslContext> tls(LoadPlan plan) throws BenchException {
    if (plan.tls().isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(TlsContexts.open(plan.tls().get(), List.of("h2")).diallingNatively());
    } catch (TlsException e) {
      throw new BenchException(String.valueOf(e.getMessage()));
    }
  }

  int count() {
    return channels.size();
  }

  int loops() {
    return loops.size();
  }

  EventLoop loop(int number) {
    return loops.get(number).next();
  }

  Channel channel(int connection) {
    return channels.get(connection);
  }

  /** The distinct versions of the servers, in the order of the endpoints. */
  List<String> versions() {
    return List.copyOf(versions);
  }

  private Endpoint leader(List<Endpoint> endpoints) throws BenchException, InterruptedException {
    for (var endpoint : endpoints) {
      connect(endpoint);
    }
    var statuses = statuses(endpoints);
    channels.forEach(ManagedChannel::shutdownNow);
    channels.clear();
    for (int i = 0; i < endpoints.size(); i++) {
      var status = statuses.get(i);
      if (status.getLeader() != 0 && status.getLeader() == status.getHeader().getMemberId()) {
        return endpoints.get(i);
      }
    }
    throw new BenchException("none of " + endpoints + " is the leader");
  }

  private static NettyChannelBuilder channelTo(Endpoint endpoint) throws BenchException {
    var proxy = HttpsProxy.of(System.getenv());
    if (proxy.appliesTo(endpoint.host(), endpoint.port())) {
      return NettyChannelBuilder.forTarget(Hosts.grpcTarget(endpoint.toString()))
          .proxyDetector(proxy);
    }
    var address = new InetSocketAddress(endpoint.host(), endpoint.port());
    if (address.isUnresolved()) {
      throw new BenchException("cannot resolve host " + endpoint.host());
    }
    return NettyChannelBuilder.forAddress(address);
  }

  private void connect(Endpoint endpoint) throws BenchException {
    var builder =
        channelTo(endpoint)
            .eventLoopGroup(loops.get(channels.size() % loops.size()))
            .channelType(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class)
            .directExecutor()
            .disableRetry()
            .disableServiceConfigLookUp()
            .maxTraceEvents(0)
            .maxInboundMessageSize(MAX_ANSWER_BYTES)
            .flowControlWindow(FLOW_CONTROL_WINDOW_BYTES);
    tls.ifPresentOrElse(builder::sslContext, builder::usePlaintext);
    channels.add(builder.build());
  }

  /** The status from every connection, in order; all are asked at once. */
  private List<StatusResponse> statuses(List<Endpoint> endpoints)
      throws BenchException, InterruptedException {
    var asked = new ArrayList<Future<StatusResponse>>();
    for (var channel : channels) {
      asked.add(
          MaintenanceGrpc.newFutureStub(channel)
              .withDeadlineAfter(CONNECT_SECONDS, TimeUnit.SECONDS)
              .status(StatusRequest.getDefaultInstance()));
    }
    var statuses = new ArrayList<StatusResponse>();
    for (int i = 0; i < asked.size(); i++) {
      try {
        statuses.add(asked.get(i).get());
      } catch (ExecutionException e) {
        throw new BenchException(
            "no response from " + endpoints.get(i % endpoints.size()) + ": " + reason(e));
      }
    }
    return statuses;
  }

  private static String reason(ExecutionException failure) {
    var status = Status.fromThrowable(failure);
    var cause = status.getCause();
    String detail = cause == null ? status.getDescription() : cause.getMessage();
    return status.getCode() + (detail == null ? "" : ", " + detail);
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    var stopped =
        loops.stream().map(loop -> loop.shutdownGracefully(0, 1, TimeUnit.SECONDS)).toList();
    stopped.forEach(loop -> loop.awaitUninterruptibly(5, TimeUnit.SECONDS));
  }
}
