package dev.keelson.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What becomes of files that are not wanted any more. */
class BackupDirectoryTest {
  private static final String NAME = "keelson-20260102T030405Z-1.db";

  @TempDir private Path directory;

  /** Whoever copies a backup, or has linked it into an archive, keeps all of it. */
  @Test
  void aDeletedBackupStaysWholeUnderItsOtherNames() throws IOException {
    var content = "a backup".getBytes(StandardCharsets.UTF_8);
    var backup = Files.write(directory.resolve(NAME), content);
    var archived = Files.createLink(directory.resolve("archived.db"), backup);

    try (var place = new BackupDirectory(new PosixDisk(), directory)) {
      place.delete(NAME);
      place.delete(NAME); // another member was faster
    }

    assertThat(backup).doesNotExist();
    assertThat(archived).hasBinaryContent(content);
  }

  @Test
  void writeToAFullDiskNamesTheLackOfSpace() throws IOException {
    var disk = new SimulatedDisk(1);
    disk.limitTo(10);

    try (var place = new BackupDirectory(disk, directory)) {
      assertThatThrownBy(() -> place.append("changes", new byte[100]))
          .isInstanceOf(BackupPlace.FullException.class)
          .hasMessageStartingWith("not enough disk space");
    }
  }

  @Test
  void whatAnEndedMemberLeftIsDeletedAfterAnHour() throws IOException {
    var abandoned = Files.createFile(directory.resolve(NAME + ".part"));
    var longAgo = Instant.now().minus(Duration.ofMinutes(61));
    var _ = Files.setLastModifiedTime(abandoned, FileTime.from(longAgo));
    var others = Files.createFile(directory.resolve("keelson-20260102T030406Z-1.db.part"));
    var engine = MemoryEngine.open(new SimulatedDisk(1), Path.of("/state"));

    try (var store = MvccStore.open(engine, MvccConfig.defaults());
        var view = store.openView();
        var place = new BackupDirectory(new PosixDisk(), directory)) {
      place.save("keelson-20260102T030407Z-1.db", EtcdImage.of(view.content(), _ -> {}), _ -> {});
    }

    assertThat(abandoned).doesNotExist();
    assertThat(others).as("another member may be writing it").exists();
  }
}
