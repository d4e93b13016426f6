package dev.keelson.machine.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Linux's table of mounts. Unlike device numbers, it also shows bind mounts. */
final class MountPoints {
  private static final Path TABLE = Path.of("/proc/self/mountinfo");
  private static final int MOUNT_POINT_FIELD = 4;

  private MountPoints() {}

  /** False on systems without the table. */
  static boolean contains(Path path) throws IOException {
    if (!StoredFiles.exists(path) || !Files.isReadable(TABLE)) {
      return false;
    }
    String escaped =
        path.toRealPath()
            .toString()
            .replace("\\", "\\134")
            .replace(" ", "\\040")
            .replace("\t", "\\011")
            .replace("\n", "\\012");
    return new String(Files.readAllBytes(TABLE), StandardCharsets.UTF_8)
        .lines()
        .map(line -> line.split(" ", -1))
        .anyMatch(
            fields ->
                fields.length > MOUNT_POINT_FIELD && fields[MOUNT_POINT_FIELD].equals(escaped));
  }
}
