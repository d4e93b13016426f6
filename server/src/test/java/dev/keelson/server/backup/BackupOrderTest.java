package dev.keelson.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.keelson.api.backup.PartContent;
import dev.keelson.api.command.Command;
import dev.keelson.server.backup.BackedUpCluster.Setup;
import dev.keelson.server.model.StoreImage;
import dev.keelson.server.support.age.Recipients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The log orders backups, whatever the clock says, and a stop leaves nothing unsaved. */
class BackupOrderTest {
  private static final long BEGIN = 1_767_323_045;
  private static final long MONTH = 30 * 86_400;

  @TempDir private Path directory;

  private BackedUpCluster cluster(boolean slowReads) {
    var cluster = new BackedUpCluster(new Setup(directory, 0, BEGIN, 100, false, slowReads));
    put(cluster);
    cluster.save();
    return cluster;
  }

  private static void put(BackedUpCluster cluster) {
    var command = Command.newBuilder();
    command.getPutBuilder().setKey(ByteString.copyFromUtf8("k"));
    cluster.commit(command.build());
  }

  private static void addRole(BackedUpCluster cluster, String name) {
    var command = Command.newBuilder();
    command.getAuthBuilder().getRoleAddBuilder().setName(name);
    cluster.commit(command.build());
  }

  private static void save(BackedUpCluster cluster, long afterSeconds) {
    cluster.pass(afterSeconds);
    cluster.save();
  }

  private BackupDirectory place() {
    return new BackupDirectory(RecordingPlace.unsyncedDisk(), directory);
  }

  private StoreImage restore(Wanted wanted) throws IOException {
    try (var saved = SavedStore.open(place(), wanted, place())) {
      return StoreImage.of(saved);
    }
  }

  private StoreImage restoreAt(long seconds) throws IOException {
    return restore(new Wanted.AtTime(Instant.ofEpochSecond(BEGIN + seconds)));
  }

  @Test
  void aRoleThatIsAddedAfterTheClockWasSetBackIsRestored() throws IOException {
    try (var cluster = cluster(false)) {
      cluster.stepClock(-600);
      addRole(cluster, "reader");
      save(cluster, 1);
    }

    assertThat(restore(new Wanted.Newest()).settings().auth().roles()).containsKey("reader");
  }

  @Test
  void aTimeThatTheClockPassedTwiceIsRefused() throws IOException {
    try (var cluster = cluster(false)) {
      for (int i = 0; i < 6; i++) {
        cluster.stepClock(i == 3 ? -25 : 0);
        put(cluster);
        save(cluster, 10);
      }
    }

    assertThat(restoreAt(5).revision()).isEqualTo(2);
    assertThatThrownBy(() -> restoreAt(22))
        .hasMessageContaining("more than once, at revisions 4 and 6");
    assertThat(restoreAt(33).revision()).isEqualTo(7);
  }

  /** With 0, the oldest files are missing, as after the retention period. */
  @ParameterizedTest
  @CsvSource({"0, 3, 7", "2, 3, 7", "0, 4, 7", "2, 4, 7", "5, 6, 4"})
  void aRepeatedTimeIsRefusedIfOneOccurrenceIsMissing(
      int firstMissing, int lastMissing, int savedRevision) throws IOException {
    try (var cluster = new BackedUpCluster(new Setup(directory, 0, BEGIN, 100, true, false))) {
      for (int i = 0; i < 8; i++) {
        cluster.stepClock(i == 5 ? -35 : 0);
        put(cluster);
        save(cluster, 10);
      }
      for (var written : cluster.written()) {
        long step = written.part().head().getRevision() - 2;
        if (firstMissing <= step && step <= lastMissing) {
          Files.delete(directory.resolve(written.part().file().name()));
        }
      }
    }

    assertThatThrownBy(() -> restoreAt(33))
        .hasMessageContaining(
            "more than once, at revision %d and in a period whose changes", savedRevision);
  }

  @Test
  void aLeaderWhoseClockIsSlightlyBehindRepeatsNoTime() throws IOException {
    try (var cluster = cluster(false)) {
      put(cluster);
      save(cluster, 10);
      cluster.elect(1);
      cluster.stepClock(-2);
      put(cluster);
      save(cluster, 0);
      save(cluster, 60);
    }

    assertThat(restoreAt(10).revision()).isEqualTo(2);
    assertThat(restoreAt(11).revision()).isEqualTo(4);
  }

  @Test
  void anEmptyFileDoesNotLetAnotherClusterIntoTheTimeline() throws IOException {
    cluster(false).close();
    try (var drill = new BackedUpCluster(new Setup(directory, 1, BEGIN + 100, 100, false, false))) {
      IntStream.range(0, 5).forEach(_ -> put(drill));
      Files.createFile(directory.resolve(new ChangesFile("0000beef", 6, 1, 6).name()));
      drill.save();
    }

    assertThat(SavedTimeline.list(place())).hasSize(2);
  }

  @Test
  void timesAfterAShortJumpIntoTheFutureAreRestoredExactly() throws IOException {
    try (var cluster = cluster(false)) {
      cluster.stepClock(MONTH);
      put(cluster);
      save(cluster, 4);
      cluster.stepClock(-MONTH);
      addRole(cluster, "early");
      save(cluster, 6);
      addRole(cluster, "late");
      save(cluster, 10);
    }

    var image = restoreAt(15);
    assertThat(image.revision()).isEqualTo(3);
    assertThat(image.settings().auth().roles()).containsOnlyKeys("early");
    var wanted = new Wanted.AtTime(Instant.ofEpochSecond(BEGIN + 15));
    try (var saved = SavedStore.open(place(), wanted, place())) {
      assertThat(saved.warnings()).anyMatch(each -> each.line().contains("clock was set back"));
    }
  }

  @Test
  void slowlyReadLeasesDelayNoRoleAndAreSavedAtAStop() throws IOException {
    try (var cluster = cluster(true)) {
      save(cluster, 10);
      addRole(cluster, "reader");
      save(cluster, 1);
      assertThat(restore(new Wanted.Newest()).settings().auth().roles()).containsKey("reader");

      var grant = Command.newBuilder();
      grant.getLeaseGrantBuilder().setLeaseId(7).setTtlSeconds(60);
      cluster.commit(grant.build());
      long _ = cluster.restart(0, true);
    }

    assertThat(restore(new Wanted.Newest()).settings().leases()).containsKey(7L);
  }

  @Test
  void aLeaderThatHasHandedOverSavesItsLastWriteWhenItStops() throws IOException {
    try (var cluster = cluster(false)) {
      put(cluster);
      cluster.elect(1);
      long _ = cluster.restart(0, true);
    }

    assertThat(restore(new Wanted.Newest()).revision()).isEqualTo(3);
  }

  @Test
  void everyBitOfAHeaderIsChecked() throws IOException {
    try (var cluster = cluster(false)) {
      put(cluster);
      save(cluster, 1);
      var last = cluster.written().getLast().part().file();
      Path file = directory.resolve(last.name());
      byte[] intact = Files.readAllBytes(file);
      for (int bit = 0; bit < Parts.HEADER_BYTES * Byte.SIZE; bit++) {
        byte[] flipped = intact.clone();
        flipped[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
        Files.write(file, flipped);
        try (var parts = PartReader.open(place(), last)) {
          assertThat(parts.next()).as("bit %d", bit).isEmpty();
        }
      }
      intact[6] ^= 1;
      Files.write(file, intact);

      long _ = cluster.restart(0, false);
      put(cluster);
      save(cluster, 1);
    }

    assertThat(restore(new Wanted.Newest()).revision()).isEqualTo(4);
  }

  /** Both saw the same end of the stream, and neither saw the other's first file. */
  @Test
  void partsOfTwoLogsInOneStreamAreRefused() throws IOException {
    try (var cluster = cluster(false)) {
      put(cluster);
      save(cluster, 1);
      var last = cluster.written().getLast().part();
      var head = last.head().toBuilder().setAfterRevision(last.head().getRevision());
      head.getPointBuilder().setTerm(9).setFirstIndex(last.head().getPoint().getIndex());
      var other =
          new ChangesFile(
              last.file().stream(), head.getAfterRevision(), last.file().number() + 1, 3);
      Files.write(
          directory.resolve(other.name()),
          Parts.encode(head.build(), PartContent.getDefaultInstance(), Recipients.NONE));
    }

    assertThatThrownBy(() -> restore(new Wanted.Newest())).hasMessageContaining("two clusters");
  }
}
