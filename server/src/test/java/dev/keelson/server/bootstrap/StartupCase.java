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

import dev.keelson.machine.testing.ManualClock;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.machine.testing.SeededRandom;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.server.MemberTuning;
import dev.keelson.server.StartException;
import dev.keelson.server.cluster.Lineage;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.config.ConfigException;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.engine.MemoryEngines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One start of member a on a simulated disk: a directory state, flags, and what the peers respond.
 */
record StartupCase(String directory, Flags flags, Peers peers) {
  private static final String THREE =
      "--initial-cluster=a=%s,b=%s,c=%s".formatted(url("a"), url("b"), url("c"));
  private static final long ADDED_ID = 0xadd;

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
    ALONE_WITH_BACKUPS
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
    OTHER_CLUSTER
  }

  /**
   * Creates the directory state.
   *
   * @param root an empty directory of the real file system, for this directory state only
   */
  SimulatedDisk createDisk(Path root, long seed) throws IOException {
    var disk = new SimulatedDisk(seed);
    var fixture = new DirectoryFixture(disk, new MemoryEngines(disk), root);
    DirectoryFixture.states().get(directory).create(fixture);
    Path backup = root.resolve("backups/keelson-20261223T233005Z-48211-3f9a12c7.db");
    fixture.write(backup, new byte[0]);
    Files.createDirectories(backup.getParent());
    Files.write(backup, new byte[0]);
    return disk;
  }

  MemberStorage start(SimulatedDisk disk, Path root) throws StartException {
    var usual = MemberTuning.of(1L << 28);
    var tuning =
        new MemberTuning(
            new MvccConfig(1_000, 0, 0, 0),
            usual.log().withAllocationBytes(4_096),
            usual.watch(),
            1,
            1,
            1,
            1);
    var clock = new ManualClock();
    var context =
        new StartupContext(
            tuning,
            clock,
            new SeededRandom(1),
            _ -> new ManualWorker(),
            disk,
            new MemoryEngines(disk),
            new Lookup(peers, clock),
            new UnexpectedEvents());
    return MemberStorage.open(config(root), context);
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
  static String nameOf(long id) {
    var names =
        Map.of(ID, "a", id("b"), "b", id("z"), "z", SUCCESSOR, "successor", ADDED_ID, "added");
    return names.getOrDefault(
        id,
        Lineage.areRelated(id, ID)
            ? "new for a"
            : Lineage.areRelated(id, id("b")) ? "new for b" : "other");
  }

  private record Lookup(Peers peers, ManualClock clock) implements MemberLookup {
    @Override
    public Optional<MemberTable> ask(String peerUrl, Duration timeout) {
      if (!peerUrl.equals(url("b"))
          && (!peerUrl.equals(url("c")) || peers == Peers.ONLY_B_KNOWS_A)) {
        return Optional.empty();
      }
      return switch (peers) {
        case SILENT -> Optional.empty();
        case NEVER_MET_A -> Optional.of(started(INITIAL, "b", "c"));
        case KNOW_A, ONLY_B_KNOWS_A, A_IS_RUNNING -> Optional.of(RUNNING);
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
    public boolean isRunning(ServerIdentity member, String peerUrl, Duration timeout) {
      return peers == Peers.A_IS_RUNNING && peerUrl.equals(url("a"));
    }

    @Override
    public List<String> awaitCaller(ServerConfig config, long clusterId, Duration timeout) {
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
