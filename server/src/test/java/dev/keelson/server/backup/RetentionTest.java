package dev.keelson.server.backup;

import static dev.keelson.server.backup.BackupMember.HOUR;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.testing.ManualClock;
import dev.keelson.server.config.BackupLocation;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.support.age.Recipients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RetentionTest {
  @TempDir private Path directory;

  private final ManualClock clock = new ManualClock(1);

  private BackupMember member(long disk, int keep, long retentionSeconds) {
    var location = new BackupLocation.Directory(directory);
    return new BackupMember(
        disk,
        clock,
        new ServerConfig.Backup(location, HOUR, keep, retentionSeconds, Recipients.NONE));
  }

  private static void backUpHourly(BackupMember member, int hours) {
    for (int hour = 0; hour < hours; hour++) {
      member.put("key", "value");
      member.runAfter(HOUR);
    }
  }

  @Test
  void backupsExpireByAgeAndKeepTheirChanges() throws IOException {
    var member = member(11, 1, 5 * HOUR);

    backUpHourly(member, 8);

    assertThat(member.files("keelson-")).hasSize(5);
    assertThat(member.restorable()).containsExactly("5-9");
  }

  /** Leaves backups of revisions 2 and 4, and changes up to 3, as under load. */
  private BackupMember withBackupAheadOfTheChanges(boolean likeBucket) {
    var member = member(11, 2, HOUR);
    member.likeBucket = likeBucket;
    backUpHourly(member, 1);
    member.beforeCall =
        method -> {
          if (method.equals("append")) {
            member.beforeCall = _ -> {};
            member.put("key", "in the backup");
          }
        };
    backUpHourly(member, 1);
    return member;
  }

  /** Users and leases can change without a new revision. */
  @Test
  void aDirectoryKeepsTheLaterStatesOfTheOldestBackupsRevision() throws IOException {
    var member = withBackupAheadOfTheChanges(false);
    member.runAfter(1);
    String afterBackup = member.files("changes-").getLast();
    member.leadsInTerm++;
    member.runAfter(1);

    backUpHourly(member, 1);

    assertThat(member.files("changes-")).startsWith(afterBackup);
  }

  @ParameterizedTest
  @CsvSource({"0,false", "1,false", "2,false", "0,true", "1,true", "2,true"})
  void aBucketKeepsTheStartOfALargeTransactionThatFollowsTheOldestBackup(
      int filesOfFormerLeader, boolean readFails) throws IOException {
    var member = withBackupAheadOfTheChanges(true);
    Path earlier = directory.resolve(member.files("changes-").getLast());
    member.putAll(List.of("a", "b"), "x".repeat(1 << 20));
    member.runAfter(1);
    if (readFails) {
      member.unreadableFile =
          member.files("changes-" + member.backups().stream() + "-3-").getLast();
    }
    for (int i = 0; i < filesOfFormerLeader; i++) {
      var ofFormerLeader = new ChangesFile(member.backups().stream(), 3, 3 + i, 12);
      Files.copy(earlier, directory.resolve(ofFormerLeader.name()));
    }

    backUpHourly(member, 1);
    member.unreadableFile = "";

    assertThat(member.restorable()).containsExactly("4-6");
    assertThat(member.files("changes-").getFirst()).matches("changes-\\w+-3-.*");
  }

  @Test
  void anUnreadableChangeFileOfAFormerLeaderExpires() throws IOException {
    var member = member(11, 2, HOUR);
    backUpHourly(member, 2);
    Path first = directory.resolve(member.files("changes-").getFirst());
    member.unreadableFile = new ChangesFile(member.backups().stream(), 2, 9, 12).name();
    Files.copy(first, directory.resolve(member.unreadableFile));

    backUpHourly(member, 6);

    assertThat(member.files("changes-")).doesNotContain(member.unreadableFile);
  }

  @Test
  void theNewestBackupsStayHoweverOldTheyAre() throws IOException {
    var member = member(11, 3, HOUR);
    backUpHourly(member, 5);

    member.runAfter(1_000 * HOUR);

    assertThat(member.files("keelson-")).hasSize(3);
  }

  @Test
  void aBurstDoesNotEvictOlderBackupsUnlessTheyHaveExpired() throws IOException {
    var member = new BackupMember(11, directory, clock);
    backUpHourly(member, 3);
    var older = member.files("keelson-");

    for (int i = 0; i < 10; i++) {
      member.store.raiseRevision(100); // needs a new backup each time
      member.commit();
      member.runAfter(1);
    }

    assertThat(member.files("keelson-")).hasSize(13).containsAll(older);
    assertThat(member.restorable()).contains("2-4");
    backUpHourly(member, 4);
    assertThat(member.files("keelson-")).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(longs = {30 * 24 * HOUR, -30 * 24 * HOUR})
  void aWrongClockDeletesNothing(long error) throws IOException {
    var member = member(11, 1, 168 * HOUR);
    backUpHourly(member, 3);
    var files = member.files("");

    member.clockError = error;
    member.restart();
    member.leadsInTerm = 2;
    backUpHourly(member, 1);
    member.clockError = 0;
    backUpHourly(member, 2);

    assertThat(member.files("")).containsAll(files);
  }

  @Test
  void aBackupFromTheFutureExpiresWithItsSuccessor() throws IOException {
    var member = member(11, 1, 2 * HOUR);
    member.clockError = 1_000 * HOUR;
    backUpHourly(member, 1);
    member.clockError = 0;

    backUpHourly(member, 3);

    assertThat(member.restorable()).containsExactly("4-5");
  }

  /** Nothing can be written while there are this many backups. */
  private static void limit(BackupMember member, int backups) {
    member.beforeCall =
        method -> {
          if (List.of("save", "append").contains(method)
              && member.files("keelson-").size() >= backups) {
            throw new BackupPlace.FullException("No space left on device");
          }
        };
  }

  @Test
  void aFullLocationFreesExpiredBackupsAndResumes() throws IOException {
    var member = member(11, 1, 24 * HOUR);
    backUpHourly(member, 4);
    limit(member, 3);
    member.put("key", "value");
    member.runAfter(HOUR);
    assertThat(member.files("keelson-")).as("none has expired").hasSize(4);

    for (int round = 0; round < 6; round++) {
      member.runAfter(round == 0 ? 48 * HOUR : 1);
    }

    assertThat(member.backups().latest().epochSeconds()).isGreaterThan(member.now() - 10);
    assertThat(member.restorable().getFirst()).endsWith("-6");
  }

  /** The first attempts to free disk space follow each other within seconds. */
  @Test
  void aFullLocationDoesNotExpireAChangeFileThatIsBrieflyUnreadable() throws IOException {
    var member = member(11, 1, 24 * HOUR);
    backUpHourly(member, 1);
    for (int term = 0; term < 4; term++) {
      member.leadsInTerm++;
      member.put("key", "value");
      member.runAfter(1);
    }
    for (int hour = 0; hour < 4; hour++) {
      member.runAfter(HOUR);
    }
    Path first = directory.resolve(member.files("changes-").getFirst());
    member.unreadableFile = new ChangesFile(member.backups().stream(), 2, 0, 12).name();
    Files.copy(first, directory.resolve(member.unreadableFile));

    runWhileFull(member);

    assertThat(member.files("keelson-")).hasSize(1);
    assertThat(member.files("changes-")).contains(member.unreadableFile);
  }

  private BackupMember withThreeBackups(Recipients key) {
    var location = new BackupLocation.Directory(directory);
    var member =
        new BackupMember(11, clock, new ServerConfig.Backup(location, HOUR, 1, 24 * HOUR, key));
    backUpHourly(member, 3);
    return member;
  }

  private static void runWhileFull(BackupMember member) {
    limit(member, 0);
    for (int round = 0; round < 6; round++) {
      member.runAfter(48 * HOUR);
    }
  }

  @ParameterizedTest
  @CsvSource({"false,false", "true,false", "false,true", "true,true"})
  void aFullLocationKeepsItsLastIntactBackup(
      boolean encrypted, boolean restarts, @TempDir Path keys) throws IOException {
    var member =
        withThreeBackups(
            encrypted ? AgeKey.generate(keys.resolve("key")).recipients() : Recipients.NONE);
    var backups = member.files("keelson-");
    Files.write(directory.resolve(backups.getLast()), new byte[4_096]);
    if (restarts) {
      member.restart();
      member.leadsInTerm = 2;
    }

    runWhileFull(member);

    assertThat(member.files("keelson-")).isEqualTo(backups.subList(1, 3));
  }

  @ParameterizedTest
  @CsvSource({"none,2", "corrupt,0", "no digest,0"})
  void aFullLocationTrustsOnlyDigestsAfterARestart(String fault, int deleted, @TempDir Path keys)
      throws IOException {
    var member = withThreeBackups(AgeKey.generate(keys.resolve("key")).recipients());
    var backups = member.files("keelson-");
    for (int i = 1; i < 3; i++) {
      if (fault.equals("corrupt")) {
        BackupRepairTest.damage(directory.resolve(backups.get(i)), "flip");
      } else if (fault.equals("no digest")) {
        Files.delete(directory.resolve(member.files("sha256-").getLast()));
      }
    }
    member.restart();
    member.leadsInTerm = 2;

    runWhileFull(member);

    assertThat(member.files("keelson-")).isEqualTo(backups.subList(deleted, 3));
    assertThat(member.files("sha256-")).hasSize(fault.equals("corrupt") ? 3 : 1);
    assertThat(member.backups().status().incomplete()).isEqualTo(fault.equals("corrupt"));
  }

  @Test
  void changesExpireIfAnOperatorMovesAllOlderBackupsAway() throws IOException {
    var member = member(11, 1, 2 * HOUR);
    for (int hour = 0; hour < 8; hour++) {
      backUpHourly(member, 1);
      for (String name : member.files("keelson-").reversed().stream().skip(1).toList()) {
        Files.delete(directory.resolve(name));
      }
    }

    assertThat(member.files("changes-")).hasSizeBetween(3, 4);
  }

  @Test
  void aFileThatOnlyResemblesADigestIsNeverDeleted() throws IOException {
    var sums = Files.writeString(directory.resolve("sha256-sums.txt"), "of the operator");

    backUpHourly(member(11, 1, HOUR), 3);

    assertThat(sums).exists();
  }

  @Test
  void filesOfAnotherClusterAreNeverDeleted() throws IOException {
    var real = member(11, 2, 2 * HOUR);
    backUpHourly(real, 2);
    var files = real.files("");

    var empty = member(21, 2, 2 * HOUR);
    backUpHourly(empty, 6);

    assertThat(empty.files("")).containsAll(files);
    assertThat(empty.files("keelson-")).hasSize(4);
  }

  @Test
  void aClusterContinuesItsHistoryAfterAnotherOneHasWritten() throws IOException {
    var real = member(11, 2, 2 * HOUR);
    real.runAfter(0);
    member(21, 2, 2 * HOUR).runAfter(10);

    real.leadsInTerm++;
    real.put("key", "value");
    real.runAfter(10);

    assertThat(real.restorable()).containsExactlyInAnyOrder("1-2", "1-1");
  }
}
