package dev.keelson.server.backup;

import static dev.keelson.server.backup.BackupMember.HOUR;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.testing.ManualClock;
import dev.keelson.server.config.BackupLocation;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.support.age.Recipients;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
