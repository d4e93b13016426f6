package dev.keelson.server.api.port;

import dev.keelson.server.api.call.CallEnvironment;
import dev.keelson.server.api.call.CallExecutors;
import dev.keelson.server.api.call.CallGate;
import dev.keelson.server.api.call.FailureLog;
import dev.keelson.server.api.call.MemoryBudget;
import dev.keelson.server.api.call.OpenStreams;
import dev.keelson.server.api.call.ReadPool;
import dev.keelson.server.api.call.ServiceBinder;
import dev.keelson.server.api.call.SlowCalls;
import dev.keelson.server.api.call.UnknownMethods;
import dev.keelson.server.api.gateway.JsonGateway;
import dev.keelson.server.api.grpc.GrpcMethods;
import dev.keelson.server.api.grpc.ShedClients;
import dev.keelson.server.api.http.ConsoleFiles;
import dev.keelson.server.api.service.ClientServices;
import dev.keelson.server.api.service.ServiceDependencies;
import dev.keelson.server.cluster.Lineage;
import java.io.IOException;
import java.lang.Thread.UncaughtExceptionHandler;
import java.net.SocketAddress;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Where clients are served: gRPC and HTTP on the same addresses, told apart by a connection's first
 * bytes. A few event loops ("keelson-client-N") carry all connections; nothing that runs on them
 * blocks.
 */
public final class ClientPort implements AutoCloseable {
  private static final int LOOKS_IN_ELECTION_TIMEOUT = 4;

  /** Calls under way get this long to finish. */
  private static final long CLOSE_GRACE_MILLIS = 1_000;

  private final PortServers servers;
  private final EventLoops loops;
  private final ReadPool readPool;
  private final OpenStreams streams;
  private final ClientServices api;

  private ClientPort(
      PortServers servers,
      EventLoops loops,
      ReadPool readPool,
      OpenStreams streams,
      ClientServices api) {
    this.api = api;
    this.servers = servers;
    this.loops = loops;
    this.readPool = readPool;
    this.streams = streams;
  }

  /**
   * Listens on all addresses and serves from then on.
   *
   * @throws IOException if an address cannot be bound
   */
  public static ClientPort start(ClientPortConfig config, ServiceDependencies dependencies)
      throws IOException {
    var budget = config.budget();
    var failure = dependencies.failure();
    UncaughtExceptionHandler bugs = (unused, bug) -> failure.callFailed(bug);
    var loops = EventLoops.start(config.eventLoopThreads(), bugs);
    var readPool =
        new ReadPool(
            config.readThreads(), budget.maxQueuedRangeReads(), dependencies.views(), bugs);
    long electionTimeoutMillis = config.streams().electionTimeoutMillis();
    var streams =
        new OpenStreams(
            dependencies.replica()::status, dependencies.clock(), electionTimeoutMillis);
    var environment =
        new CallEnvironment(
            gate(dependencies),
            new MemoryBudget(budget),
            readPool,
            new FailureLog(dependencies.clock(), failure),
            new SlowCalls(dependencies.clock(), config.callWarningNanos()),
            streams,
            dependencies.monitoring().calls(),
            dependencies.access(),
            config.limits().maxRequestBytes() + PortServers.MESSAGE_OVERHEAD_BYTES);
    var api = new ClientServices(dependencies, config.limits(), environment.memoryBudget());
    var replica = dependencies.replica();
    var shed = new ShedClients(replica, dependencies.clock());
    var servers = servers(config, dependencies, environment, loops, api, shed);
    var port = new ClientPort(servers, loops, readPool, streams, api);
    try {
      servers.listen(config.addresses());
    } catch (IOException e) {
      port.close();
      throw e;
    }
    long lookMillis = Math.max(1, electionTimeoutMillis / LOOKS_IN_ELECTION_TIMEOUT);
    loops.repeat(
        lookMillis,
        () -> {
          streams.look();
          if (dependencies.quota().isSuspended()) {
            streams.endFollowers();
          }
          shed.poll();
          streams.pollShedding(replica.isShedding());
        });
    loops.repeat(MemoryBudget.TICK_MILLIS, environment.memoryBudget()::tick);
    return port;
  }

  public static CallGate gate(ServiceDependencies member) {
    var self = member.identity();
    return new CallGate(
        member.replica()::status,
        self.clusterId(),
        () -> Lineage.succeedsVoter(member.members().get(), self.memberId()));
  }

  private static PortServers servers(
      ClientPortConfig config,
      ServiceDependencies dependencies,
      CallEnvironment environment,
      EventLoops loops,
      ClientServices api,
      ShedClients shed) {
    var services =
        new ServiceBinder(environment, config.decorator(), dependencies.monitoring().audit())
            .bind(api.methods());
    var unknown = UnknownMethods.beside(services);
    var executors = new CallExecutors(dependencies.views());
    dependencies.monitoring().calls().waitingIn(executors::depth);
    dependencies.monitoring().calls().budgetIs(environment.memoryBudget());
    var gateway = new JsonGateway(api.methods(), services, unknown, executors, environment);
    var routes = new PortRoutes(config, dependencies, gateway, new ConsoleFiles());
    var tls =
        config
            .security()
            .map(given -> new TlsHandshakes(given, config.patienceMillis(), dependencies.clock()));
    var grpc = GrpcMethods.of(services, unknown);
    return new PortServers(
        config.connections(),
        loops,
        listener ->
            new ClientProtocols(
                config,
                dependencies,
                executors,
                environment,
                listener.serves().hasGrpc() ? grpc : GrpcMethods.none(),
                shed,
                routes.of(listener),
                tls));
  }

  /** Also listens on each of these addresses, once the condition holds and the address is free. */
  public void takeOver(
      List<ListenAddress> addresses, BooleanSupplier isDue, Consumer<SocketAddress> taken) {
    for (var listener : Listener.of(addresses)) {
      loops.repeat(
          AddressTakeover.POLL_MILLIS, new AddressTakeover(listener, servers, isDue, taken));
    }
  }

  /** Where it listens, with the ports that were taken. */
  public List<SocketAddress> addresses() {
    return servers.addresses();
  }

  /** Runs something on each event loop; on how many. */
  public int onEventLoops(Runnable task) {
    int given = 0;
    for (var loop : loops.group()) {
      loop.execute(task);
      given++;
    }
    return given;
  }

  /** Takes no more calls, and ends those under way; to be closed still. */
  public void breakOff() {
    servers.shutdownNow();
  }

  /** Takes no more calls, waits a moment for those under way, and closes every connection. */
  @Override
  public void close() {
    servers.shutdown();
    streams.endAll();
    try {
      if (!servers.awaitTermination(CLOSE_GRACE_MILLIS)) {
        servers.shutdownNow();
        servers.awaitTermination(CLOSE_GRACE_MILLIS);
      }
    } catch (InterruptedException e) {
      servers.shutdownNow();
      Thread.currentThread().interrupt();
    }
    readPool.close();
    api.close();
    loops.close();
  }
}
