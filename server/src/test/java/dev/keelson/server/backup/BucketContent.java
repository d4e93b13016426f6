package dev.keelson.server.backup;

import dev.keelson.machine.testing.ManualClock;
import dev.keelson.server.config.BackupLocation;
import dev.keelson.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * The objects that a busy cluster writes to a bucket: a full backup each hour, and changes every
 * ten seconds.
 */
public final class BucketContent {
  private BucketContent() {}

  /** Each change object has one revision with a value of this size. */
  public static Map<String, byte[]> generate(Path scratch, int changes, int valueBytes)
      throws IOException {
    var member =
        new BackupMember(
            11,
            new ManualClock(1),
            new ServerConfig.Backup(new BackupLocation.Directory(scratch), BackupMember.HOUR, 24));
    member.runAfter(0);
    for (int i = 1; i <= changes; i++) {
      member.put("key" + i % 100, "x".repeat(valueBytes));
      if (i % 30 == 0) {
        member.compact(i - 20L);
        var _ = member.removeCompacted();
      }
      member.runAfter(10);
    }
    member.backups().close();
    var objects = new TreeMap<String, byte[]>();
    var directory = new BackupDirectory(RecordingPlace.unsyncedDisk(), scratch);
    for (var file : ChangesFile.list(directory)) {
      byte[] content = Files.readAllBytes(scratch.resolve(file.name()));
      int start = 0;
      for (var part : PartReader.heads(directory, file, 0)) {
        var object =
            new ChangesFile(
                file.stream(), part.head().getAfterRevision(), objects.size() + 1, file.writer());
        objects.put(object.name(), Arrays.copyOfRange(content, start, (int) part.end()));
        start = (int) part.end();
      }
    }
    for (String name : member.files(BackupFile.PREFIX)) {
      objects.put(name, Files.readAllBytes(scratch.resolve(name)));
    }
    return objects;
  }
}
