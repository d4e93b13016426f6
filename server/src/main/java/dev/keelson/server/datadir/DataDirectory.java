package dev.keelson.server.datadir;

import dev.keelson.machine.disk.DataDirectoryLock;
import dev.keelson.machine.disk.Disk;
import dev.keelson.server.datadir.DirectoryState.Empty;
import dev.keelson.server.datadir.DirectoryState.Etcd;
import dev.keelson.server.datadir.DirectoryState.EtcdOriginalOnly;
import dev.keelson.server.datadir.DirectoryState.InterruptedImport;
import dev.keelson.server.datadir.DirectoryState.InterruptedRestore;
import dev.keelson.server.datadir.DirectoryState.MemberData;
import dev.keelson.server.datadir.DirectoryState.Membership;
import dev.keelson.server.datadir.DirectoryState.OtherFiles;
import dev.keelson.server.datadir.DirectoryState.Unreadable;
import dev.keelson.server.datadir.DirectoryState.WalOnly;
import dev.keelson.server.datadir.DirectoryState.WalState;
import dev.keelson.storage.wal.LogFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of a member. As in etcd, they are in {@code member/} within the data directory, because
 * installers look there for data. The first release used the data directory itself, and its data
 * stays there.
 *
 * @param root the value of {@code --data-dir}
 * @param home holds the marker files, the store and, by default, the WAL
 */
public record DataDirectory(Disk disk, Path root, Path home, Path wal) {
  public static final String HOME = "member";
  public static final String STORE = "state";
  public static final String WAL = "wal";

  /** etcd's {@code member/} after an import. */
  public static final String ETCD_ORIGINAL = HOME + ".etcd";

  /** Within etcd's {@code member/}. */
  public static final String ETCD_DATABASE = "snap/db";

  private static final Logger log = LoggerFactory.getLogger(DataDirectory.class);
  private static final String FORCED_WITH_DATA = "on existing data";

  /** Finds the layout of a data directory, which need not exist. */
  public static DataDirectory of(Disk disk, Path root, Optional<Path> walDir) throws IOException {
    Path home = hasFirstLayout(disk, root, walDir) ? root : root.resolve(HOME);
    return new DataDirectory(disk, root, home, walDir.orElse(home.resolve(WAL)));
  }

  /** Also if only a part is left: a new member must not start next to lost data. */
  private static boolean hasFirstLayout(Disk disk, Path root, Optional<Path> walDir)
      throws IOException {
    if (MarkerFile.MEMBER.exists(disk, root.resolve(HOME))) {
      return false;
    }
    boolean hasWal =
        disk.exists(root.resolve(WAL)) && !root.resolve(WAL).equals(walDir.orElse(root));
    return MarkerFile.MEMBER.exists(disk, root) || disk.exists(root.resolve(STORE)) || hasWal;
  }

  /** All directories that may be mount points; some do not exist. */
  public static List<Path> volumes(Path root, Optional<Path> walDir) {
    return walDir
        .map(wal -> List.of(root, wal))
        .orElseGet(() -> List.of(root, root.resolve(WAL), root.resolve(HOME).resolve(WAL)));
  }

  public Path store() {
    return home.resolve(STORE);
  }

  /** Whether the WAL is outside the member's directory, and so has its own lock. */
  public boolean hasSeparateWal() {
    return !wal.toAbsolutePath().startsWith(home.toAbsolutePath());
  }

  /** Whether the member's files are in the data directory itself. They cannot be moved aside. */
  public boolean hasFirstLayout() {
    return home.equals(root);
  }

  /** Classifies the directory. Changes nothing, and takes no lock. */
  public DirectoryState inspect() throws IOException {
    if (MarkerFile.MOVING.exists(disk, home)) {
      return new Empty(); // a start completes the move first
    }
    if (MarkerFile.MEMBER.exists(disk, home)) {
      return inspectMember();
    }
    boolean hasOriginal = disk.exists(root.resolve(ETCD_ORIGINAL));
    if (disk.exists(root.resolve(HOME).resolve(ETCD_DATABASE))) {
      return new Etcd(hasOriginal);
    }
    boolean hasPartial = disk.exists(root.resolve(PartialDirectory.NAME));
    if (!disk.exists(root.resolve(HOME)) && hasPartial) {
      return hasOriginal ? new InterruptedImport() : new InterruptedRestore();
    }
    if (!disk.exists(root.resolve(HOME)) && hasOriginal) {
      return new EtcdOriginalOnly();
    }
    if (MarkerFile.WAL_CREATED.exists(disk, home) && disk.exists(store())) {
      return new Unreadable(
          new CorruptFileException(
              root, "is not a complete data directory: the file MEMBER is missing"));
    }
    var other =
        new DataMove(this)
            .remainingNames().stream().filter(name -> !MarkerFile.precedesMember(name)).findFirst();
    if (hasSeparateWal() && LogFiles.exist(disk, wal)) {
      return new WalOnly(other.isEmpty());
    }
    return other.isPresent() ? new OtherFiles(other.get()) : new Empty();
  }

  private DirectoryState inspectMember() throws IOException {
    try {
      var mixed = MixedDataException.find(this);
      if (mixed.isPresent()) {
        return new Unreadable(mixed.get());
      }
      return new MemberData(
          readMember(),
          walState(),
          MarkerFile.DIVERGED.readText(disk, home),
          new InstallMarker(disk, home).get(),
          membership());
    } catch (CorruptFileException | MemberFile.UnknownFormatException | Disk.ReadException e) {
      return new Unreadable(e);
    }
  }

  /** Only the first layout can lack the checksum. Elsewhere, the file's end was lost. */
  MemberFile readMember() throws IOException {
    if (!hasFirstLayout()
        && MarkerFile.WAL_CREATED.exists(disk, home)
        && MarkerFile.MEMBER
            .readText(disk, home)
            .filter(text -> LineChecksum.isPresent(text) || MemberFile.isNewer(text))
            .isEmpty()) {
      throw new CorruptFileException(MarkerFile.MEMBER.in(home));
    }
    return MemberFile.read(disk, home);
  }

  private Membership membership() throws IOException {
    try {
      var rejoin = new RejoinMarker(disk, home);
      var unused = rejoin.readPeerUrls();
      var unusedPeers = PeerIncarnations.read(disk, home);
      boolean wasForced = MarkerFile.FORCED.exists(disk, home);
      return new Membership(
          wasForced,
          MarkerFile.FORCED.readText(disk, home).filter(FORCED_WITH_DATA::equals).isPresent(),
          rejoin.read().isPresent(),
          Exclusion.read(disk, home),
          Optional.empty());
    } catch (CorruptFileException e) {
      return new Membership(false, false, false, Optional.empty(), Optional.of(e));
    }
  }

  private WalState walState() throws IOException {
    if (LogFiles.exist(disk, wal)) {
      return WalState.PRESENT;
    }
    if (MarkerFile.WAL_ELSEWHERE.exists(disk, home)) {
      return hasSeparateWal() ? WalState.VOLUME_MISSING : WalState.FLAG_MISSING;
    }
    if (LogFiles.exist(disk, home.resolve(WAL))) {
      return WalState.FLAG_ADDED;
    }
    return MarkerFile.WAL_CREATED.exists(disk, home) ? WalState.LOST : WalState.NOT_CREATED;
  }

  /** The directories that {@link #moveAside} and earlier releases have left, on all volumes. */
  public List<Path> movedAside() throws IOException {
    return new DataMove(this).copies();
  }

  /** The links and mount points at or in a member's directory, which a rename would take along. */
  public static List<Path> linksAndMounts(Disk disk, Path home) throws IOException {
    var found = new ArrayList<Path>();
    for (Path path : List.of(home, home.resolve(WAL), home.resolve(STORE), home.resolve("snap"))) {
      if (disk.isLinkOrMount(path)) {
        found.add(path);
      }
    }
    return found;
  }

  /**
   * Leaves the data directory without a member, and each file on its volume. Only an operator
   * deletes the data. Can be interrupted and run again.
   */
  public void moveAside() throws IOException {
    new DataMove(this).run();
  }

  /** Completes an interrupted {@link #moveAside}. Requires the lock of the member's directory. */
  public void finishMove() throws IOException {
    new DataMove(this).finish();
  }

  /** Undoes the lock of an empty directory, which would keep a restore from using it. */
  public void deleteIfOnlyLocked() {
    try {
      if (disk.list(home).equals(List.of(DataDirectoryLock.FILE_NAME))
          && !disk.isLinkOrMount(home)) {
        disk.deleteTree(home);
      }
    } catch (IOException e) {
      log.warn("failed to delete the empty directory {}: {}", home, e.toString());
    }
  }

  /**
   * From now on a start without the WAL is refused. An empty WAL would match a store that has never
   * been flushed, and acknowledged writes would be lost.
   */
  public void recordWalCreated() throws IOException {
    if (hasSeparateWal()) {
      MarkerFile.WAL_ELSEWHERE.create(disk, home, "");
    }
    MarkerFile.WAL_CREATED.create(disk, home, "");
  }

  /** A flag that is left in a service file must not remove the members that are added later. */
  public void recordForced(boolean isForced, boolean hasData) throws IOException {
    if (isForced) {
      MarkerFile.FORCED.create(disk, home, hasData ? FORCED_WITH_DATA : "");
    } else {
      MarkerFile.FORCED.delete(disk, home);
    }
  }

  /** No member starts on this store again. The first reason is kept. */
  public void recordDiverged(String reason) throws IOException {
    MarkerFile.DIVERGED.create(disk, home, reason);
  }
}
