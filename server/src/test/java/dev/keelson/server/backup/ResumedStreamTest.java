package dev.keelson.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.etcd.store.StoredChange;
import dev.keelson.machine.testing.ManualClock;
import dev.keelson.server.backup.OperatedCluster.Member;
import dev.keelson.server.model.StoreImage;
import dev.keelson.server.support.age.Identities;
import dev.keelson.server.support.age.Recipients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A writer resumes a stream in a bucket, where a placeholder takes the next file number. */
class ResumedStreamTest implements OperatedCluster.Site {
  private final Random random = new Random(1);
  private final ManualClock clock = new ManualClock(1);
  private Recipients recipients = Recipients.NONE;
  private Identities identities = Identities.NONE;

  @TempDir private Path folder;

  @Test
  void lateUploadOfADiskCopyIsReportedUntilABackupHasPassedIt() throws IOException {
    try (var original = OperatedCluster.bootstrap(this)) {
      saveAfter(original, 1);
      try (var copy = original.copied(0, OptionalLong.empty())) {
        int saved = ChangesFile.list(bucket()).size();
        writeUpTo(original, 10);
        saveAfter(original, 1);
        var sent = ChangesFile.list(bucket());
        var late = folder.resolve("bucket").resolve(sent.get(saved).name());
        Files.move(late, folder.resolve("late"));
        for (var file : sent.subList(saved, sent.size())) {
          bucket().delete(file.name());
        }
        long revision = writeUpTo(copy, 3);
        saveAfter(copy, 1);
        Files.move(folder.resolve("late"), late);

        assertThatThrownBy(() -> restore(new Wanted.AtRevision(revision)))
            .hasMessageContaining("copies of the same disks");
        var stream = SavedStream.all(bucket(), _ -> {}).getFirst();
        var forUndo = new ArrayList<StoredChange>();
        assertThat(stream.forEachChange(1, revision, forUndo::add, () -> false))
            .isEqualTo(revision);
        assertThat(forUndo).allMatch(copy.model()::has);
        for (int minute = 0; minute < 60; minute++) { // until retention has deleted the placeholder
          saveAfter(copy, 60);
          assertThat(copy.leader().backups.status().incomplete()).isTrue();
        }
        assertThat(BackupFile.list(bucket())).as("repairs back off").hasSizeLessThan(7);

        writeUpTo(copy, 20);
        saveAfter(copy, OperatedCluster.INTERVAL_SECONDS);
        saveAfter(copy, 60);
        assertThat(copy.leader().backups.status().incomplete()).isFalse();
        copy.model().assertIsNewest(restore(new Wanted.Newest()));
      }
    }
  }

  @Test
  void placeholderDoesNotCoverTheTimeOfAnotherStream() throws IOException {
    var key = AgeKey.generate(folder.resolve("key"));
    identities = key.identities();
    recipients = key.recipients();
    try (var cluster = OperatedCluster.bootstrap(this)) {
      saveAfter(cluster, 1);
      // Another key begins a stream, whose backup is lost. The old key then resumes the first one.
      recipients = AgeKey.generate(folder.resolve("other")).recipients();
      cluster.leader().restart();
      writeUpTo(cluster, 3);
      saveAfter(cluster, 60);
      bucket().delete(BackupFile.list(bucket()).lastKey().name());
      var time = Instant.ofEpochSecond(cluster.now() + 100);
      clock.advance(TimeUnit.SECONDS.toNanos(200));
      recipients = key.recipients();
      cluster.leader().restart();
      saveAfter(cluster, 1);

      assertThatThrownBy(() -> restore(new Wanted.AtTime(time))).hasMessageContaining(" lacks ");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void diskCopyWithOtherKeysDoesNotShareTheTimeline(boolean writesDuringUpload) throws IOException {
    recipients = AgeKey.generate(folder.resolve("key")).recipients();
    try (var original = OperatedCluster.bootstrap(this)) {
      writeUpTo(original, 5);
      saveAfter(original, 1);
      saveAfter(original, 60);
      recipients = AgeKey.generate(folder.resolve("other")).recipients();
      try (var copy = original.copied(0, OptionalLong.empty())) {
        saveAfter(copy, 1);
        saveAfter(copy, 1);
        if (writesDuringUpload) {
          var backup = folder.resolve("bucket").resolve(BackupFile.list(bucket()).lastKey().name());
          Files.move(backup, folder.resolve("late"));
          writeUpTo(original, 20);
          saveAfter(original, 60);
          Files.move(folder.resolve("late"), backup);
        }
        for (int i = 0; i < 3; i++) {
          writeUpTo(original, 22 + i);
          saveAfter(original, 60);
          writeUpTo(copy, 10 + i);
          saveAfter(copy, 60);
        }

        assertThat(original.leader().backups.status().timeline().getId())
            .isNotEqualTo(copy.leader().backups.status().timeline().getId());
      }
    }
  }

  private static long writeUpTo(OperatedCluster cluster, long revision) {
    while (cluster.model().last().revision() < revision) {
      cluster.write();
    }
    return cluster.model().last().revision();
  }

  private void saveAfter(OperatedCluster cluster, long seconds) {
    clock.advance(TimeUnit.SECONDS.toNanos(seconds));
    cluster.leader().save();
  }

  private StoreImage restore(Wanted wanted) throws IOException {
    var temporary = new BackupDirectory(RecordingPlace.unsyncedDisk(), scratch());
    var request = new SavedStore.Request(wanted, Optional.empty(), false);
    try (var saved = SavedStore.open(bucket(), request, temporary)) {
      return StoreImage.of(saved);
    }
  }

  private BackupPlace bucket() {
    return new RecordingPlace(folder.resolve("bucket"), true, _ -> {}, identities);
  }

  @Override
  public BackupPlace placeOf(Member member) {
    return bucket();
  }

  @Override
  public Random random() {
    return random;
  }

  @Override
  public ManualClock clock() {
    return clock;
  }

  @Override
  public Recipients recipients() {
    return recipients;
  }

  @Override
  public Path scratch() {
    return folder.resolve("scratch");
  }
}
