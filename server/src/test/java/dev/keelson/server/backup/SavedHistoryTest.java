package dev.keelson.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.keelson.api.command.Command;
import dev.keelson.server.backup.BackedUpCluster.Setup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which streams of a location are one history, and what is refused within one. */
class SavedHistoryTest {
  private static final long BEGIN = 1_767_323_045;

  @TempDir private Path directory;

  private BackedUpCluster cluster(long seed, long epochSeconds, boolean likeBucket) {
    return new BackedUpCluster(new Setup(directory, seed, epochSeconds, 100, likeBucket, false));
  }

  /** One revision for each letter, which is the key. */
  private static void put(BackedUpCluster cluster, String keys) {
    for (int i = 0; i < keys.length(); i++) {
      var command = Command.newBuilder();
      command.getPutBuilder().setKey(ByteString.copyFromUtf8(keys.substring(i, i + 1)));
      cluster.commit(command.build());
    }
  }

  private static void save(BackedUpCluster cluster, long afterSeconds) {
    cluster.pass(afterSeconds);
    cluster.save();
  }

  private BackupDirectory place() {
    return new BackupDirectory(RecordingPlace.unsyncedDisk(), directory);
  }

  private SavedStore open(Wanted wanted) throws IOException {
    return SavedStore.open(place(), wanted, place());
  }

  /** Equal keys and revisions do not make one history. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "restored to the newest revision, abcd, ef",
    "restored from a later snapshot, abcdef, g",
    "restored to an earlier revision and idle, ab, ''",
    "restored to an earlier revision and written to, ab, xyz",
    "past the old revisions before its first backup, abxyz, ''",
    "started empty, '', ''",
    "started empty and given the same keys, '', abcd"
  })
  void aSecondClusterInTheSameLocation(String how, String before, String after) throws IOException {
    try (var first = cluster(0, BEGIN, false)) {
      save(first, 0);
      put(first, "abcd");
      save(first, 1);
    }
    try (var second = cluster(1, BEGIN + 100, false)) {
      put(second, before);
      save(second, 0);
      put(second, after);
      save(second, 1);
    }

    assertThat(Coverage.of(place()).histories()).as(how).hasSize(2);
    assertThatThrownBy(() -> open(new Wanted.Newest()))
        .hasMessageContaining("holds 2 different timelines; select one with --timeline=ID");
  }

  @Test
  void aTimeDuringWhichNothingWasSavedIsRefused() throws IOException {
    try (var cluster = cluster(0, BEGIN, false)) {
      save(cluster, 0);
      put(cluster, "ab");
      save(cluster, 500);
    }

    assertThatThrownBy(() -> open(new Wanted.AtTime(Instant.ofEpochSecond(BEGIN + 400))))
        .hasMessageContaining("lacks the states between 2026-01-02T03:04:06Z (revision 1) and");
  }

  @Test
  void aRevisionThatLostOneOfItsPartsIsRefused() throws IOException {
    var command = Command.newBuilder();
    for (int key = 0; key < 3; key++) {
      var put = command.getTxnBuilder().addSuccessBuilder().getRequestPutBuilder();
      put.setKey(ByteString.copyFromUtf8("k" + key))
          .setValue(ByteString.copyFrom(new byte[1 << 20]));
    }
    try (var cluster = cluster(0, BEGIN, true)) {
      save(cluster, 0);
      cluster.commit(command.build());
      save(cluster, 1);
      Files.delete(directory.resolve(cluster.written().get(2).part().file().name()));
    }

    assertThatThrownBy(() -> open(new Wanted.AtRevision(2)))
        .hasMessageContaining("lacks the changes from revision 2 to 2");
  }

  /** The member that saves has flushed the changes and crashed, so its journal lacks them. */
  @Test
  void aRevisionWhoseStateWasNeverSavedNeedsConsent() throws IOException {
    try (var cluster = cluster(0, BEGIN, false)) {
      save(cluster, 0);
      var role = Command.newBuilder();
      role.getAuthBuilder().getRoleAddBuilder().setName("reader");
      put(cluster, "a");
      cluster.commit(role.build());
      put(cluster, "bc");
      cluster.flush(0);
      long _ = cluster.restart(0, false);
      put(cluster, "de");
      save(cluster, 1);
    }

    assertThat(Coverage.of(place()).spans())
        .extracting(span -> span.firstRevision() + "-" + span.lastRevision())
        .containsExactly("4-6", "1-1");
    assertThatThrownBy(() -> open(new Wanted.AtRevision(3)))
        .hasMessageContaining("lacks the authentication settings as they were at revision 3");
    var stale = new SavedStore.Request(new Wanted.AtRevision(3), Optional.empty(), true);
    try (var saved = SavedStore.open(place(), stale, place())) {
      assertThat(saved.warnings()).hasSize(1);
    }
  }
}
