package dev.keelson.server.bootstrap;

import dev.keelson.machine.disk.DataDirectoryLock;
import dev.keelson.machine.work.ThreadPool;
import dev.keelson.server.StartException;
import dev.keelson.server.bootstrap.StartupPlan.AwaitCaller;
import dev.keelson.server.bootstrap.StartupPlan.Decision;
import dev.keelson.server.bootstrap.StartupPlan.Discover;
import dev.keelson.server.bootstrap.StartupPlan.FindBackups;
import dev.keelson.server.bootstrap.StartupPlan.FindProcess;
import dev.keelson.server.bootstrap.StartupPlan.Observation;
import dev.keelson.server.bootstrap.StartupPlan.QueryHealth;
import dev.keelson.server.bootstrap.StartupPlan.QueryPeers;
import dev.keelson.server.bootstrap.StartupPlan.ReadCorruptData;
import dev.keelson.server.bootstrap.StartupPlan.ReadData;
import dev.keelson.server.bootstrap.StartupPlan.ReadErrorAge;
import dev.keelson.server.bootstrap.StartupPlan.Refuse;
import dev.keelson.server.bootstrap.StartupPlan.ReplayWal;
import dev.keelson.server.bootstrap.StartupPlan.Resolve;
import dev.keelson.server.bootstrap.StartupPlan.Wait;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.CorruptData;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.datadir.DirectoryState;
import dev.keelson.server.datadir.DirectoryState.MemberData;
import dev.keelson.server.datadir.DirectoryState.WalOnly;
import dev.keelson.server.datadir.DirectoryState.WalState;
import dev.keelson.server.datadir.StoredData;
import dev.keelson.server.support.CloseStack;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.snapshot.StateDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the facts that the planner asks for, until it decides. Existing data is locked while it
 * is read, and is not changed.
 */
public final class StartupObserver {
  private static final Logger log = LoggerFactory.getLogger(StartupObserver.class);

  /** Includes loading the S3 client, which can take over 10 s in a JVM with a low CPU limit. */
  private static final Duration BACKUP_SEARCH = Duration.ofSeconds(30);

  private static final Duration FIND_PROCESS = Duration.ofSeconds(2);

  /** A caller's claims are unverified, so only this many of its URLs are queried. */
  private static final int MAX_CLAIMED_URLS = 4;

  private final ServerConfig config;
  private final StartupContext context;
  private final CloseStack held;
  private final DataDirectory directory;
  private final Map<Observation<?>, Object> observed = new HashMap<>();
  private final Set<Path> locked = new HashSet<>();

  private Supplier<Duration> readErrorAge = () -> Duration.ZERO;
  private DirectoryState state;
  private Optional<StoredData> data = Optional.empty();

  /** Present once reading the data has failed. */
  private Optional<Refuse> unreadable = Optional.empty();

  /**
   * Inspects the data directory.
   *
   * @param held receives the locks and the open files, which the caller closes
   */
  public StartupObserver(ServerConfig config, StartupContext context, CloseStack held)
      throws IOException {
    this.config = config;
    this.context = context;
    this.held = held;
    this.directory =
        DataDirectory.of(context.disk(), config.identity().dataDir(), config.identity().walDir());
    // A directory that is not a member's must not even get a lock file.
    this.state = directory.inspect();
    if (state instanceof MemberData) {
      lockHome();
    }
    if (state instanceof WalOnly
        || (state instanceof MemberData member && member.wal() == WalState.PRESENT)) {
      lockWal();
    }
  }

  /** Creates and locks the member's directory, which another process may have changed by then. */
  void lockHome() throws IOException {
    lock(directory.home());
    state = directory.inspect();
  }

  void lockWal() throws IOException {
    if (directory.hasSeparateWal()) {
      lock(directory.wal());
    }
  }

  private void lock(Path path) throws IOException {
    if (locked.add(path)) {
      held.add(DataDirectoryLock.take(context.disk(), path));
      context.disk().pin(path);
    }
  }

  /** May query peers and wait. */
  public Decision decide() throws IOException, StartException {
    while (true) {
      var facts = new StartupFacts(config, directory, state, observed);
      switch (unreadable
          .map(refusal -> new RepairPlanner(facts, refusal).plan())
          .orElseGet(() -> StartupPlanner.plan(facts))) {
        case Observation<?> observation -> record(observation);
        case Decision decision -> {
          return decision;
        }
      }
    }
  }

  /** The same after earlier attempts of this start. */
  Decision decide(StartupRepair repair) throws IOException, StartException {
    readErrorAge = repair::readErrorAge;
    unreadable = repair.takeStoreFailure().map(cause -> Refusal.of(cause, directory.root()));
    return decide();
  }

  private void record(Observation<?> observation) throws IOException, StartException {
    try {
      observed.put(observation, observe(observation));
    } catch (IOException | UncheckedIOException | EngineException e) {
      if (unreadable.isPresent() || config.membership().forceNewCluster()) {
        throw e;
      }
      unreadable = Optional.of(Refusal.of(e, directory.root()));
    }
  }

  /** Reads every block of the store, and returns the first failure. */
  public Optional<EngineException> verifyStore() throws IOException {
    try {
      context.engines().verify(StateDirectory.find(context.disk(), directory.store()));
      return Optional.empty();
    } catch (EngineException e) {
      return Optional.of(e);
    }
  }

  private Object observe(Observation<?> observation) throws IOException, StartException {
    var lookup = context.lookup();
    return switch (observation) {
      case ReadData() -> readData().summary();
      case ReplayWal() -> data.orElseThrow().latest();
      case ReadErrorAge() -> readErrorAge.get();
      case ReadCorruptData() -> {
        lock(directory.home());
        yield CorruptData.read(directory, context.engines(), context.walConfig(config));
      }
      case QueryHealth(long cluster, var urls) -> PeerHealth.query(lookup, cluster, urls);
      case Discover() -> lookup.discover(config);
      case Resolve(var hosts, var unused) ->
          hosts.stream().collect(Collectors.toMap(host -> host, lookup::addresses));
      case QueryPeers query -> query(query);
      case FindProcess(var identity, var urls) ->
          urls.stream().filter(url -> lookup.isRunning(identity, url, FIND_PROCESS)).findFirst();
      case AwaitCaller(long cluster, var timeout) ->
          lookup.awaitCaller(config, cluster, timeout).stream().limit(MAX_CLAIMED_URLS).toList();
      case FindBackups(var location) -> BackupSearch.find(location, context.disk(), BACKUP_SEARCH);
      case Wait(var pause, int round, String warning) -> {
        if (round == 1 && !warning.isEmpty()) {
          log.warn("{}", warning);
        }
        lookup.rest(pause);
        yield context.clock().nanoTime();
      }
    };
  }

  private StoredData readData() throws IOException {
    var member = (MemberData) state;
    // A flag that was left from the last start is no decision to lose writes.
    boolean isForced = config.membership().forceNewCluster() && !member.membership().wasForced();
    var stored =
        new StoredData(directory, member, context.engines(), context.walConfig(config), isForced);
    held.add(stored);
    data = Optional.of(stored);
    return stored;
  }

  private Map<String, MemberTable> query(QueryPeers query) {
    var responses = new LinkedHashMap<String, MemberTable>();
    var pending = new LinkedHashMap<String, CompletableFuture<Optional<MemberTable>>>();
    for (String url : query.urls()) {
      pending.put(
          url,
          CompletableFuture.supplyAsync(
              () -> context.lookup().ask(url, query.timeout()),
              task -> ThreadPool.startDaemon("keelson-start-query", task)));
    }
    pending.forEach((url, table) -> table.join().ifPresent(found -> responses.put(url, found)));
    return responses;
  }

  public DataDirectory directory() {
    return directory;
  }

  public DirectoryState state() {
    return state;
  }

  /** Empty unless the planner has asked for the store and the WAL. */
  public Optional<StoredData> data() {
    return data;
  }
}
