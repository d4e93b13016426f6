package dev.keelson.server.api.call;

import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.machine.testing.ManualClock;
import dev.keelson.machine.time.SystemClock;
import dev.keelson.raft.RaftStatus;
import dev.keelson.raft.Role;
import dev.keelson.server.api.grpc.GrpcConnection;
import dev.keelson.server.api.grpc.GrpcMethods;
import dev.keelson.server.api.grpc.ShedClients;
import dev.keelson.server.api.port.EventLoops;
import dev.keelson.server.api.service.FakeReplica;
import dev.keelson.server.api.service.MemoryStore;
import dev.keelson.server.replication.replica.RecordingReplica;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** One handler of streams on real connections, on one event loop. */
public final class StreamPort implements AutoCloseable {
  public static final int MAX_MESSAGE_BYTES = 1_000;
  static final long ELECTION_TIMEOUT_MILLIS = 1_000;

  private final ManualClock clock = new ManualClock();
  final CallMeasures measures = new CallMeasures();
  public final OpenStreams streams;
  public volatile RaftStatus status;
  private final EventLoops loops = EventLoops.start(1, TestAccess.NO_BUGS);
  private final ReadPool readPool;
  private final Server server;
  final ManagedChannel channel;
  final MemoryBudget memoryBudget;
  final CallEnvironment environment;

  public StreamPort(CallBudget budget, StreamHandler<WatchRequest, WatchResponse> handler) {
    this(budget, watch(handler), FakeReplica.status(Role.LEADER, FakeReplica.MEMBER));
  }

  StreamPort(CallBudget budget, ApiMethod<?, ?> method) {
    this(budget, method, FakeReplica.status(Role.LEADER, FakeReplica.MEMBER));
  }

  private StreamPort(CallBudget budget, ApiMethod<?, ?> method, RaftStatus initial) {
    memoryBudget = new MemoryBudget(budget);
    status = initial;
    Supplier<RaftStatus> statusNow = () -> status;
    streams = new OpenStreams(statusNow, clock, ELECTION_TIMEOUT_MILLIS);
    var store = new MemoryStore();
    readPool = new ReadPool(1, 1, store::openView, TestAccess.NO_BUGS);
    environment =
        new CallEnvironment(
            new CallGate(statusNow, 1, () -> false),
            memoryBudget,
            readPool,
            new FailureLog(new SystemClock(), (thread, cause) -> {}),
            new SlowCalls(new SystemClock(), Long.MAX_VALUE),
            streams,
            measures,
            TestAccess.OFF,
            MAX_MESSAGE_BYTES);
    var executor = new EventLoopExecutor(loops.group().next(), store::openView);
    var service =
        new ServiceBinder(environment, CallDecorator.NONE, CallAudit.NONE)
            .bind(List.of(method))
            .getFirst();
    server =
        NettyServerBuilder.forAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                InternalNettyServerCredentials.create(
                    new Connections(
                        GrpcMethods.of(List.of(service), new UnknownMethods(Set.of())),
                        environment,
                        Attributes.newBuilder().set(ServiceBinder.EXECUTOR, executor).build())))
            .channelType(loops.channelType())
            .bossEventLoopGroup(loops.group())
            .workerEventLoopGroup(loops.group())
            .directExecutor()
            .flowControlWindow(64 << 10)
            .build();
    try {
      server.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
            .usePlaintext()
            .flowControlWindow(64 << 10)
            .directExecutor()
            .build();
  }

  private static ApiMethod<?, ?> watch(StreamHandler<WatchRequest, WatchResponse> handler) {
    return ApiMethod.stream(WatchGrpc.getWatchMethod(), handler).needs(Right.KEYS);
  }

  public static StreamPort serving(StreamHandler<WatchRequest, WatchResponse> handler) {
    return new StreamPort(CallBudget.DEFAULT, handler);
  }

  /** Of a member that has not found its leader yet. */
  public static StreamPort starting(StreamHandler<WatchRequest, WatchResponse> handler) {
    return new StreamPort(CallBudget.DEFAULT, watch(handler), FakeReplica.status(Role.FOLLOWER, 0));
  }

  public StreamClient open() {
    return open(new Metadata());
  }

  public StreamClient open(Metadata headers) {
    ClientCall<WatchRequest, WatchResponse> call =
        channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
    return new StreamClient(call, headers);
  }

  public void passSeconds(long seconds) {
    clock.advance(TimeUnit.SECONDS.toNanos(seconds));
  }

  @Override
  public void close() {
    channel.shutdownNow();
    server.shutdownNow();
    readPool.close();
    loops.close();
  }

  /** Plain ones, whose calls are framed as those of the client port are. */
  private record Connections(GrpcMethods methods, CallEnvironment environment, Attributes client)
      implements InternalProtocolNegotiator.ProtocolNegotiator {
    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
      var clock = new SystemClock();
      var shed = new ShedClients(new RecordingReplica(), clock);
      var calls = GrpcConnection.install(grpc, methods, environment, clock, shed, () -> {});
      return new ChannelInboundHandlerAdapter() {
        @Override
        public void handlerAdded(ChannelHandlerContext context) {
          ConnectionMeter.install(context.channel(), environment.memoryBudget(), false);
          calls.belongsTo(context.channel(), client);
          context
              .pipeline()
              .replace(this, null, InternalProtocolNegotiators.serverPlaintext().newHandler(grpc));
        }
      };
    }

    @Override
    public AsciiString scheme() {
      return AsciiString.cached("http");
    }

    @Override
    public void close() {}
  }
}
