package dev.keelson.server.datadir;

import dev.keelson.machine.disk.DataDirectoryLock;
import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.SystemEntries;
import dev.keelson.storage.wal.LogFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a member's files aside, usually by renaming {@code member} to {@code member.lost}. That
 * would take links and mount points along. If there are any, they stay, and the files on each
 * volume move to a {@code member.lost} on that volume.
 *
 * <p>This takes many renames, so the marker {@code MOVING} comes first. With it, the directory
 * counts as empty, and a start completes the move before it writes anything else.
 */
record DataMove(DataDirectory directory) {
  private static final Logger log = LoggerFactory.getLogger(DataMove.class);
  private static final String LOST = DataDirectory.HOME + ".lost";

  /** Can be interrupted and run again. */
  @SuppressWarnings("try") // the lock is only held
  void run() throws IOException {
    Path home = directory.home();
    boolean isMoving = MarkerFile.MOVING.exists(disk(), home);
    boolean hasMember =
        isMoving
            || MarkerFile.MEMBER.exists(disk(), home)
            || MarkerFile.CORRUPT.exists(disk(), home);
    if (hasMember) {
      DataDirectoryLock.requireFree(disk(), home.resolve(DataDirectoryLock.FILE_NAME));
      requireVolumes();
    }
    if (directory.hasSeparateWal() && LogFiles.exist(disk(), directory.wal())) {
      LogFiles.putAside(disk(), directory.wal());
      log.warn("renamed this member's former WAL to *.lost in {}", directory.wal());
    }
    if (!hasMember) {
      return;
    }
    if (!isMoving && volumes().isEmpty()) {
      Path aside = directory.root().resolve(freeName());
      disk().rename(home, aside);
      disk().syncDirectory(directory.root());
      report(List.of(aside));
      return;
    }
    try (var unused = DataDirectoryLock.take(disk(), home)) {
      if (!isMoving) {
        MarkerFile.MOVING.write(disk(), home, List.of(freeName()));
      }
      finish();
    }
  }

  /** Does nothing without the marker. The caller holds the lock of the member's directory. */
  void finish() throws IOException {
    Path home = directory.home();
    if (!MarkerFile.MOVING.exists(disk(), home)) {
      return;
    }
    requireVolumes();
    disk().syncDirectory(home); // the process that wrote the marker may not have synced it
    String name = MarkerFile.MOVING.read(disk(), home).orElseThrow().getFirst();
    Path aside = (disk().isLinkOrMount(home) ? home : directory.root()).resolve(name);
    var copies = new ArrayList<>(List.of(aside));
    moveData(home, aside);
    for (Path volume : innerVolumes()) {
      moveData(volume, volume.resolve(name));
      copies.add(volume.resolve(name));
    }
    MarkerFile.MOVING.delete(disk(), home);
    report(copies);
  }

  private void requireVolumes() throws IOException {
    for (Path volume : innerVolumes()) {
      if (!disk().exists(volume)) {
        throw new IOException(
            volume
                + " is a link to a missing directory: mount its volume, or create the directory");
      }
    }
  }

  private void moveData(Path source, Path target) throws IOException {
    DataDirectoryLock.createDurably(disk(), target.toAbsolutePath());
    var names = new ArrayList<>(dataIn(source));
    // MEMBER first: without it, a release that ignores MOVING refuses the rest.
    names.sort(Comparator.comparing(name -> !name.equals(MarkerFile.MEMBER.fileName())));
    for (String name : names) {
      disk().rename(source.resolve(name), target.resolve(name));
    }
    disk().syncDirectory(target);
    disk().syncDirectory(source);
  }

  private static void report(List<Path> copies) {
    log.warn(
        "moved this member's former data to {}: delete it after the member has rejoined",
        String.join(" and ", copies.stream().map(Path::toString).toList()));
  }

  /** Free on all volumes, because an operator may have deleted only a part of an earlier copy. */
  private String freeName() throws IOException {
    var taken = copies().stream().map(copy -> String.valueOf(copy.getFileName())).toList();
    String name = LOST;
    for (int number = 2; taken.contains(name); number++) {
      name = LOST + "." + number;
    }
    return name;
  }

  /** What moves have left in the data directory and on the volumes. */
  List<Path> copies() throws IOException {
    var copies = new ArrayList<Path>();
    for (Path parent : Stream.concat(Stream.of(directory.root()), volumes().stream()).toList()) {
      disk().list(parent).stream()
          .filter(DataMove::isCopy)
          .map(parent::resolve)
          .forEach(copies::add);
    }
    return copies;
  }

  /** The names in the member's directory, without those that a complete move leaves. */
  List<String> remainingNames() throws IOException {
    var names = new ArrayList<>(dataIn(directory.home()));
    for (Path volume : innerVolumes()) {
      if (!disk().exists(volume) || !dataIn(volume).isEmpty()) {
        names.add(directory.home().relativize(volume).toString());
      }
    }
    return names;
  }

  private List<String> dataIn(Path source) throws IOException {
    var volumes = innerVolumes();
    // A link may lead to a directory that also holds an operator's files.
    boolean isWal = !source.equals(directory.home()) && !source.equals(directory.store());
    return disk().list(source).stream()
        .filter(name -> !isWal || LogFiles.isWalFile(name))
        .filter(name -> !name.equals(DataDirectoryLock.FILE_NAME))
        .filter(name -> !name.equals(MarkerFile.MOVING.fileName()))
        .filter(name -> !SystemEntries.contains(name) && !isCopy(name))
        .filter(name -> volumes.stream().noneMatch(one -> one.startsWith(source.resolve(name))))
        .toList();
  }

  private static boolean isCopy(String name) {
    return name.matches(DataDirectory.HOME + "\\.(lost|refused)(\\.\\d+)?");
  }

  private List<Path> volumes() throws IOException {
    var volumes = new ArrayList<>(innerVolumes());
    if (!directory.hasFirstLayout() && disk().isLinkOrMount(directory.home())) {
      volumes.addFirst(directory.home());
    }
    return volumes;
  }

  /** The directories of the store and the WAL, if a link or a mount point leads to them. */
  private List<Path> innerVolumes() throws IOException {
    if (directory.hasFirstLayout()) {
      return List.of(); // it is never moved
    }
    Path home = directory.home();
    var inner = new LinkedHashSet<>(List.of(directory.store(), home.resolve(DataDirectory.WAL)));
    if (!directory.hasSeparateWal()) {
      inner.add(home.resolve(home.toAbsolutePath().relativize(directory.wal().toAbsolutePath())));
    }
    var volumes = new ArrayList<Path>();
    for (Path candidate : inner) {
      for (Path path = candidate; path != null && !path.equals(home); path = path.getParent()) {
        if (disk().isLinkOrMount(path)) {
          volumes.add(candidate);
          break;
        }
      }
    }
    return volumes;
  }

  private Disk disk() {
    return directory.disk();
  }
}
