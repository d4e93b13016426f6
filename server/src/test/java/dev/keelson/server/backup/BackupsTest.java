package dev.keelson.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.etcd.store.EtcdStore;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.testing.ManualClock;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.machine.testing.SeededRandom;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.config.BackupLocation;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.ReadView;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a member saves its store, and what is in the directory then. */
class BackupsTest {
  private static final long SECOND = 1_000_000_000;
  private static final long HOUR = 3_600;

  /** 2026-01-02 03:04:05 UTC. */
  private static final long BEGIN = 1_767_323_045;

  @TempDir private Path parent;

  private final MvccStore store =
      MvccStore.open(
          MemoryEngine.open(new SimulatedDisk(1), Path.of("/state")), MvccConfig.defaults());
  private ManualWorker worker = new ManualWorker();
  private Path directory = Path.of("");
  private long leadsInTerm = 1;
  private Runnable beforeReading = () -> {};
  private final ManualClock clock = new ManualClock(1);
  private final SeededRandom random = new SeededRandom(6);
  private long now = BEGIN;
  private long index;

  @BeforeEach
  void nameTheDirectory() {
    directory = parent.resolve("made/by/the/member");
  }

  private Backups start(int keep) {
    var place = new BackupDirectory(new PosixDisk(), directory);
    var backups =
        new Backups(
            new ServerConfig.Backup(new BackupLocation.Directory(directory), HOUR, keep),
            place,
            new BackupSource(
                this::openView,
                () -> leadsInTerm,
                () -> 0,
                () -> () -> true,
                1,
                new BackupWriters(7, _ -> false),
                new ReadRate(0, clock),
                clock,
                () -> now,
                random,
                0),
            new RestoreTrial(place, new PosixDisk(), parent),
            cause -> {
              throw new AssertionError(cause);
            },
            worker);
    backups.start();
    return backups;
  }

  private ReadView openView() {
    beforeReading.run();
    return store.openView();
  }

  private void pass(long seconds) {
    now += seconds;
    clock.advance(seconds * SECOND);
  }

  private void put(String value) {
    var txn = store.begin();
    txn.put(bytes("key"), bytes(value), 0);
    txn.commit();
    store.commitBatch(new LogPosition(1, ++index));
  }

  private static Bytes bytes(String text) {
    return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  private void compact(long revision) {
    store.scheduleCompaction(revision);
    store.commitBatch(new LogPosition(1, ++index));
  }

  private List<String> files(String prefix) throws IOException {
    try (var files = Files.list(directory)) {
      return files
          .map(file -> String.valueOf(file.getFileName()))
          .filter(name -> name.startsWith(prefix))
          .sorted()
          .toList();
    }
  }

  /** Of the backups, without the stream of their changes. */
  private List<String> names() throws IOException {
    return files("keelson-").stream().map(name -> name.replaceAll("-[0-9a-f]{8}.db", "")).toList();
  }

  private Coverage.Span span() throws IOException {
    return spans().getFirst();
  }

  private List<Coverage.Span> spans() throws IOException {
    return Coverage.of(new BackupDirectory(new PosixDisk(), directory)).spans();
  }

  @Test
  void aBackupIsDueAtOnceAndThenAfterEachInterval() throws IOException {
    var backups = start(9);
    put("1");
    worker.run();

    assertThat(names()).containsExactly("keelson-20260102T030405Z-2");
    assertThat(worker.run()).isPositive();
    pass(HOUR - 1);
    assertThat(worker.run()).as("looks again when it is due").isEqualTo(SECOND);
    assertThat(names()).hasSize(1);
    put("2");
    pass(1);
    worker.run();

    assertThat(names()).containsExactly("keelson-20260102T030405Z-2", "keelson-20260102T040405Z-3");
    var newest = directory.resolve(files("keelson-").getLast());
    assertThat(backups.latest()).isEqualTo(new Backups.Latest(now, Files.size(newest)));
    assertThat(backups.failures()).isZero();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(newest)))
        .isEqualTo("rw-------");
    try (var read = EtcdStore.open(newest)) {
      assertThat(read.revision()).isEqualTo(3);
    }
  }

  /** Members may share the directory. */
  @Test
  void onlyTheLeaderSavesAndANewOneGoesOn() throws IOException {
    leadsInTerm = 0;
    start(9);
    worker.run();
    assertThat(directory).doesNotExist();

    leadsInTerm = 2;
    worker.run();
    put("1");
    leadsInTerm = 0;
    worker.run();
    put("2");
    leadsInTerm = 2;
    worker.run();

    assertThat(names()).hasSize(1);
    assertThat(spans()).hasSize(1);
    assertThat(span()).returns(1L, Coverage.Span::firstRevision);
    assertThat(span()).returns(3L, Coverage.Span::lastRevision);
  }

  /** Another one may have led in between, and have written the next changes. */
  @Test
  void inEachTermChangesGoIntoAnotherFile() throws IOException {
    start(9);
    worker.run();
    put("1");
    worker.run();
    int files = files("changes-").size();

    leadsInTerm = 3;
    put("2");
    worker.run();

    assertThat(files("changes-")).hasSize(files + 1);
    assertThat(spans()).hasSize(1);
    assertThat(span()).returns(3L, Coverage.Span::lastRevision);
  }

  @Test
  void aBackupEndsWithTheTermOfItsLeader() throws IOException {
    put("1");
    var backups = start(9);
    beforeReading = () -> leadsInTerm = 0;

    worker.run();

    assertThat(files("keelson-")).isEmpty();
    assertThat(backups.failures()).isZero();
  }

  /** A cluster that was restored goes on with other changes under the same revisions. */
  @Test
  void aLeaderOfAnotherClusterBeginsAnew() throws IOException {
    start(9);
    worker.run();
    put("1");
    worker.run();
    var ours = files("changes-").getLast();
    Files.move(
        directory.resolve(ours), directory.resolve(ours.replaceAll("-7$", "-8"))); // of another
    now++;
    worker = new ManualWorker();
    start(9);

    worker.run();

    assertThat(names()).hasSize(2);
    assertThat(spans()).hasSize(2);
  }

  @Test
  void aCompactionWaitsUntilItsChangesAreSaved() {
    var backups = start(9);
    worker.run();
    put("1");
    assertThat(backups.letsGo(1)).isTrue();

    assertThat(backups.letsGo(2)).isFalse();
    assertThat(worker.hasWork()).isTrue();
    worker.run();

    assertThat(backups.letsGo(2)).isTrue();
    put("2");
    assertThat(backups.letsGo(3)).isFalse();
    clock.advance(31 * SECOND);
    assertThat(backups.letsGo(3)).as("a place that hangs holds nothing up for long").isTrue();
  }

  private void removeCompacted() {
    while (store.compactor().step()) {}
  }

  @Test
  void compactionsKeepOneHistoryAndWriteNoBackups() throws IOException {
    var backups = start(3);
    worker.run();
    for (int i = 0; i < 6; i++) {
      put("1");
      put("2");
      put("3");
      compact(store.revision());
      assertThat(backups.letsGo(store.revision())).isFalse();
      pass(2);
      worker.run();
      assertThat(backups.letsGo(store.revision())).isTrue();
      removeCompacted();
    }

    assertThat(names()).hasSize(1);
    assertThat(spans()).hasSize(1);
    assertThat(span()).returns(1L, Coverage.Span::firstRevision);
    assertThat(span()).returns(19L, Coverage.Span::lastRevision);
    assertThat(backups.failures()).isZero();
  }

  @Test
  void changesThatAreGoneLeadToAnotherBackup() throws IOException {
    var backups = start(9);
    worker.run();
    put("1");
    put("2");
    put("3");
    compact(4);
    removeCompacted();
    now++;

    worker.run();

    assertThat(names()).containsExactly("keelson-20260102T030405Z-1", "keelson-20260102T030406Z-4");
    assertThat(spans()).hasSize(2);
    assertThat(backups.failures()).isEqualTo(1);
  }

  @Test
  void theOldestAreDeletedAndFilesOfOthersStay() throws IOException {
    Files.createDirectories(directory);
    Files.createFile(directory.resolve("notes.txt"));
    start(2);
    for (int i = 0; i < 4; i++) {
      worker.run();
      pass(HOUR);
    }

    assertThat(names()).containsExactly("keelson-20260102T050405Z-1", "keelson-20260102T060405Z-1");
    assertThat(files("notes")).hasSize(1);
    assertThat(span().backups()).isEqualTo(2);
  }

  /** A leader may not know yet that another one begins a history beside it. */
  @Test
  void changesWithoutABackupAreDeletedOnceTheirLeaderIsSilent() throws IOException {
    Files.createDirectories(directory);
    var others = directory.resolve("changes-0000beef-1-1-8");
    Files.createFile(others);
    start(1);
    worker.run();
    Files.write(others, new byte[1]);
    pass(HOUR);
    worker.run();
    assertThat(others).as("its first backup is still to come").exists();

    pass(HOUR);
    worker.run();

    assertThat(others).doesNotExist();
    assertThat(spans()).hasSize(1);
  }

  @Test
  void changesBeforeTheOldestBackupAreDeleted() throws IOException {
    start(2);
    for (int i = 0; i < 5; i++) {
      worker.run();
      put("value " + i);
      pass(HOUR);
    }

    worker.run();

    assertThat(files("changes-")).hasSizeLessThan(4);
    assertThat(spans()).hasSize(1);
    assertThat(span()).returns(5L, Coverage.Span::firstRevision);
    assertThat(span()).returns(6L, Coverage.Span::lastRevision);
  }

  @Test
  void aFailureIsCountedAndTriedAgain() throws IOException {
    Files.createFile(parent.resolve("made")); // where a directory should be
    var backups = start(9);

    assertThat(worker.run()).isEqualTo(60 * SECOND);
    assertThat(backups.failures()).isEqualTo(1);
    assertThat(backups.latest().epochSeconds()).isZero();

    Files.delete(parent.resolve("made"));
    worker.run();

    assertThat(names()).hasSize(1);
    assertThat(backups.latest().epochSeconds()).isEqualTo(now);
  }

  @Test
  void theNewestBackupIsTriedOnceADayWithTheChangesAfterIt() throws IOException {
    var backups = start(99);
    worker.run();
    assertThat(backups.trials()).as("there was none to be tried").isZero();
    for (int hour = 1; hour <= 26; hour++) {
      put("value " + hour);
      worker.run();
      pass(HOUR);
      worker.run();
    }

    assertThat(backups.trials()).isEqualTo(2);
    assertThat(backups.failedTrials()).isZero();
    assertThat(parent.resolve("backup.trial")).doesNotExist();
  }

  /** Each is tried again until one can be restored. */
  @Test
  void aBackupThatCannotBeRestoredIsToldOfAndFollowedByAnother() throws IOException {
    var backups = start(99);
    put("1");
    worker.run();
    var damaged = directory.resolve(files("keelson-").getLast());
    var content = Files.readAllBytes(damaged);
    content[content.length / 2] ^= 1;
    Files.write(damaged, content);

    pass(HOUR);
    worker.run();
    assertThat(backups.failedTrials()).isEqualTo(1);
    assertThat(names()).hasSize(2);

    pass(HOUR);
    worker.run();
    assertThat(backups.trials()).isEqualTo(2);
    assertThat(backups.failedTrials()).isEqualTo(1);
    assertThat(backups.failures()).isZero();
  }

  @Test
  void aClockThatWasSetBackStopsNoBackups() throws IOException {
    start(9);
    worker.run();
    now -= 24 * HOUR;
    worker.run();
    assertThat(names()).hasSize(1);

    pass(HOUR);
    worker.run();

    assertThat(names()).hasSize(2);
  }

  @Test
  void aMemberThatClosesBreaksItsBackupOff() throws IOException {
    put("1");
    var backups = start(9);
    beforeReading = backups::close;

    worker.run();

    assertThat(files("keelson-")).isEmpty();
    assertThat(backups.failures()).isZero();
  }
}
