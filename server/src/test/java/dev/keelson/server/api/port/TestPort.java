package dev.keelson.server.api.port;

import dev.keelson.api.status.EtcdError;
import dev.keelson.machine.time.SystemClock;
import dev.keelson.server.api.call.CallBudget;
import dev.keelson.server.api.call.CallDecorator;
import dev.keelson.server.api.call.CallMeasures;
import dev.keelson.server.api.call.MemoryBudget;
import dev.keelson.server.api.call.StreamTiming;
import dev.keelson.server.api.call.TestAccess;
import dev.keelson.server.api.http.HealthMeasures;
import dev.keelson.server.api.service.AuthDependencies;
import dev.keelson.server.api.service.ClientServices;
import dev.keelson.server.api.service.FakeLeases;
import dev.keelson.server.api.service.FakeReplica;
import dev.keelson.server.api.service.LeaseDependencies;
import dev.keelson.server.api.service.MemoryStore;
import dev.keelson.server.api.service.Monitoring;
import dev.keelson.server.api.service.Reconfiguration;
import dev.keelson.server.api.service.ServiceDependencies;
import dev.keelson.server.api.service.StoreInsight;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.ReconfigurationRules;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.cluster.version.ClusterVersion;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.HttpPolicy;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.maintenance.space.SpaceReclaimer;
import dev.keelson.server.replication.replica.Outcome;
import dev.keelson.server.state.apply.Quota;
import dev.keelson.server.state.quota.QuotaRules;
import dev.keelson.server.state.watch.WatchHistory;
import dev.keelson.server.state.watch.WatchHub;
import dev.keelson.server.state.watch.WatchLimits;
import dev.keelson.storage.mvcc.HashOutcome;
import dev.keelson.storage.mvcc.ReadView;
import dev.keelson.storage.mvcc.StoreStats;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A client port on loopback, over a store in memory. */
public final class TestPort implements AutoCloseable {
  /** These need a whole member. */
  public static final List<String> MISSING_METHODS =
      Stream.of("Usage", "Clients", "Cluster", "Watchers")
          .map("keelson.inspect.Inspect/"::concat)
          .toList();

  public static final long CLUSTER = 0xabcL;
  public static final long OTHER_VOTER = 0x22;
  public static final long LEARNER = 0x33;
  public static final int MAX_REQUEST_BYTES = 1_572_864;

  /** What a client takes of an answer that nobody reads; it is fixed, or it would grow. */
  private static final int WINDOW_BYTES = 65_535;

  /** With which a client may ping every second, and is not pinged itself. */
  public static final ServerConfig.Connections CONNECTIONS =
      new ServerConfig.Connections(false, 1_000_000_000, 0, 0);

  private static final List<ListenAddress> PLAIN =
      List.of(listener(false, ListenAddress.Serves.EVERYTHING));

  public final MemoryStore store = new MemoryStore();
  public final FakeReplica replica = new FakeReplica(store);
  public final ConcurrentLinkedQueue<Runnable> compactions = new ConcurrentLinkedQueue<>();
  public final ConcurrentLinkedQueue<Long> transfers = new ConcurrentLinkedQueue<>();
  public final FakeInsight insight = new FakeInsight();
  public final FakeQuota quota = new FakeQuota();
  public final ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();
  public final CallMeasures measures = new CallMeasures();
  final ClientPort port;
  private final ClientPortConfig config;
  private final ServiceDependencies dependencies;

  /** Whether the member has caught up with its cluster once. */
  volatile boolean joined = true;

  /** Where reads go; a test may put a real store here. */
  public volatile Supplier<ReadView> views = store::openView;

  private final List<ManagedChannel> channels = new ArrayList<>();

  private TestPort(CallBudget budget, HttpPolicy http, long patienceMillis) {
    this(
        PLAIN,
        Optional.empty(),
        CONNECTIONS,
        budget,
        http,
        patienceMillis,
        TestAccess.dependencies(),
        CallDecorator.NONE);
  }

  private TestPort(
      List<ListenAddress> addresses,
      Optional<PortSecurity> security,
      ServerConfig.Connections connections,
      CallBudget budget,
      HttpPolicy http,
      long patienceMillis,
      AuthDependencies auth,
      CallDecorator decorator) {
    this(
        new ClientPortConfig(
            addresses,
            security,
            1,
            2,
            new ServerConfig.Limits(
                2L << 30, MAX_REQUEST_BYTES, 128, Integer.MAX_VALUE, 0, List.of(), ""),
            connections,
            Long.MAX_VALUE,
            budget,
            StreamTiming.DEFAULT,
            http,
            patienceMillis,
            decorator),
        auth);
  }

  private TestPort(ClientPortConfig config, AuthDependencies auth) {
    this.config = config;
    dependencies = dependencies(auth);
    try {
      port = ClientPort.start(config, dependencies);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static TestPort start() {
    return new TestPort(CallBudget.DEFAULT, HttpPolicy.OPEN, 10_000);
  }

  public static TestPort start(HttpPolicy http) {
    return new TestPort(CallBudget.DEFAULT, http, 10_000);
  }

  public static TestPort start(CallBudget budget) {
    return new TestPort(budget, HttpPolicy.OPEN, 10_000);
  }

  public static TestPort start(AuthDependencies auth) {
    return start(PLAIN, Optional.empty(), 10_000, auth);
  }

  public static TestPort start(CallDecorator decorator) {
    return new TestPort(
        PLAIN,
        Optional.empty(),
        CONNECTIONS,
        CallBudget.DEFAULT,
        HttpPolicy.OPEN,
        10_000,
        TestAccess.dependencies(),
        decorator);
  }

  /** Treats listeners and connections as told. */
  public static TestPort start(ListenAddress address, ServerConfig.Connections connections) {
    return new TestPort(
        List.of(address),
        Optional.empty(),
        connections,
        CallBudget.DEFAULT,
        HttpPolicy.OPEN,
        10_000,
        TestAccess.dependencies(),
        CallDecorator.NONE);
  }

  /** Listens as told, at a free port for each address. */
  public static TestPort start(
      List<ListenAddress> addresses,
      Optional<PortSecurity> security,
      long patienceMillis,
      AuthDependencies auth) {
    return new TestPort(
        addresses,
        security,
        CONNECTIONS,
        CallBudget.DEFAULT,
        HttpPolicy.OPEN,
        patienceMillis,
        auth,
        CallDecorator.NONE);
  }

  /** A free port of loopback. */
  public static ListenAddress listener(boolean tls, ListenAddress.Serves serves) {
    return new ListenAddress(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), tls, serves);
  }

  static TestPort startWithMaxStreams(int streams) throws ConfigException {
    var settings = ServerConfig.of("--max-concurrent-streams=" + streams);
    return new TestPort(
        ClientPortConfig.of(PLAIN, Optional.empty(), settings), TestAccess.dependencies());
  }

  static TestPort startWithSniffTimeout(long millis) {
    return new TestPort(CallBudget.DEFAULT, HttpPolicy.OPEN, millis);
  }

  private ServiceDependencies dependencies(AuthDependencies auth) {
    var self = List.of("http://127.0.0.1:2380");
    var table =
        new MemberTable(
            CLUSTER,
            List.of(
                new Member(FakeReplica.MEMBER, "one", self, List.of("http://c:2379"), false),
                new Member(OTHER_VOTER, "two", List.of("http://127.0.0.1:3380"), List.of(), false),
                new Member(LEARNER, "", List.of("http://127.0.0.1:4380"), List.of(), true)));
    return new ServiceDependencies(
        new ServerIdentity(CLUSTER, FakeReplica.MEMBER),
        replica,
        () -> views.get(),
        store::revision,
        () -> table,
        (revision, done, failed) -> compactions.add(done),
        insight,
        transfers::add,
        quota,
        replica::alarms,
        () -> new ClusterVersion(ClusterVersion.NEWEST, 0, 0),
        () -> QuotaRules.NONE,
        () -> joined,
        (thread, cause) -> failures.add(cause),
        new Reconfiguration(
            new ReconfigurationRules(FakeReplica.MEMBER, true, 1, (_, _) -> true),
            (change, target, completion) ->
                completion.complete(new Outcome.Failure<>(EtcdError.UNHEALTHY)),
            () -> 1_795_197_600),
        hub(),
        new SystemClock(),
        new Monitoring(measures, new HealthMeasures(), query -> {}),
        new LeaseDependencies(
            new FakeLeases(), 2, new FakeLeases.Ids(), new FakeLeases.NoWatch(), () -> false),
        auth);
  }

  /** Without a thread: nothing is watched here. */
  private static WatchHub hub() {
    var history =
        new WatchHistory() {
          @Override
          public long revision() {
            return 1;
          }

          @Override
          public long compactRevision() {
            return -1;
          }

          @Override
          public View open() {
            throw new UnsupportedOperationException();
          }
        };
    var limits = WatchLimits.of(64 << 20);
    return new WatchHub(
        history,
        limits,
        Runnable::run,
        Runnable::run,
        () -> {},
        new SystemClock(),
        1,
        1_000_000_000);
  }

  /** Another port for the same member, with an election timeout that no test reaches. */
  public ClientPort startAgain() throws IOException, ConfigException {
    var patient = ServerConfig.of("--election-timeout=50000");
    return ClientPort.start(ClientPortConfig.of(PLAIN, Optional.empty(), patient), dependencies);
  }

  public ServiceDependencies dependencies() {
    return dependencies;
  }

  /** What the port serves, to be called without it. */
  public ClientServices services() {
    return new ClientServices(dependencies, config.limits(), new MemoryBudget(config.budget()));
  }

  public InetSocketAddress address() {
    return address(0);
  }

  /** Where the listener with this number serves. */
  public InetSocketAddress address(int listener) {
    return (InetSocketAddress) port.addresses().get(listener);
  }

  public ManagedChannel channel() {
    return open(NettyChannelBuilder.forAddress(address()).usePlaintext());
  }

  /** A channel over TLS. */
  public ManagedChannel channel(SslContext tls) {
    return open(NettyChannelBuilder.forAddress(address()).sslContext(tls));
  }

  private ManagedChannel open(NettyChannelBuilder builder) {
    var channel =
        builder
            .maxInboundMessageSize(64 << 20)
            .flowControlWindow(WINDOW_BYTES)
            .directExecutor()
            .build();
    channels.add(channel);
    return channel;
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    port.close();
    replica.close();
  }

  /** A quota that is what the test says. */
  public static final class FakeQuota implements Quota {
    public volatile boolean full;

    /** Whether an alarm is on its way; who waits for it. */
    public volatile boolean raising;

    public final ConcurrentLinkedQueue<Runnable> refused = new ConcurrentLinkedQueue<>();

    @Override
    public boolean admits(long charge) {
      return charge == 0 || !full;
    }

    @Override
    public void whenAlarmStands(Runnable then) {
      if (raising) {
        refused.add(then);
      } else {
        then.run();
      }
    }

    @Override
    public long reportedBytes() {
      return 2L << 30;
    }
  }

  /** Sizes and a hash made up. */
  public static final class FakeInsight implements StoreInsight {
    public volatile HashOutcome hash = new HashOutcome.Hashed(0xfffffff0L, -1, 1, 1);
    public volatile long bytes = 4_096;

    /** A hash that takes as long as somebody waits for it. */
    public volatile boolean hashing;

    public final AtomicInteger hashes = new AtomicInteger();

    @Override
    public void defragment(Consumer<SpaceReclaimer.Result> done) {
      done.accept(new SpaceReclaimer.Result.Done());
    }

    @Override
    public StoreStats stats() {
      return new StoreStats(bytes, bytes / 2, 0, 0);
    }

    @Override
    public HashOutcome hashAt(long revision, BooleanSupplier wanted) {
      hashes.incrementAndGet();
      while (hashing && wanted.getAsBoolean()) {
        Thread.onSpinWait();
      }
      hashes.decrementAndGet();
      return hash;
    }
  }
}
