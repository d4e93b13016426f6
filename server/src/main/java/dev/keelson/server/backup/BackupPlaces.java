package dev.keelson.server.backup;

import dev.keelson.machine.disk.Disk;
import dev.keelson.server.backup.s3.S3Bucket;
import dev.keelson.server.backup.s3.S3Connection;
import dev.keelson.server.config.BackupLocation;
import dev.keelson.server.support.age.Identities;
import java.io.IOException;

/** Opens what a configuration names, or a command. */
public final class BackupPlaces {
  private BackupPlaces() {}

  /**
   * Touches nothing yet.
   *
   * @throws IOException if a library is missing
   */
  public static BackupPlace open(BackupLocation location, Disk disk) throws IOException {
    return open(location, disk, Identities.NONE, false);
  }

  /** The same for a command, which only reads, and may have the keys for encrypted backups. */
  public static BackupPlace open(BackupLocation location, Disk disk, Identities identities)
      throws IOException {
    return open(location, disk, identities, true);
  }

  private static BackupPlace open(
      BackupLocation location, Disk disk, Identities identities, boolean cached)
      throws IOException {
    return switch (location) {
      case BackupLocation.Directory(var path) -> new BackupDirectory(disk, path, identities);
      case BackupLocation.Bucket bucket -> open(bucket, identities, cached);
    };
  }

  private static BackupPlace open(
      BackupLocation.Bucket bucket, Identities identities, boolean cached) throws IOException {
    try {
      var opened = new S3Bucket(bucket, S3Connection::open, identities);
      return cached ? opened.withCache() : opened;
    } catch (NoClassDefFoundError e) {
      throw new IOException(
          "S3 backups require the S3 client of the AWS SDK on the class path; missing"
              + " class: "
              + e.getMessage(),
          e);
    }
  }

  /** Whether members have written any there. */
  public static boolean hasBackups(BackupPlace place) throws IOException {
    for (var part : BackupFolder.andFolders(place)) {
      if (!BackupFile.list(part).isEmpty()) {
        return true;
      }
    }
    return false;
  }
}
