package dev.keelson.server.maintenance.space;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The file systems of some directories. Those that do not exist are left out.
 *
 * @param directories that of the data first
 */
public record FileSystemSpace(List<Path> directories) implements DiskSpace {
  public FileSystemSpace {
    directories = List.copyOf(directories);
  }

  /** By statfs alone: a FileStore is looked up among the mounts, and a chroot shows none for it. */
  @Override
  public List<Volume> volumes() {
    var volumes = new ArrayList<Volume>();
    for (var directory : directories) {
      var place = directory.toFile();
      if (place.exists()) {
        volumes.add(new Volume(place.getTotalSpace(), place.getUsableSpace()));
      }
    }
    return volumes;
  }
}
