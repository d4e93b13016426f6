package dev.keelson.server.api.service;

import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.call.LinearizableReads;
import dev.keelson.server.api.call.MemoryBudget;
import dev.keelson.server.api.call.StreamHandler;
import dev.keelson.server.api.call.StreamMethod;
import dev.keelson.server.api.call.UnaryHandler;
import dev.keelson.server.api.call.UnaryMethod;
import dev.keelson.server.api.fair.RateLimits;
import dev.keelson.server.api.fair.WriteQueue;
import dev.keelson.server.api.inspect.ClusterCalls;
import dev.keelson.server.api.inspect.InspectCalls;
import dev.keelson.server.api.inspect.InspectService;
import dev.keelson.server.api.inspect.LeasesCall;
import dev.keelson.server.api.inspect.RightsCall;
import dev.keelson.server.api.inspect.UsageService;
import dev.keelson.server.backup.ReadRate;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.config.ServerConfig;
import io.grpc.MethodDescriptor;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The API of one member: the methods that its services declare. A port binds them to sockets; the
 * simulator calls them without.
 */
public final class ClientServices implements AutoCloseable {
  /** What etcd adds to max-request-bytes where it decides to send a watch's answer in parts. */
  private static final int FRAGMENT_BYTES = 512 << 10;

  private final Map<String, ApiMethod<?, ?>> methods;
  private final InspectCalls inspect;

  /**
   * Assembles the services of a member.
   *
   * @param memoryBudget of the port that binds them: large answers count there
   */
  public ClientServices(
      ServiceDependencies member, ServerConfig.Limits limits, MemoryBudget memoryBudget) {
    var headers =
        new ResponseHeaders(member.identity(), member.replica()::status, member.revision());
    var reads = new LinearizableReads(member.replica(), member.access());
    this.inspect =
        new InspectCalls(reads, member.views(), headers::at, member.clock(), member.failure());
    var byName = new LinkedHashMap<String, ApiMethod<?, ?>>();
    Stream.concat(
            services(member, limits, memoryBudget, headers, reads),
            inspectServices(member, limits, headers))
        .flatMap(List::stream)
        .forEach(method -> byName.put(method.name(), method));
    member.monitoring().usage().stream()
        .map(
            usage ->
                new UsageService(inspect, usage, member.members(), headers::now, member.clock()))
        .flatMap(service -> service.methods().stream())
        .forEach(method -> byName.put(method.name(), method));
    new ReflectionService(byName.values())
        .methods()
        .forEach(method -> byName.put(method.name(), method));
    this.methods = Collections.unmodifiableMap(byName);
  }

  /** The classes that declare methods of the Inspect service. */
  private Stream<List<ApiMethod<?, ?>>> inspectServices(
      ServiceDependencies member, ServerConfig.Limits limits, ResponseHeaders headers) {
    BooleanSupplier hasLeader = () -> member.replica().status().hasLeader();
    return Stream.of(
        new InspectService(inspect, limits.maskedPrefixes()).methods(),
        new LeasesCall(inspect, member.leases().leases(), hasLeader, limits.maskedPrefixes())
            .methods(),
        new RightsCall(
                member.access(), member.members(), hasLeader, headers::now, limits.clusterName())
            .methods(),
        member
            .monitoring()
            .cluster()
            .map(insight -> new ClusterCalls(insight, headers::now).methods())
            .orElse(List.of()));
  }

  private static Stream<List<ApiMethod<?, ?>>> services(
      ServiceDependencies member,
      ServerConfig.Limits limits,
      MemoryBudget memoryBudget,
      ResponseHeaders headers,
      LinearizableReads reads) {
    var replica = member.replica();
    var access = member.access();
    var auth = member.auth();
    var space = new OutOfSpace(member.quota());
    var limit = new RequestLimit(limits.maxRequestBytes());
    var writes = new WriteQueue(replica, member.clock());
    memoryBudget.writesWaitIn(writes);
    var epochSeconds = member.reconfiguration().epochSeconds();
    LongSupplier epochMillis = () -> TimeUnit.SECONDS.toMillis(epochSeconds.getAsLong());
    var rates =
        new RateGate(
            new RateLimits(
                member.quotas(), member.clock(), epochMillis, member.monitoring().calls().rates()),
            memoryBudget);
    var proposals =
        new Proposals(replica, writes, rates, access, limit, member.alarms(), space, false);
    Function<Proposals, KvService> kvWith =
        through ->
            new KvService(
                through,
                reads,
                access,
                space,
                member.compaction(),
                headers,
                new TxnValidator(limits.maxTxnOps()),
                new RangeStream(replica, headers, access, rates),
                member.leases().isStandby());
    var kv = kvWith.apply(proposals);
    var leases = new LeaseService(proposals, reads, access, space, member.leases(), headers);
    var standby = proposals.forStandby();
    var standbyLeases = new LeaseService(standby, reads, access, space, member.leases(), headers);
    var queues =
        new Queues(
            kv,
            new SessionLeases(leases),
            member.leases().watch(),
            reads,
            headers,
            new AtomicInteger());
    var logins = new Logins(replica, auth, headers, new LoginLog(member.clock()));
    int fragmentBytes = limits.maxRequestBytes() + FRAGMENT_BYTES;
    return Stream.of(
        kv.methods(),
        leases.methods(),
        new MigrationService(kv, kvWith.apply(standby), standbyLeases).methods(),
        new StandbyService(proposals, reads, headers, epochMillis).methods(),
        new QuotaService(proposals, reads, member.quotas(), epochMillis, headers).methods(),
        new BackupService(member.monitoring().backups(), headers).methods(),
        new TimelineService(reads, headers).methods(),
        new LockService(queues).methods(),
        new ElectionService(queues).methods(),
        new ClusterService(replica, member.members(), member.reconfiguration(), headers, access)
            .methods(),
        maintenance(member, limits, proposals, headers).methods(),
        new AuthService(replica, proposals, access, auth.passwords(), logins, headers).methods(),
        new WatchService(
                member.watch(), headers, fragmentBytes, access, memoryBudget.streaming(), rates)
            .methods(),
        new HealthService(
                () ->
                    member
                        .monitoring()
                        .standstill()
                        .get()
                        .map(NotReadyReason::servesReads)
                        .orElse(true))
            .methods());
  }

  private static MaintenanceService maintenance(
      ServiceDependencies member,
      ServerConfig.Limits limits,
      Proposals proposals,
      ResponseHeaders headers) {
    var replica = member.replica();
    return new MaintenanceService(
        replica,
        proposals,
        member.members(),
        member.store(),
        member.leadership(),
        member.quota(),
        member.alarms(),
        new Downgrade(replica, proposals, member.version(), member.quotas(), headers),
        headers,
        new SnapshotStream(
            replica, new ReadRate(limits.snapshotSaveBytesPerSecond(), member.clock())));
  }

  /** Stops the thread of the Inspect service, if a call has started it. */
  @Override
  public void close() {
    inspect.close();
  }

  /** All of them, a service after the other. */
  public Collection<ApiMethod<?, ?>> methods() {
    return methods.values();
  }

  /** By its full name, such as {@code etcdserverpb.KV/Put}. */
  public ApiMethod<?, ?> method(String name) {
    var method = methods.get(name);
    if (method == null) {
      throw new IllegalArgumentException("unknown gRPC method " + name);
    }
    return method;
  }

  /** The handler of a method with one request and one answer. */
  @SuppressWarnings("unchecked") // a method has the types of its descriptor
  public <Q, R> UnaryHandler<Q, R> unary(MethodDescriptor<Q, R> descriptor) {
    return ((UnaryMethod<Q, R>) method(descriptor.getFullMethodName())).handler();
  }

  /** The handler of a method with streams. */
  @SuppressWarnings("unchecked") // a method has the types of its descriptor
  public <Q, R> StreamHandler<Q, R> stream(MethodDescriptor<Q, R> descriptor) {
    return ((StreamMethod<Q, R>) method(descriptor.getFullMethodName())).handler();
  }
}
