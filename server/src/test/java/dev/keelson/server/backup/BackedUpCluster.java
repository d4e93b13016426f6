package dev.keelson.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.command.Caller;
import dev.keelson.api.command.Command;
import dev.keelson.machine.testing.ManualClock;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.machine.testing.SeededRandom;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.machine.time.Clock;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.LogPosition;
import dev.keelson.raft.LogReader;
import dev.keelson.server.cluster.ClusterBirth;
import dev.keelson.server.config.BackupLocation;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.state.apply.LogReplay;
import dev.keelson.server.state.apply.MemberRegister;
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
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Three members with real stores, appliers and backups, on one thread and on virtual time. They
 * share a log that needs no consensus.
 */
final class BackedUpCluster implements LogReader, AutoCloseable {
  static final int MEMBERS = 3;

  private static final MvccConfig STORE = new MvccConfig(1_000, 0, 0, 0);

  Consumer<ChangesFile> afterAppend = _ -> {};

  private final Setup setup;
  private final Recipients recipients;
  private final List<Entry> log = new ArrayList<>();
  private final List<Member> members;
  private final List<Written> written = new ArrayList<>();
  private final ManualClock clock = new ManualClock(1);
  private final SeededRandom random;
  private long now;
  private int leader;
  private long term = 1;

  /**
   * How the cluster is run.
   *
   * @param seed also sets the cluster's data directories apart from those of other clusters
   * @param slowReads makes each read of the leases seem slow, so that the writer skips some
   */
  record Setup(
      Path directory,
      long seed,
      long epochSeconds,
      int keep,
      boolean likeBucket,
      boolean slowReads) {
    static final long INTERVAL_SECONDS = 600;
  }

  /** A part, and the number of commands that its writer had applied. */
  record Written(RecordingPlace.Appended part, int step) {}

  BackedUpCluster(Setup setup) {
    this(setup, Recipients.NONE);
  }

  BackedUpCluster(Setup setup, Recipients recipients) {
    this.recipients = recipients;
    this.setup = setup;
    this.now = setup.epochSeconds;
    this.random = new SeededRandom(setup.seed);
    this.members = IntStream.range(0, MEMBERS).mapToObj(Member::new).toList();
  }

  private final class Member {
    final int number;
    final SimulatedDisk disk = new SimulatedDisk(1);
    MvccStore store;
    ManualWorker worker = new ManualWorker();
    RecordingPlace place;
    Backups backups;

    Member(int number) {
      this.number = number;
      this.store = openStore();
      MemberRegister.create(store, ClusterBirth.tableOf(Map.of("m", List.of("http://m:1")), "t"));
      store.commitBatch(LogPosition.ZERO);
      store.flush();
      this.place = openPlace();
      this.backups = startBackups();
    }

    private MvccStore openStore() {
      var opened = MvccStore.open(MemoryEngine.open(disk, Path.of("/state")), STORE);
      opened.journal().enable();
      return opened;
    }

    private RecordingPlace openPlace() {
      return new RecordingPlace(
          setup.directory,
          setup.likeBucket,
          part -> {
            afterAppend.accept(part.file());
            // A placeholder repeats the head of the part before it.
            boolean repeats = part.file().writer() == ChangesFile.PLACEHOLDER && !written.isEmpty();
            int step = repeats ? written.getLast().step : (int) store.applied().index();
            written.add(new Written(part, step));
          });
    }

    private Backups startBackups() {
      long first = (setup.seed + 1) * MEMBERS;
      Clock seen =
          () -> {
            clock.advance(setup.slowReads ? TimeUnit.MILLISECONDS.toNanos(100) : 0);
            return clock.nanoTime();
          };
      var location = new BackupLocation.Directory(setup.directory);
      var started =
          new Backups(
              new ServerConfig.Backup(
                  location,
                  Setup.INTERVAL_SECONDS,
                  setup.keep,
                  Setup.INTERVAL_SECONDS * setup.keep,
                  recipients),
              place,
              new BackupSource(
                  store::openView,
                  () -> leader == number ? term : 0,
                  () -> 0,
                  () -> () -> true,
                  1,
                  new BackupWriters(first + number, id -> id >= first && id < first + MEMBERS),
                  new ReadRate(0, clock),
                  seen,
                  () -> now,
                  random,
                  setup.seed % 4 == 3 ? 200 : 0),
              new RestoreTrial(place, RecordingPlace.unsyncedDisk(), setup.directory),
              cause -> {
                throw new AssertionError(cause);
              },
              worker);
      started.start();
      return started;
    }

    void catchUp() {
      LogReplay.run(store, BackedUpCluster.this, log.size());
    }

    void kill() {
      assertThat(backups.failedTrials()).as("failed restore trials").isZero();
      try {
        place.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      store.close();
    }

    void start() {
      store = openStore();
      worker = new ManualWorker();
      place = openPlace();
      backups = startBackups();
    }
  }

  /** Commits a command, and applies it on the leader. */
  void commit(Command command) {
    var trusted =
        command.toBuilder()
            .setCaller(Caller.newBuilder().setMember(true))
            .setRequestId(random.nextLong())
            .build();
    log.add(new Entry(term, log.size() + 1L, EntryType.COMMAND, Bytes.wrap(trusted.toByteArray())));
    members.get(leader).catchUp();
  }

  void pass(long seconds) {
    now += seconds;
    clock.advance(TimeUnit.SECONDS.toNanos(seconds));
  }

  /** Sets the wall clock alone. */
  void stepClock(long seconds) {
    now += seconds;
  }

  /** Lets each member do one round of its backups. */
  void save() {
    members.forEach(member -> member.worker.run());
  }

  /** Lets a member apply the log, and remove the compacted versions if its backups agree. */
  void advance(int number) {
    var member = members.get(number);
    member.catchUp();
    var compactor = member.store.compactor();
    long revision = compactor.scheduledRevision();
    boolean more = revision > compactor.finishedRevision() && member.backups.letsGo(revision);
    while (more) {
      more = compactor.stepUpTo(revision);
    }
  }

  void flush(int number) {
    members.get(number).store.flush();
  }

  void elect(int number) {
    members.get(number).catchUp();
    leader = number;
    term++;
  }

  /** Restarts a member, and returns the revision of the store that it finds on its disk. */
  long restart(int number, boolean clean) {
    var member = members.get(number);
    if (clean) {
      member.backups.close();
      member.store.flush();
    }
    member.kill();
    member.start();
    long revision = member.store.revision();
    elect(leader);
    return revision;
  }

  long now() {
    return now;
  }

  /** Every part that any member has written, in order. */
  List<Written> written() {
    return List.copyOf(written);
  }

  @Override
  public long firstIndex() {
    return 1;
  }

  @Override
  public long lastIndex() {
    return log.size();
  }

  @Override
  public long termAt(long index) {
    return log.get((int) index - 1).term();
  }

  @Override
  public List<Entry> read(long from, long to, long maxBytes) {
    return log.subList((int) from - 1, (int) to - 1);
  }

  @Override
  public void close() {
    members.forEach(Member::kill);
  }
}
