package dev.keelson.server.backup;

import static dev.keelson.server.backup.BackupMember.HOUR;
import static dev.keelson.server.backup.BackupMember.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.keelson.machine.testing.ManualClock;
import dev.keelson.server.config.BackupLocation;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.support.age.Recipients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How backups report faults of their location, and recover from them. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BackupFaultsTest {
  private final ManualClock clock = new ManualClock(1);
  private final Path directory;
  private final BackupMember member;

  BackupFaultsTest(@TempDir Path directory) {
    this.directory = directory;
    this.member = new BackupMember(11, directory, clock);
  }

  private void writeAndSave() {
    member.put("key", "value");
    member.runAfter(1);
  }

  private void fail(String failing) {
    member.beforeCall =
        method -> {
          if (method.equals(failing)) {
            throw new IOException("no space left on device");
          }
        };
  }

  @ParameterizedTest
  @ValueSource(strings = {"deleted", "replaced", "truncated"})
  void aLostChangeFileIsReportedAndWrittenAgain(String fault) throws IOException {
    member.runAfter(0);
    writeAndSave();
    writeAndSave();
    Path growing = directory.resolve(member.files("changes-").getLast());
    switch (fault) {
      case "deleted" -> Files.delete(growing);
      case "truncated" -> Files.write(growing, new byte[0]);
      default ->
          Files.move(
              Files.copy(growing, directory.resolve("copy")),
              growing,
              StandardCopyOption.REPLACE_EXISTING);
    }

    member.runAfter(1);
    assertThat(member.backups().failures()).isEqualTo(1);
    writeAndSave();

    assertThat(member.restorable()).containsExactly("1-4");
    assertThat(member.files("keelson-")).hasSize(1);
    assertThat(member.backups().failingSinceEpochSeconds()).isZero();
  }

  @Test
  void noExceptionStopsTheMember() throws IOException {
    for (String call : List.of("list", "append", "save")) {
      long before = member.backups().failures();
      member.beforeCall =
          method -> {
            if (method.equals(call)) {
              throw new IllegalArgumentException("unexpected");
            }
          };
      member.runAfter(HOUR);
      member.beforeCall =
          method -> {
            if (method.equals(call)) {
              throw new NoClassDefFoundError("missing");
            }
          };
      member.runAfter(HOUR);
      assertThat(member.backups().failures()).isEqualTo(before + 2);
    }

    member.beforeCall = _ -> {};
    member.runAfter(60);
    assertThat(member.restorable()).containsExactly("1-1");
    assertThat(member.openViews).hasValue(0);
  }

  @Test
  void changesAreSavedWhileFullBackupsFail() throws IOException {
    member.runAfter(0);
    fail("save");
    member.runAfter(HOUR);
    long since = member.now();

    writeAndSave();
    writeAndSave();
    assertThat(member.backups().failures()).as("retried once a minute").isEqualTo(1);
    member.runAfter(60);

    assertThat(member.restorable()).containsExactly("1-3");
    assertThat(member.backups().failingSinceEpochSeconds()).isEqualTo(since);
    member.beforeCall = _ -> {};
    member.runAfter(60);
    assertThat(member.backups().failingSinceEpochSeconds()).isZero();
  }

  @Test
  void aBackupThatCannotBeDeletedDoesNotStayAFailure() {
    fail("delete");
    for (int hour = 0; hour < 4; hour++) {
      member.runAfter(HOUR);
    }
    member.runAfter(1);

    assertThat(member.backups().failures()).isEqualTo(1);
    assertThat(member.backups().failingSinceEpochSeconds()).isZero();
  }

  @Test
  void theAgeGrowsOnlyWhileThisMemberHasUnsavedChanges() {
    member.runAfter(0);
    clock.advance(600 * SECOND);
    assertThat(member.backups().lastSavedChangeAgeSeconds()).as("idle").isZero();

    member.runAfter(0);
    fail("append");
    writeAndSave();
    member.runAfter(99);
    assertThat(member.backups().lastSavedChangeAgeSeconds()).isEqualTo(100);

    member.leadsInTerm = 0;
    assertThat(member.backups().lastSavedChangeAgeSeconds()).as("follower").isZero();

    member.leadsInTerm = 2;
    member.beforeCall = _ -> {};
    member.runAfter(1);
    assertThat(member.backups().lastSavedChangeAgeSeconds()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"append", "save"})
  void aLocationThatHangsIsReportedAndReleasesCompactedData(String hanging) throws IOException {
    member.runAfter(0);
    member.put("key", "1");
    var hangs = new AtomicInteger();
    member.beforeCall =
        method -> {
          if (method.equals(hanging) && hangs.getAndIncrement() == 0) {
            long since = member.now();
            member.put("key", "2");
            member.compact(3);
            assertThat(member.removeCompacted()).isFalse();
            clock.advance(31 * SECOND);
            assertThat(member.removeCompacted()).isTrue();
            await().until(() -> member.openViews.get() == 0);
            clock.advance(30 * SECOND);
            assertThat(member.backups().failingSinceEpochSeconds()).isEqualTo(since);
          }
        };

    member.runAfter(HOUR);
    member.runAfter(60);

    assertThat(hangs).hasPositiveValue();
    assertThat(member.restorable()).containsExactly("1-3");
    assertThat(member.backups().failingSinceEpochSeconds()).isZero();
    assertThat(member.openViews).hasValue(0);
  }

  @Test
  void aLongOutageDoesNotDelayCompactions() {
    member.runAfter(0);
    fail("list");
    writeAndSave();
    member.runAfter(31);

    member.compact(2);

    assertThat(member.removeCompacted()).isTrue();
  }

  @Test
  void aFifoIsNeverOpened() throws IOException, InterruptedException {
    member.runAfter(0);
    String name = member.files("changes-").getLast().replace("-1-1-", "-1-99-");
    assertThat(new ProcessBuilder("mkfifo", directory.resolve(name).toString()).start().waitFor())
        .isZero();
    member.leadsInTerm++;

    writeAndSave();

    assertThat(member.restorable()).containsExactly("1-2");
  }

  @Test
  void theLastChangesAreSavedAtShutdown() throws IOException {
    member.runAfter(0);
    member.put("key", "value");

    member.backups().close();

    assertThat(member.restorable()).containsExactly("1-2");
  }

  /** All members were reset to older copies of their data directories. */
  @ParameterizedTest
  @ValueSource(ints = {1, 5})
  void anOlderStoreDoesNotContinueTheHistory(int newWrites) throws IOException {
    member.runAfter(0);
    for (int i = 0; i < 3; i++) {
      writeAndSave();
    }
    var stream = member.files("changes-");
    clock.advance(SECOND);
    var reset = new BackupMember(11, directory, clock);
    for (int i = 0; i < newWrites; i++) {
      reset.put("key", "another value");
    }

    reset.runAfter(1);

    assertThat(reset.files(stream.getFirst().substring(0, 16))).isEqualTo(stream);
    assertThat(reset.files("keelson-")).hasSize(2);
  }

  @Test
  void aFollowerReportsASharedLocationThatLacksChanges() {
    var follower = new BackupMember(12, directory, clock);
    follower.leadsInTerm = 0;
    follower.followsInTerm = 1;
    for (int second = 0; second < 20; second++) {
      writeAndSave();
      follower.put("key", "value");
      follower.runAfter(0);
      assertThat(follower.backups().lastSavedChangeAgeSeconds()).isZero();
    }

    member.put("key", "value");
    follower.put("key", "value");
    follower.runAfter(5);
    follower.runAfter(5);
    assertThat(follower.backups().lastSavedChangeAgeSeconds()).isEqualTo(5);

    member.runAfter(0);
    follower.runAfter(5);
    assertThat(follower.backups().lastSavedChangeAgeSeconds()).isZero();

    follower.runAfter(181);
    assertThat(follower.backups().lastSavedChangeAgeSeconds()).as("a silent leader").isPositive();
  }

  @Test
  void aMemberReportsNoLagUntilItHasJoinedItsCluster() {
    var rejoining = new BackupMember(12, directory, clock);
    rejoining.leadsInTerm = 0;
    for (int look = 0; look < 4; look++) {
      rejoining.runAfter(5);
      assertThat(rejoining.backups().lastSavedChangeAgeSeconds()).isZero();
    }

    rejoining.followsInTerm = 1;
    rejoining.runAfter(5);
    assertThat(rejoining.backups().lastSavedChangeAgeSeconds()).isZero();

    rejoining.followsInTerm = 0;
    rejoining.runAfter(5);
    assertThat(rejoining.backups().lastSavedChangeAgeSeconds()).as("quorum loss").isEqualTo(5);
  }

  @Test
  void memberThatRestartsWithDataReportsALagWithoutALeader() {
    var restarted = new BackupMember(12, directory, clock);
    restarted.leadsInTerm = 0;
    restarted.put("key", "value");
    restarted.runAfter(5);
    restarted.runAfter(5);

    assertThat(restarted.backups().lastSavedChangeAgeSeconds()).isPositive();
  }

  @Test
  void plainFilesJoinEncryptedOnesOnlyWithAFlag(@TempDir Path keys) throws IOException {
    var location = new BackupLocation.Directory(directory);
    var recipients = AgeKey.generate(keys.resolve("key")).recipients();
    new BackupMember(12, clock, new ServerConfig.Backup(location, HOUR, 3, HOUR, recipients))
        .runAfter(0);
    var encrypted = member.files("");

    for (var plain : List.of(member, new BackupMember(21, directory, clock))) {
      plain.put("secret", "value");
      plain.runAfter(1);
      assertThat(plain.files("")).isEqualTo(encrypted);
      assertThat(plain.backups().failingSinceEpochSeconds()).isPositive();
    }

    new BackupMember(
            13, clock, new ServerConfig.Backup(location, HOUR, 3, HOUR, Recipients.NONE, true))
        .runAfter(1);
    assertThat(member.files("keelson-")).anyMatch(name -> name.endsWith(".db"));
  }

  @Test
  void aFailureLastsWhileTheMemberWaitsToChooseItsTimeline() {
    new BackupMember(21, directory, clock).runAfter(0);
    fail("append");
    member.runAfter(1);
    long since = member.backups().failingSinceEpochSeconds();

    member.hasCaughtUp = false;
    member.runAfter(60);

    assertThat(member.backups().failingSinceEpochSeconds()).isPositive().isEqualTo(since);
  }

  @Test
  void aFollowerWithoutALeaderWritesNothing() throws IOException {
    member.leadsInTerm = 0;

    member.runAfter(0);
    member.runAfter(HOUR);

    assertThat(member.files("")).isEmpty();
  }
}
