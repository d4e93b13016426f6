package dev.keelson.server.datadir;

import dev.keelson.machine.disk.Disk;
import dev.keelson.raft.LogPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Records that a snapshot is replacing the store and the WAL, which cannot change atomically. It
 * exists from before the store is switched until after the WAL is reset. A start that finds it
 * completes the reset if the store was switched.
 */
public record InstallMarker(Disk disk, Path home) {
  public void set(LogPosition position) throws IOException {
    MarkerFile.INSTALLING.write(disk, home, List.of(position.term() + " " + position.index()));
  }

  /** The position of the snapshot that was being installed; empty if none was. */
  public Optional<LogPosition> get() throws IOException {
    try {
      return MarkerFile.INSTALLING
          .read(disk, home)
          .map(lines -> String.join("", lines).split(" ", -1))
          .map(words -> new LogPosition(Long.parseLong(words[0]), Long.parseLong(words[1])));
    } catch (NumberFormatException | ArrayIndexOutOfBoundsException e) {
      throw new CorruptFileException(MarkerFile.INSTALLING.in(home));
    }
  }

  public void clear() throws IOException {
    MarkerFile.INSTALLING.delete(disk, home);
  }
}
