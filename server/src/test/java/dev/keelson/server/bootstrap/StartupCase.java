package dev.keelson.server.bootstrap;

import static dev.keelson.server.bootstrap.DirectoryFixture.ID;
import static dev.keelson.server.bootstrap.DirectoryFixture.INITIAL;
import static dev.keelson.server.bootstrap.DirectoryFixture.RUNNING;
import static dev.keelson.server.bootstrap.DirectoryFixture.SUCCESSOR;
import static dev.keelson.server.bootstrap.DirectoryFixture.id;
import static dev.keelson.server.bootstrap.DirectoryFixture.initial;
import static dev.keelson.server.bootstrap.DirectoryFixture.replaced;
import static dev.keelson.server.bootstrap.DirectoryFixture.started;
import static dev.keelson.server.bootstrap.DirectoryFixture.url;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.testing.ManualClock;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.machine.testing.ReadFaults;
import dev.keelson.machine.testing.SeededRandom;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.machine.testing.Survival;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.MemberTuning;
import dev.keelson.server.RemovedException;
import dev.keelson.server.StartException;
import dev.keelson.server.bootstrap.StartupPlan.Decision;
import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.NotReadyReason;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.replication.transport.MemberQuery;
import dev.keelson.server.replication.transport.SnapshotFetch;
import dev.keelson.server.support.CloseStack;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.engine.MemoryEngines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * One start of member a on a simulated disk: a directory state, flags, and what the peers respond.
 */
record StartupCase(String directory, Flags flags, Peers peers) {
  private static final String THREE =
      "--initial-cluster=a=%s,b=%s,c=%s".formatted(url("a"), url("b"), url("c"));
  private static final long ADDED_ID = 0xadd;

  /** The directory of a member whose WAL cannot be read. */
  static final String UNREADABLE = "unreadable";

  /** Each differs in one point from the flags of a new cluster of three. */
  enum Flags {
    NEW,
    EXISTING,
    ALONE,
    FORCE,
    NO_REJOIN,
    WAL_DIR,
    RENAMED,
    NAMED_B,
    MOVED,
    BACKUPS,
    ALONE_WITH_BACKUPS,
    /** Not in the recorded table. */
    MISADDRESSED;

    static List<Flags> recorded() {
      return List.copyOf(EnumSet.range(NEW, ALONE_WITH_BACKUPS));
    }
  }

  /** What b and c know. */
  enum Peers {
    SILENT,
    NEVER_MET_A,
    KNOW_A,
    ONLY_B_KNOWS_A,
    A_IS_RUNNING,
    REMOVED_A,
    REPLACED_A,
    ADDED_A,
    OTHER_CLUSTER,
    // Not in the recorded table. The others are like members of 0.3.0, which offer no store.
    OFFER_STORE,
    OFFER_STORE_AFTER_WAL;

    static Peers[] recorded() {
      return EnumSet.range(SILENT, OTHER_CLUSTER).toArray(Peers[]::new);
    }
  }

  /**
   * Creates the directory state.
   *
   * @param root an empty directory of the real file system, for this directory state only
   */
  SimulatedDisk createDisk(Path root, long seed) throws IOException {
    var disk = new SimulatedDisk(seed);
    var fixture = new DirectoryFixture(disk, new MemoryEngines(disk), root);
    boolean isUnreadable = directory.equals(UNREADABLE);
    requireNonNull(DirectoryFixture.states().get(isUnreadable ? "member" : directory))
        .create(fixture);
    Path backup = root.resolve("backups/keelson-20261223T233005Z-48211-3f9a12c7.db");
    fixture.write(backup, new byte[0]);
    Files.createDirectories(requireNonNull(backup.getParent()));
    Files.write(backup, new byte[0]);
    disk.powerLoss(Survival.EVERYTHING); // makes the fixture durable
    if (isUnreadable) {
      disk.injectReads(
          ReadFaults.of(file -> file.toString().endsWith(".wal"), ReadFaults.Verdict.FAIL));
    }
    return disk;
  }

  /** The planner's first decision. */
  Decision decide(SimulatedDisk disk, Path root) throws IOException, StartException {
    try (var held = new CloseStack()) {
      return new StartupObserver(config(root), context(disk, () -> {}), held).decide();
    }
  }

  /**
   * Starts the member, and describes the result.
   *
   * @param usesPeers runs whenever the start asks for a peer
   */
  String outcome(SimulatedDisk disk, Path root, Runnable usesPeers) throws IOException {
    return outcome(disk, root, context(disk, usesPeers));
  }

  /** The same, if the member reaches the disk through this view, and may wait for a repair. */
  String outcome(SimulatedDisk disk, Disk view, Path root) throws IOException {
    var clock = new ManualClock();
    var usual = context(disk, clock, new Lookup(peers, clock, () -> {}, true));
    return outcome(
        disk,
        root,
        new StartupContext(
            usual.tuning(),
            usual.clock(),
            usual.random(),
            usual.workers(),
            view,
            usual.engines(),
            usual.lookup(),
            usual.events()));
  }

  private String outcome(SimulatedDisk disk, Path root, StartupContext context) throws IOException {
    try (var storage = StartupExecutor.open(config(root), context)) {
      Path home = storage.directory().home();
      var files = new TreeSet<>(disk.list(root.resolve("data")));
      files.addAll(disk.list(home));
      files.removeAll(List.of("LOCK", "MEMBER", "MEMBER.wal-created", "member", "state", "wal"));
      return "starts as %s named %s: revision %d, WAL up to %d, %d members, files %s"
          .formatted(
              nameOf(storage.identity().memberId()),
              new String(disk.contents(home.resolve("MEMBER")), UTF_8).lines().toList().get(3),
              storage.store().current().revision(),
              storage.wal().lastIndex(),
              storage.store().members().table().members().size(),
              files);
    } catch (StartException e) {
      return "exits with %d: %s"
          .formatted(
              e instanceof RemovedException ? 0 : e.exitCode(),
              String.valueOf(e.getMessage()).replace(root + "/", ""));
    }
  }

  /** The content of every file below a directory, apart from lock files. */
  static Map<Path, ByteString> files(SimulatedDisk disk, Path directory) throws IOException {
    var files = new TreeMap<Path, ByteString>();
    for (String name : disk.list(directory)) {
      Path path = directory.resolve(name);
      if (disk.isDirectory(path)) {
        files.putAll(files(disk, path));
      } else if (!name.equals("LOCK")) {
        files.put(path, ByteString.copyFrom(disk.contents(path)));
      }
    }
    return files;
  }

  private StartupContext context(SimulatedDisk disk, Runnable usesPeers) {
    var clock = new ManualClock();
    return context(disk, clock, new Lookup(peers, clock, usesPeers, false));
  }

  /** Starts the member like a server, which waits on this clock, and returns its ID. */
  long startAndWait(SimulatedDisk disk, Path root, ManualClock clock) throws StartException {
    var context = context(disk, clock, new Lookup(peers, clock, () -> {}, true));
    try (var storage = StartupExecutor.open(config(root), context)) {
      return storage.identity().memberId();
    }
  }

  static StartupContext context(SimulatedDisk disk, ManualClock clock, MemberLookup lookup) {
    var usual = MemberTuning.of(1L << 28);
    var tuning =
        new MemberTuning(
            new MvccConfig(1_000, 0, 0, 0),
            usual.log().withAllocationBytes(4_096),
            usual.watch(),
            1,
            1,
            1,
            1,
            1);
    return new StartupContext(
        tuning,
        clock,
        new SeededRandom(1),
        _ -> new ManualWorker(),
        disk,
        new MemoryEngines(disk),
        lookup,
        MemberEvents.NONE);
  }

  ServerConfig config(Path root) {
    String backups = "--backup-dir=" + root.resolve("backups");
    var args =
        new ArrayList<>(
            List.of(
                "--name=a",
                "--data-dir=" + root.resolve("data"),
                "--bcrypt-cost=4",
                "--initial-advertise-peer-urls=" + url("a"),
                THREE));
    args.addAll(
        switch (flags) {
          case NEW -> List.of();
          case EXISTING -> List.of("--initial-cluster-state=existing");
          case ALONE -> List.of("--initial-cluster=a=" + url("a"));
          case FORCE -> List.of("--force-new-cluster");
          case NO_REJOIN -> List.of("--rejoin=false");
          case WAL_DIR -> List.of("--wal-dir=" + root.resolve("wal"));
          case RENAMED -> List.of("--name=z", THREE.replace("a=", "z="));
          case NAMED_B -> List.of("--name=b", "--initial-advertise-peer-urls=" + url("b"));
          case MOVED ->
              List.of(
                  "--initial-advertise-peer-urls=" + url("z"), THREE.replace(url("a"), url("z")));
          case MISADDRESSED -> List.of("--initial-advertise-peer-urls=http://elsewhere:2380");
          case BACKUPS -> List.of(backups);
          case ALONE_WITH_BACKUPS -> List.of(backups, "--initial-cluster=a=" + url("a"));
        });
    try {
      return ServerConfig.of(args.toArray(String[]::new));
    } catch (ConfigException e) {
      throw new IllegalArgumentException(e);
    }
  }

  /** Names the IDs of the fixtures; all others were drawn by the start. */
  private static String nameOf(long id) {
    var names =
        Map.of(ID, "a", id("b"), "b", id("z"), "z", SUCCESSOR, "successor", ADDED_ID, "added");
    return names.getOrDefault(
        id,
        Lineage.areRelated(id, ID)
            ? "new for a"
            : Lineage.areRelated(id, id("b")) ? "new for b" : "other");
  }

  private record Lookup(Peers peers, ManualClock clock, Runnable used, boolean waits)
      implements MemberLookup {
    @Override
    public Optional<MemberTable> ask(String peerUrl, Duration timeout) {
      used.run();
      if (!peerUrl.equals(url("b"))
          && (!peerUrl.equals(url("c")) || peers == Peers.ONLY_B_KNOWS_A)) {
        return Optional.empty();
      }
      return switch (peers) {
        case SILENT -> Optional.empty();
        case NEVER_MET_A -> Optional.of(started(INITIAL, "b", "c"));
        case KNOW_A, ONLY_B_KNOWS_A, A_IS_RUNNING, OFFER_STORE, OFFER_STORE_AFTER_WAL ->
            Optional.of(RUNNING);
        case REMOVED_A -> Optional.of(RUNNING.without(ID));
        case REPLACED_A -> Optional.of(replaced());
        case ADDED_A ->
            Optional.of(
                RUNNING
                    .without(ID)
                    .with(new Member(ADDED_ID, "", List.of(url("a")), List.of(), false)));
        case OTHER_CLUSTER -> Optional.of(started(initial("b", "c")));
      };
    }

    @Override
    public Optional<MemberQuery.Answer> askHealth(String peerUrl, Duration timeout) {
      long offered = offer().index();
      return ask(peerUrl, timeout)
          .map(
              table ->
                  new MemberQuery.Answer(0, table, Optional.empty(), Optional.empty(), 0, offered));
    }

    private LogPosition offer() {
      return switch (peers) {
        case OFFER_STORE -> DirectoryFixture.APPLIED;
        case OFFER_STORE_AFTER_WAL -> new LogPosition(3, 50);
        default -> new LogPosition(0, 0);
      };
    }

    @Override
    public void fetch(SnapshotFetch fetch, long peer, String peerUrl) throws IOException {
      DirectoryFixture.sendStore(offer(), fetch.sink());
    }

    @Override
    public Optional<AutoCloseable> beginWait(ServerConfig config, NotReadyReason reason) {
      return waits ? Optional.of(() -> {}) : Optional.empty();
    }

    @Override
    public boolean isRunning(ServerIdentity member, String peerUrl, Duration timeout) {
      used.run();
      return peers == Peers.A_IS_RUNNING && peerUrl.equals(url("a"));
    }

    @Override
    public List<String> awaitCaller(ServerConfig config, long clusterId, Duration timeout) {
      used.run();
      return peers == Peers.SILENT ? List.of() : List.of(url("b"));
    }

    @Override
    public Set<String> addresses(String host) {
      return Set.of(host);
    }

    @Override
    public void rest(Duration time) {
      clock.advance(time.toNanos());
    }
  }
}
