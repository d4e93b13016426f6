package dev.keelson.server.api.gateway;

import static org.awaitility.Awaitility.await;

import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.machine.time.SystemClock;
import dev.keelson.raft.RaftStatus;
import dev.keelson.raft.Role;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.call.CallAudit;
import dev.keelson.server.api.call.CallBudget;
import dev.keelson.server.api.call.CallDecorator;
import dev.keelson.server.api.call.CallEnvironment;
import dev.keelson.server.api.call.CallExecutors;
import dev.keelson.server.api.call.CallGate;
import dev.keelson.server.api.call.CallMeasures;
import dev.keelson.server.api.call.ConnectionMeter;
import dev.keelson.server.api.call.EncodedAnswer;
import dev.keelson.server.api.call.FailureLog;
import dev.keelson.server.api.call.MemoryBudget;
import dev.keelson.server.api.call.OpenStreams;
import dev.keelson.server.api.call.ReadPool;
import dev.keelson.server.api.call.Right;
import dev.keelson.server.api.call.ServiceBinder;
import dev.keelson.server.api.call.SlowCalls;
import dev.keelson.server.api.call.StreamHandler;
import dev.keelson.server.api.call.TestAccess;
import dev.keelson.server.api.call.UnknownMethods;
import dev.keelson.server.api.http.HttpRoutes;
import dev.keelson.server.api.http.JsonStream;
import dev.keelson.server.api.port.EventLoops;
import dev.keelson.server.api.service.FakeReplica;
import dev.keelson.server.api.service.MemoryStore;
import dev.keelson.server.api.service.WatchAnswer;
import dev.keelson.server.config.HttpPolicy;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** One handler of streams behind the gateway, on one event loop. */
final class GatewayPort implements AutoCloseable {
  static final int MAX_MESSAGE_BYTES = 1_000;

  final MemoryBudget memoryBudget = new MemoryBudget(CallBudget.DEFAULT);
  final OpenStreams streams;
  volatile RaftStatus status = FakeReplica.status(Role.LEADER, FakeReplica.MEMBER);
  private final EventLoops loops = EventLoops.start(1, TestAccess.NO_BUGS);
  private final ReadPool readPool;
  private final Channel server;

  private GatewayPort(ApiMethod.Draft<WatchRequest, WatchResponse> draft) {
    Supplier<RaftStatus> statusNow = () -> status;
    streams = new OpenStreams(statusNow, () -> 0, 1_000);
    var store = new MemoryStore();
    readPool = new ReadPool(1, 1, store::openView, TestAccess.NO_BUGS);
    var environment =
        new CallEnvironment(
            new CallGate(statusNow, 1, () -> false),
            memoryBudget,
            readPool,
            new FailureLog(new SystemClock(), (thread, cause) -> {}),
            new SlowCalls(new SystemClock(), Long.MAX_VALUE),
            streams,
            new CallMeasures(),
            TestAccess.OFF,
            MAX_MESSAGE_BYTES);
    List<ApiMethod<?, ?>> api = List.of(draft.path("watch").needs(Right.KEYS));
    var gateway =
        new JsonGateway(
            api,
            new ServiceBinder(environment, CallDecorator.NONE, CallAudit.NONE).bind(api),
            new UnknownMethods(Set.of()),
            new CallExecutors(store::openView),
            environment);
    var routes = new HttpRoutes(Map.of(), Map.of("/v3/", gateway), HttpPolicy.OPEN, () -> true);
    server =
        new ServerBootstrap()
            .group(loops.group())
            .channel(loops.channelType())
            .childOption(ChannelOption.SO_SNDBUF, 64 << 10)
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    ConnectionMeter.install(channel, memoryBudget, false);
                    routes.serve(channel.pipeline());
                  }
                })
            .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .syncUninterruptibly()
            .channel();
  }

  static GatewayPort serving(StreamHandler<WatchRequest, WatchResponse> handler) {
    return new GatewayPort(ApiMethod.stream(WatchGrpc.getWatchMethod(), handler));
  }

  /** With answers that come encoded, as those of the member's own watches. */
  static GatewayPort servingEncoded(StreamHandler<WatchRequest, WatchAnswer> handler) {
    return new GatewayPort(
        ApiMethod.stream(
            WatchGrpc.getWatchMethod(),
            _ -> {
              throw new AssertionError("a connection is served encoded answers");
            },
            EncodedAnswer.<WatchAnswer>marshaller(),
            handler));
  }

  int number() {
    return ((InetSocketAddress) server.localAddress()).getPort();
  }

  JsonStream open(String... headers) throws IOException {
    return JsonStream.open(number(), "/v3/watch", headers);
  }

  @Override
  public void close() {
    server.close().syncUninterruptibly();
    try {
      await("all memory is released")
          .pollDelay(Duration.ZERO)
          .until(memoryBudget::usedBytes, used -> used == 0);
    } finally {
      loops.close();
      readPool.close();
    }
  }
}
