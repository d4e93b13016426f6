package dev.keelson.server.backup;

import dev.keelson.api.command.Caller;
import dev.keelson.api.command.Command;
import dev.keelson.api.command.StateClaim;
import dev.keelson.machine.testing.ManualClock;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.machine.testing.SeededRandom;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.LogReader;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.raft.membership.ConfigurationCodec;
import dev.keelson.server.bootstrap.restore.EtcdImport;
import dev.keelson.server.bootstrap.restore.MemberWriter;
import dev.keelson.server.bootstrap.restore.StoreOrigin;
import dev.keelson.server.cluster.ClusterBirth;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.config.BackupLocation;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.model.RandomHistory;
import dev.keelson.server.model.StoreModel;
import dev.keelson.server.state.apply.LogReplay;
import dev.keelson.server.support.age.Recipients;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Three members with real stores, appliers and backups, on one thread and on virtual time. Unlike a
 * {@link BackedUpCluster}, it can start from a restore or a disk copy, and its members can differ.
 */
final class OperatedCluster implements LogReader, AutoCloseable {
  static final long INTERVAL_SECONDS = 600;
  static final int KEPT_INTERVALS = 3;

  private static final MemberTable TABLE =
      ClusterBirth.tableOf(Map.of("m", List.of("http://m:1")), "t");

  final List<Member> members;
  final RandomHistory history;

  /** Added to the true time. */
  long clockError;

  private final Site site;
  private final Start start;
  private final List<Entry> log = new ArrayList<>();

  /** What the model did at each step, and the step after each entry of the log. */
  private final List<Consumer<StoreModel>> past = new ArrayList<>();

  private final List<Integer> steps = new ArrayList<>();
  private long base;
  private long term = 1;
  private int leader;

  /** What the clusters of a test share. */
  interface Site {
    Random random();

    ManualClock clock();

    Recipients recipients();

    Path scratch();

    BackupPlace placeOf(Member member);
  }

  /**
   * The first content of the data directories.
   *
   * @param firstDisk the ID of the first of them
   */
  private record Start(Consumer<MvccStore> fill, List<Consumer<StoreModel>> past, long firstDisk) {}

  final class Member {
    final int number;
    final MvccStore store =
        MvccStore.open(
            MemoryEngine.open(new SimulatedDisk(1), Path.of("/state")),
            new MvccConfig(1_000, 0, 0, 0));
    boolean hasKey = true;
    boolean hasMount = true;
    boolean isKilled;
    boolean hasFinding;
    long leadsInTerm;
    long followsInTerm;
    Backups backups;
    private ManualWorker worker = new ManualWorker();

    Member(int number) {
      this.number = number;
      start.fill.accept(store);
      store.journal().enable();
      base = store.applied().index();
      this.backups = startBackups();
    }

    OperatedCluster cluster() {
      return OperatedCluster.this;
    }

    /** The step of the model that its store is at. */
    int step() {
      long applied = store.applied().index() - base;
      return applied == 0 ? start.past.size() : steps.get((int) applied - 1);
    }

    private Backups startBackups() {
      var rule =
          new ServerConfig.Backup(
              new BackupLocation.Directory(Path.of("unused")),
              INTERVAL_SECONDS,
              1,
              KEPT_INTERVALS * INTERVAL_SECONDS,
              hasKey ? site.recipients() : Recipients.NONE);
      var source =
          new BackupSource(
              store::openView,
              () -> leadsInTerm,
              () -> followsInTerm,
              this::barrier,
              1,
              new BackupWriters(start.firstDisk + number, id -> id / 10 == start.firstDisk / 10),
              new ReadRate(0, site.clock()),
              site.clock(),
              OperatedCluster.this::now,
              new SeededRandom(site.random().nextLong()),
              0);
      var place = site.placeOf(this);
      var trial = new RestoreTrial(place, RecordingPlace.unsyncedDisk(), site.scratch());
      var started =
          new Backups(
              rule,
              place,
              source,
              trial,
              cause -> {
                throw new AssertionError(cause);
              },
              worker);
      started.start();
      return started;
    }

    private BooleanSupplier barrier() {
      long committed = lastIndex();
      return () -> store.applied().index() >= committed;
    }

    void catchUp() {
      LogReplay.run(store, OperatedCluster.this, lastIndex());
      leadsInTerm = number == leader ? term : 0;
      followsInTerm = number == leader ? 0 : term;
      var compactor = store.compactor();
      long revision = compactor.scheduledRevision();
      boolean more = revision > compactor.finishedRevision() && backups.letsGo(revision);
      while (more) {
        more = compactor.stepUpTo(revision);
      }
    }

    void save() {
      long _ = worker.run();
    }

    /** A clean stop, and a start with the present flags. */
    void restart() {
      backups.close();
      worker = new ManualWorker();
      backups = startBackups();
    }

    /** A start after a crash, which has saved nothing more. */
    void crash() {
      isKilled = true;
      restart();
      isKilled = false;
    }

    boolean reportsProblem() {
      return backups.status().incomplete()
          || backups.failingSinceEpochSeconds() != 0
          || backups.lastSavedChangeAgeSeconds() > 0;
    }
  }

  private OperatedCluster(Site site, Start start) {
    this.site = site;
    this.start = start;
    this.history = new RandomHistory(site.random().nextLong());
    start.past.forEach(this::remember);
    this.members = IntStream.range(0, 3).mapToObj(Member::new).toList();
  }

  static OperatedCluster bootstrap(Site site) {
    return new OperatedCluster(
            site, new Start(store -> MemberWriter.begin(store, TABLE), List.of(), newDisks(site)))
        .start();
  }

  private static long newDisks(Site site) {
    return 10 * site.random().nextLong(1, Integer.MAX_VALUE);
  }

  /** A new cluster from a restore that has equalled this one at a step. */
  OperatedCluster restored(int step, StoreOrigin origin, long raise) throws IOException {
    long compacted = origin.compactedRevision();
    var before = new ArrayList<>(past.subList(0, step));
    before.add(model -> model.jump(compacted, raise));
    Consumer<MvccStore> fill =
        store -> {
          try {
            var copy = EtcdImport.run("backups", origin, store, TABLE);
            copy.markRestored();
            if (raise > 0) {
              copy.raiseRevision(raise);
            }
            var _ = copy.finish();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        };
    return new OperatedCluster(site, new Start(fill, before, newDisks(site))).start();
  }

  /** Starts copies of the disks as they were some entries ago, optionally by a forced recovery. */
  OperatedCluster copied(int entriesAgo, OptionalLong recoveryRaise) {
    var copy = new OperatedCluster(site, start);
    int entries = Math.max(1, log.size() - entriesAgo);
    copy.log.addAll(log.subList(0, entries));
    copy.steps.addAll(steps.subList(0, entries));
    past.subList(start.past.size(), steps.get(entries - 1)).forEach(copy::remember);
    copy.term = copy.log.getLast().term();
    recoveryRaise.ifPresent(copy::recover);
    return copy.start();
  }

  private void recover(long raise) {
    long id = TABLE.members().getFirst().id();
    var note = Command.newBuilder();
    note.getMemberChangeBuilder().getRecoveryBuilder().setMemberId(id).setRaiseRevision(raise);
    var alone = new Configuration(++term, List.of(id), List.of(), List.of(), List.of());
    remember(model -> model.jump(model.last().compacted(), raise));
    append(
        EntryType.CONFIGURATION,
        ConfigurationCodec.encode(alone, Bytes.wrap(note.build().toByteArray())));
  }

  private void remember(Consumer<StoreModel> step) {
    past.add(step);
    step.accept(model());
  }

  /** A member that starts publishes itself, which changes no data. */
  OperatedCluster start() {
    elect(site.random().nextInt(members.size()));
    append(Command.newBuilder().setStateClaim(StateClaim.getDefaultInstance()));
    members.forEach(Member::catchUp);
    return this;
  }

  /** The other members learn of it when they catch up. */
  void elect(int number) {
    leader = number;
    term++;
    append(EntryType.NO_OP, Bytes.wrap(new byte[0]));
    leader().catchUp();
  }

  /** Commits a random command, and applies it on the leader. */
  void write() {
    var command = history.next();
    past.add(model -> model.apply(command));
    append(command.toBuilder().setCaller(Caller.newBuilder().setMember(true)));
    leader().catchUp();
  }

  private void append(Command.Builder command) {
    append(
        EntryType.COMMAND,
        Bytes.wrap(command.setRequestId(site.random().nextLong()).build().toByteArray()));
  }

  private void append(EntryType type, Bytes payload) {
    log.add(new Entry(term, lastIndex() + 1, type, payload));
    steps.add(past.size());
  }

  /** Whether both logs have the same entry at an index. Request IDs are random. */
  boolean hasEntry(OperatedCluster other, long index) {
    return index <= base || read(index, index + 1, 0).equals(other.read(index, index + 1, 0));
  }

  Member leader() {
    return members.get(leader);
  }

  StoreModel model() {
    return history.model();
  }

  long now() {
    return 1_767_323_045 + TimeUnit.NANOSECONDS.toSeconds(site.clock().nanoTime()) + clockError;
  }

  @Override
  public long firstIndex() {
    return base + 1;
  }

  @Override
  public long lastIndex() {
    return base + log.size();
  }

  @Override
  public long termAt(long index) {
    return log.get((int) (index - firstIndex())).term();
  }

  @Override
  public List<Entry> read(long from, long to, long maxBytes) {
    return log.subList((int) (from - firstIndex()), (int) (to - firstIndex()));
  }

  /** Stops all members cleanly. */
  @Override
  public void close() {
    members.forEach(member -> member.backups.close());
    members.forEach(member -> member.store.close());
  }
}
