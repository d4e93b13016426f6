package dev.keelson.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.etcd.store.EtcdLease;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.testing.ManualClock;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.machine.testing.SeededRandom;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.config.BackupLocation;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.StoredLease;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import dev.keelson.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each state between two backups comes back as it was. */
@Tag("safety")
class SavedStoreTest {
  private static final long BEGIN = 1_767_323_045;
  private static final long HOUR = 3_600;

  @TempDir private Path directory;

  private final MvccStore store =
      MvccStore.open(
          MemoryEngine.open(new SimulatedDisk(1), Path.of("/state")), MvccConfig.defaults());
  private final ManualWorker worker = new ManualWorker();
  private boolean leads = true;
  private long now = BEGIN;
  private long index;

  @BeforeEach
  void start() {
    store.journal().enable();
    var clock = new ManualClock(1);
    var location = new BackupLocation.Directory(directory);
    var place = new BackupDirectory(new PosixDisk(), directory);
    new Backups(
            new ServerConfig.Backup(location, HOUR, 100),
            place,
            new BackupSource(
                store::openView,
                () -> leads ? 1 : 0,
                () -> 0,
                () -> () -> true,
                1,
                new BackupWriters(7, _ -> false),
                new ReadRate(0, clock),
                clock,
                () -> now,
                new SeededRandom(6),
                0),
            new RestoreTrial(place, new PosixDisk(), directory),
            cause -> {
              throw new AssertionError(cause);
            },
            worker)
        .start();
  }

  private void commit() {
    store.commitBatch(new LogPosition(1, ++index));
  }

  private void put(String key, int valueBytes, long lease) {
    var txn = store.begin();
    txn.put(bytes(key), Bytes.wrap(new byte[valueBytes]), lease);
    txn.commit();
    commit();
  }

  private static Bytes bytes(String text) {
    return Bytes.wrap(text.getBytes(java.nio.charset.StandardCharsets.UTF_8));
  }

  private BackupDirectory place() {
    return new BackupDirectory(new PosixDisk(), directory);
  }

  private SavedStore open(Wanted wanted) throws IOException {
    return SavedStore.open(place(), wanted, place());
  }

  /** All changes up to a revision, as they are stored. */
  private List<String> history(long revision) {
    var history = new ArrayList<String>();
    try (var view = store.openView()) {
      view.content()
          .forEachChange(
              (at, delete, keyValue) -> {
                if (at.main() <= revision) {
                  history.add(row(at.main(), at.sub(), delete, keyValue));
                }
              });
    }
    return history;
  }

  private static String row(long main, long sub, boolean delete, byte[] keyValue) {
    return main + "." + sub + delete + HexFormat.of().formatHex(keyValue);
  }

  private static List<String> history(SavedStore saved) throws IOException {
    var history = new ArrayList<String>();
    saved.changes(
        change ->
            history.add(
                row(
                    change.main(),
                    change.sub(),
                    change.delete(),
                    change.keyValue().toByteArray())));
    return history;
  }

  private void write(Random random) {
    var txn = store.begin();
    for (int change = random.nextInt(4); change >= 0; change--) {
      var key = Bytes.wrap(new byte[] {(byte) change});
      if (random.nextInt(3) == 0) {
        txn.deleteRange(new KeyRange.Single(key));
      } else {
        txn.put(key, Bytes.wrap(new byte[random.nextInt(50)]), 0);
      }
    }
    txn.commit();
    commit();
  }

  static LongStream seeds() {
    return Seeds.of(SavedStoreTest.class, 4);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyRevisionIsTheSame(long seed) throws IOException {
    var random = new Random(seed);
    worker.run();
    for (int i = 0; i < 60; i++) {
      write(random);
      now += random.nextInt(20) == 0 ? HOUR : 1;
      leads = random.nextInt(10) > 0;
      if (random.nextInt(3) > 0) {
        worker.run();
      }
    }
    leads = true;
    worker.run();

    for (long revision = 1; revision <= store.revision(); revision++) {
      try (var saved = open(new Wanted.AtRevision(revision))) {
        assertThat(saved.revision()).isEqualTo(revision);
        assertThat(history(saved)).as("revision %d", revision).isEqualTo(history(revision));
      }
    }
  }

  /** More than fits into one part. */
  @Test
  void aRevisionMayTakeSeveralParts() throws IOException {
    worker.run();
    var txn = store.begin();
    for (int i = 0; i < 5; i++) {
      txn.put(bytes("large " + i), Bytes.wrap(new byte[700_000]), 0);
    }
    txn.commit();
    commit();
    worker.run();

    try (var saved = open(new Wanted.Newest())) {
      assertThat(saved.revision()).isEqualTo(2);
      assertThat(history(saved)).isEqualTo(history(2)).hasSize(5);
    }
  }

  @Test
  void aTimeLeadsToTheStateBeforeIt() throws IOException {
    worker.run();
    for (int second = 1; second < 9; second++) {
      now = BEGIN + 10L * second;
      put("k", 1, 0);
      worker.run();
    }

    assertThat(revisionAt(BEGIN + 1)).isEqualTo(1);
    assertThat(revisionAt(BEGIN + 10)).isEqualTo(1);
    assertThat(revisionAt(BEGIN + 11)).isEqualTo(2);
    assertThat(revisionAt(BEGIN + 79)).isEqualTo(8);
    assertThat(revisionAt(BEGIN + 81)).isEqualTo(9);
    assertThat(warningsAt(BEGIN + 11)).isEmpty();
    assertThat(warningsAt(BEGIN + 79))
        .singleElement()
        .asString()
        .contains("revision 8", "Revisions 9 to 9", "may have been written before");
    assertThatThrownBy(() -> revisionAt(BEGIN + 82))
        .hasMessage(
            "2026-01-02T03:05:27Z is not in %s, which has 2026-01-02T03:04:06Z to"
                    .formatted(directory)
                + " 2026-01-02T03:05:26Z");
  }

  private List<Problem> warningsAt(long epochSeconds) throws IOException {
    try (var saved = open(new Wanted.AtTime(Instant.ofEpochSecond(epochSeconds)))) {
      return saved.warnings();
    }
  }

  private long revisionAt(long epochSeconds) throws IOException {
    try (var saved = open(new Wanted.AtTime(Instant.ofEpochSecond(epochSeconds)))) {
      return saved.revision();
    }
  }

  @Test
  void whatIsNotCoveredIsRefusedWithWhatIs() throws IOException {
    assertThatThrownBy(() -> open(new Wanted.Newest()))
        .hasMessage("there are no backups in " + directory);
    put("k", 1, 0);
    worker.run();
    put("k", 1, 0);
    worker.run();

    assertThatThrownBy(() -> open(new Wanted.AtRevision(1)))
        .hasMessage("revision 1 is not in " + directory + ", which has 2 to 3");
    assertThatThrownBy(() -> open(new Wanted.AtRevision(4)))
        .hasMessage("revision 4 is not in " + directory + ", which has 2 to 3");
  }

  /** The keys of a lease must not outlive it for ever, nor go with a lease that is gone since. */
  @Test
  void leasesAreThoseOfTheMoment() throws IOException {
    store.putLease(new StoredLease(5, 600, 0, 1));
    put("five", 1, 5);
    worker.run();
    store.putLease(new StoredLease(6, 30, 0, 1));
    put("six", 1, 6);
    worker.run();
    put("seven", 1, 7); // granted and gone before anybody looked
    store.deleteLease(new StoredLease(5, 600, 0, 1));
    commit();
    worker.run();

    assertThat(leases(2))
        .as("the last state before revision 3")
        .containsExactlyInAnyOrder(new EtcdLease(5, 600, 0), new EtcdLease(6, 30, 0));
    assertThat(leases(3))
        .containsExactlyInAnyOrder(new EtcdLease(5, 600, 0), new EtcdLease(6, 30, 0));
    assertThat(leases(4))
        .containsExactlyInAnyOrder(new EtcdLease(6, 30, 0), new EtcdLease(7, 60, 0));
  }

  @Test
  void revisionsThatHaveLeftTheJournalAreRefused() throws IOException {
    worker.run();
    put("early", 1, 0);
    put("early", 1, 0);
    for (long id = 1; id <= 40_000; id++) {
      store.putLease(new StoredLease(id, 600, 0, 1));
    }
    put("late", 1, 0);
    store.deleteLease(new StoredLease(1, 600, 0, 1));
    put("late", 1, 0);
    store.deleteLease(new StoredLease(2, 600, 0, 1));
    commit();
    worker.run();

    assertThatThrownBy(() -> leases(2)).hasMessageContaining("lacks the leases");
    assertThat(leases(3)).hasSize(40_000);
    assertThat(leases(4)).hasSize(39_999);
    assertThat(leases(5)).hasSize(39_998);
  }

  private List<EtcdLease> leases(long revision) throws IOException {
    try (var saved = open(new Wanted.AtRevision(revision))) {
      saved.changes(_ -> {});
      return saved.state(lease -> lease == 7).leases();
    }
  }

  /** As after a loss of power; the next leader writes it again. */
  @Test
  void aTornEndIsPassedOver() throws IOException {
    worker.run();
    put("1", 100, 0);
    worker.run();
    put("2", 100, 0);
    worker.run();
    cutLastFile();
    assertThat(newest()).isEqualTo(2);

    leads = false;
    worker.run();
    leads = true;
    put("3", 100, 0);
    worker.run();

    try (var saved = open(new Wanted.AtRevision(4))) {
      assertThat(history(saved)).isEqualTo(history(4));
    }
  }

  private long newest() throws IOException {
    return Coverage.of(place()).spans().getFirst().lastRevision();
  }

  private void cutLastFile() throws IOException {
    try (var files = Files.list(directory)) {
      Path last =
          files
              .filter(file -> file.getFileName().toString().startsWith("changes-"))
              .max(Path::compareTo)
              .orElseThrow();
      try (var file = Files.newByteChannel(last, StandardOpenOption.WRITE)) {
        var _ = file.truncate(file.size() - 1);
      }
    }
  }

  @Test
  void aMissingFileIsNoticed() throws IOException {
    worker.run();
    for (int i = 0; i < 3; i++) {
      put("k", 1, 0);
      leads = false;
      worker.run();
      leads = true;
      worker.run();
    }
    var files = SavedStream.all(place(), _ -> {}).getFirst().changes();
    Files.delete(directory.resolve(files.get(files.size() - 2).name()));

    assertThatThrownBy(() -> open(new Wanted.Newest()))
        .hasMessageStartingWith(directory + " lacks the changes from revision 3 to 3");
  }
}
