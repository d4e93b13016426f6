package dev.keelson.cli.ctl;

import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.server.backup.BackupPlace;
import dev.keelson.server.backup.BackupPlaces;
import dev.keelson.server.config.BackupLocation;
import dev.keelson.server.config.BackupLocation.Bucket;
import dev.keelson.server.support.age.Identities;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** An argument that may name the backups of members instead of a snapshot file. */
public final class BackupArgument {

  private BackupArgument() {}

  public static Identities identities(Arguments arguments) throws CtlException {
    try {
      return Identities.read(
          arguments.list(BackupFlags.IDENTITY.name()).stream()
              .filter(name -> !name.isEmpty())
              .map(RawText::path)
              .toList());
    } catch (IOException e) {
      throw CtlException.failed(String.valueOf(e.getMessage()));
    }
  }

  /** The error for a directory in which no member has written a full backup. */
  static String noBackups(String directory) {
    return "there are no backups in "
        + directory
        + ": it has no keelson-*.db written by a member. For a saved snapshot, name the file";
  }

  /** Opens a bucket, or a directory in which members have written backups. */
  public static Optional<BackupPlace> open(String text, Identities identities)
      throws CtlException, IOException {
    var disk = new PosixDisk();
    if (Bucket.isMeant(text)) {
      var bucket =
          Bucket.parse(text)
              .orElseThrow(
                  () ->
                      CtlException.badArgs(
                          text
                              + ": must be s3://BUCKET/PREFIX, with a bucket name of 3 to 63"
                              + " lower-case letters, digits, dots or hyphens"));
      return Optional.of(BackupPlaces.open(bucket, disk, identities));
    }
    Path path = RawText.path(text);
    if (!Files.isDirectory(path)) {
      return Optional.empty();
    }
    var place = BackupPlaces.open(new BackupLocation.Directory(path), disk, identities);
    return BackupPlaces.hasBackups(place) ? Optional.of(place) : Optional.empty();
  }
}
