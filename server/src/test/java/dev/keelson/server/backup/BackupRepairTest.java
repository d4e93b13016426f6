package dev.keelson.server.backup;

import static dev.keelson.server.backup.BackupMember.HOUR;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.testing.ManualClock;
import dev.keelson.server.config.BackupLocation;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.support.age.Recipients;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member notices that its newest state cannot be restored, and writes a full backup. */
class BackupRepairTest {
  private final Path directory;
  private final BackupMember member;

  BackupRepairTest(@TempDir Path directory) {
    this.directory = directory;
    this.member = new BackupMember(11, directory, new ManualClock(1));
  }

  /** Each term begins a change file. */
  @BeforeEach
  void writeFiles() {
    member.runAfter(0);
    for (int i = 0; i < 6; i++) {
      member.leadsInTerm += i % 2;
      member.put("key", "value");
      member.runAfter(1);
    }
  }

  static void damage(Path file, String how) throws IOException {
    byte[] content = Files.readAllBytes(file);
    var modified = Files.getLastModifiedTime(file);
    if (how.equals("delete") || content.length == 0) {
      Files.delete(file);
      return;
    }
    content[content.length / 2] ^= 1;
    Files.write(file, how.equals("flip") ? content : Arrays.copyOf(content, content.length / 2));
    // Virtual time is faster than the resolution of the file system's clock.
    Files.setLastModifiedTime(file, FileTime.fromMillis(modified.toMillis() + 1_000));
  }

  @ParameterizedTest
  @CsvSource({
    "changes-,2,delete",
    "changes-,2,flip",
    "changes-,2,truncate",
    "changes-,4,flip",
    "keelson-,0,flip",
    "keelson-,0,truncate",
    "keelson-,0,delete"
  })
  void damageIsReportedUntilANewBackupIsWritten(String prefix, int index, String how)
      throws IOException {
    damage(directory.resolve(member.files(prefix).get(index)), how);
    member.beforeCall =
        method -> {
          if (method.equals("save")) {
            throw new IOException("read-only");
          }
        };
    member.runAfter(5);
    assertThat(member.backups().status().incomplete()).isTrue();

    member.beforeCall = _ -> {};
    member.runAfter(60);
    var backups = member.files("keelson-");
    member.put("key", "later");
    member.runAfter(100);

    assertThat(member.restorable().getFirst()).endsWith("-8");
    assertThat(member.backups().status().incomplete()).isFalse();
    assertThat(member.files("keelson-")).as("one repair").isEqualTo(backups);
  }

  @ParameterizedTest
  @CsvSource({"changes-,2,1", "changes-,3,2", "keelson-,2,1", "keelson-,3,2"})
  void onlyALastingReadErrorCausesAFullBackup(String prefix, int errors, int backups)
      throws IOException {
    member.runAfter(5);
    long checked = member.now();
    Files.setLastModifiedTime(
        directory.resolve(member.files(prefix).get(prefix.equals("changes-") ? 2 : 0)),
        FileTime.fromMillis(1));
    var left = new AtomicInteger(errors);
    member.beforeCall =
        method -> {
          if (method.equals("read") && left.getAndDecrement() > 0) {
            throw new IOException("503 Service Unavailable");
          }
        };
    member.runAfter(5);
    assertThat(member.backups().status().checkedEpochSeconds()).isEqualTo(checked);

    for (int i = 0; i < 5; i++) {
      member.runAfter(5);
    }
    assertThat(member.files("keelson-")).hasSize(backups);
    assertThat(member.backups().status().checkedEpochSeconds()).isEqualTo(member.now());
  }

  @Test
  void responseThatExceedsTheListedSizeIsNotBuffered() throws IOException {
    var backup = directory.resolve(member.files("keelson-").getFirst());
    Files.setLastModifiedTime(backup, FileTime.fromMillis(1));
    var surplus = new ByteArrayInputStream(new byte[1 << 20]);
    member.responses =
        in -> {
          member.responses = next -> next;
          return new SequenceInputStream(in, surplus);
        };

    member.runAfter(5);

    assertThat(member.files("keelson-")).hasSize(2);
    assertThat(surplus.available()).isPositive();
  }

  @Test
  void placeholdersDoNotRelateTheStreamsOfTwoClusters() throws IOException {
    for (String id : List.of("aaaaaaaa", "bbbbbbbb")) {
      Files.createFile(
          directory.resolve(new ChangesFile(id, 1, 2, ChangesFile.PLACEHOLDER).name()));
    }

    var streams = SavedStream.all(new BackupDirectory(new PosixDisk(), directory), _ -> {});

    assertThat(streams.getLast().sharesWriterWith(streams.get(1))).isFalse();
  }

  @Test
  void gapFromBeforeARestartIsFound() throws IOException {
    damage(directory.resolve(member.files("changes-").get(2)), "delete");
    member.restart();
    member.leadsInTerm = 9;
    member.runAfter(1);
    assertThat(member.restorable().getFirst()).isEqualTo("7-7");
  }

  /** That file has the leases and users to which the leader's later files add differences. */
  @ParameterizedTest
  @CsvSource({"keep,0", "delete,1", "replace with a former leader's,1"})
  void lossOfANewLeadersFirstFileIsFoundInAnIdleCluster(String action, int repairs)
      throws IOException {
    member.likeBucket = true;
    var _ = member.backups().request(false);
    member.runAfter(1);
    member.leadsInTerm++;
    member.runAfter(1);
    var first = ChangesFile.of(member.files("changes-").getLast()).orElseThrow();
    member.runAfter(60);
    int backups = member.files("keelson-").size();

    Path file = directory.resolve(first.name());
    if (action.equals("delete")) {
      Files.delete(file);
    } else if (!action.equals("keep")) {
      var former = new ChangesFile(first.stream(), first.after(), first.number(), 12);
      Files.move(file, directory.resolve(former.name()));
    }
    for (int i = 0; i < 3; i++) {
      member.runAfter(60);
    }

    assertThat(member.files("keelson-")).hasSize(backups + repairs);
  }

  @ParameterizedTest
  @CsvSource({"false,keep", "false,delete", "false,truncate", "true,keep", "true,delete"})
  void lossOfTheStartOfALargeTransactionIsFoundAfterAFailover(
      boolean encrypted, String how, @TempDir Path other) throws IOException {
    var key = encrypted ? AgeKey.generate(other.resolve("key")).recipients() : Recipients.NONE;
    var location = new BackupLocation.Directory(other.resolve("bucket"));
    var writer =
        new BackupMember(
            11, new ManualClock(1), new ServerConfig.Backup(location, HOUR, 1, HOUR, key));
    writer.likeBucket = true;
    writer.runAfter(0);
    writer.put("key", "value");
    writer.runAfter(HOUR);
    writer.putAll(List.of("a", "b"), "x".repeat(1 << 20));
    writer.runAfter(1);
    boolean isLost = !how.equals("keep");
    if (isLost) {
      damage(location.path().resolve(writer.files("changes-").reversed().get(1)), how);
    }
    var backups = writer.files("keelson-");

    writer.restart();
    writer.leadsInTerm = 2;
    writer.runAfter(1);

    assertThat(writer.files("keelson-")).hasSize(backups.size() + (isLost ? 1 : 0));
  }

  @Test
  void fileAfterACompactionDoesNotNeedTheEndOfItsPredecessor(@TempDir Path scratch)
      throws IOException {
    Path file = directory.resolve(member.files("changes-").getLast());
    member.compact(7);
    member.runAfter(1);
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) - 1));

    try (var place = new BackupDirectory(new PosixDisk(), directory);
        var temporary = new BackupDirectory(new PosixDisk(), scratch);
        var saved = SavedStore.open(place, SavedStore.Request.of(new Wanted.Newest()), temporary)) {
      assertThat(saved.revision()).isEqualTo(7);
    }
  }

  @Test
  void intactFilesAreNotReadAgain() throws IOException {
    member.runAfter(5);
    member.beforeCall = method -> assertThat(method).isNotEqualTo("read");
    member.runAfter(5);
    assertThat(member.backups().status().checkedEpochSeconds()).isEqualTo(member.now());
    assertThat(member.files("keelson-")).hasSize(1);
  }

  @Test
  void requestReturnsTheFileOrTheFailure() throws IOException {
    var written = member.backups().request(false);
    member.runAfter(1);
    assertThat(written).isCompletedWithValue(member.files("keelson-").get(1));

    member.beforeCall =
        _ -> {
          throw new IOException("read-only");
        };
    var failed = member.backups().request(false);
    member.runAfter(HOUR);
    assertThat(failed).isCompletedExceptionally();
  }

  @Test
  void repairsThatDoNotHelpSlowDown() throws IOException {
    int repairs = 0;
    for (int step = 0; step < 60; step++) {
      for (String name : member.files("keelson-")) {
        Files.delete(directory.resolve(name));
      }
      member.runAfter(30);
      repairs += member.files("keelson-").size();
    }
    assertThat(repairs).isBetween(3, 6);
  }

  @Test
  void backupThatWasMovedAwayStillHasItsChanges(@TempDir Path elsewhere) throws IOException {
    String name = member.files("keelson-").getFirst();
    Files.move(directory.resolve(name), elsewhere.resolve(name));
    member.runAfter(5);
    Files.move(elsewhere.resolve(name), directory.resolve(name));

    assertThat(member.files("keelson-")).hasSize(2);
    assertThat(member.restorable()).containsExactly("1-7");
  }

  @Test
  void damageIsFoundAfterTheFileNumbersHaveRestarted() throws IOException {
    var _ = member.backups().request(false);
    member.runAfter(1);
    member.put("key", "begins a file");
    member.runAfter(5);
    for (String name : member.files("changes-")) {
      Files.delete(directory.resolve(name));
    }
    member.put("key", "later");
    for (int i = 0; i < 3; i++) {
      member.runAfter(1);
    }
    int backups = member.files("keelson-").size();
    member.put("key", "last");
    member.runAfter(1);

    damage(directory.resolve(member.files("changes-").getLast()), "flip");
    member.runAfter(60);

    assertThat(member.files("keelson-")).hasSize(backups + 1);
  }

  @Test
  void lossOfCompactedChangesIsRepairedWithoutWaitingForTheNextCheck() throws IOException {
    member.compact(7);
    member.runAfter(5);
    assertThat(member.removeCompacted()).isTrue();
    for (String name : member.files("changes-")) {
      Files.delete(directory.resolve(name));
    }

    member.runAfter(1);
    member.runAfter(1);

    assertThat(member.files("keelson-")).hasSize(2);
  }

  @Test
  void emptyLastFileIsNotListedWithTheEpochAsItsTime() throws IOException {
    Files.createFile(
        directory.resolve(new ChangesFile(member.backups().stream(), 9, 9, 11).name()));

    try (var place = new BackupDirectory(new PosixDisk(), directory)) {
      assertThat(Timelines.read(place, _ -> {}).tree().getFirst()).contains("Z to unknown (");
    }
  }

  @Test
  void backupInAFolderKnowsTheRevisionsOfItsLocation() throws IOException {
    String name = member.files("keelson-").getFirst();
    Path copy =
        Files.copy(
            directory.resolve(name),
            Files.createDirectory(directory.resolve("restore-0")).resolve(name));

    assertThat(IssuedRevisions.around(copy, new PosixDisk()).highest()).isEqualTo(7);
  }
}
