package dev.keelson.server.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.keelson.machine.disk.DataDirectoryLock;
import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.PosixDisk;
import dev.keelson.machine.testing.FaultPlan;
import dev.keelson.machine.testing.ForwardingDisk;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.machine.testing.Survival;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.datadir.DirectoryState.Empty;
import dev.keelson.server.datadir.DirectoryState.MemberData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DataMoveTest {
  private static final String SEGMENT = "0000000000000000-0000000000000000.wal";
  private static final String NEXT_SEGMENT = "0000000000000001-0000000000000009.wal";
  private static final String TABLE = "store-1/000001.sst";

  private final PosixDisk disk = new PosixDisk();

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"member", "member/state", "member/wal"})
  void linkStaysAndFilesStayOnItsVolume(String name) throws IOException {
    Path volume = link(name);
    var directory = filled(disk, root(), Optional.empty());
    long files = countFiles(volume);

    directory.moveAside();

    assertThat(Files.readSymbolicLink(root().resolve(name))).isEqualTo(volume);
    assertThat(directory.inspect()).isEqualTo(new Empty());
    assertThat(countFiles(volume.resolve("member.lost"))).isEqualTo(files);
    assertThat(CorruptionMarker.keptCopies(directory)).hasSize(1);

    disk.deleteTree(root().resolve("member.lost"));
    assertThat(directory.movedAside()).containsExactly(root().resolve(name + "/member.lost"));

    filled(disk, root(), Optional.empty()).moveAside();
    assertThat(countFiles(volume.resolve("member.lost.2"))).isEqualTo(files);
  }

  @Test
  void linkAboveTheWalDirectoryStays() throws IOException {
    Path volume = link("member/fast");
    var directory = filled(disk, root(), Optional.of(root().resolve("member/fast/wal")));

    directory.moveAside();

    assertThat(volume.resolve("wal/member.lost").resolve(SEGMENT)).exists();
    assertThat(directory.inspect()).isEqualTo(new Empty());
  }

  /** A file with a corrupt inode cannot be renamed, but its directory can. */
  @Test
  void directoriesWithoutVolumesAreRenamedAsAWhole() throws IOException {
    var directory = filled(disk, root(), Optional.empty());

    directory.moveAside();

    assertThat(root().toFile().list()).containsExactly("member.lost");
  }

  @Test
  void emptyLinkedDirectoryIsNotDeleted() throws IOException {
    Files.createFile(link("member").resolve(DataDirectoryLock.FILE_NAME));

    DataDirectory.of(disk, root(), Optional.empty()).deleteIfOnlyLocked();

    assertThat(root().resolve("member")).isSymbolicLink();
  }

  @Test
  void emptyVolumeOfTheFirstLayoutIsNotAnEmptyDirectory() throws IOException {
    link("wal");

    assertThat(DataDirectory.of(disk, root(), Optional.empty()).inspect())
        .isEqualTo(new DirectoryState.OtherFiles("wal"));
  }

  @Test
  void linkToAMissingVolumeIsRefusedByName() throws IOException {
    Path volume = link("member/wal");
    var directory = filled(disk, root(), Optional.empty());
    disk.deleteTree(volume);

    assertThatThrownBy(directory::moveAside).hasMessageStartingWith(directory.wal() + " is a link");

    assertThat(directory.inspect()).isInstanceOf(MemberData.class);

    MarkerFile.MOVING.write(disk, directory.home(), List.of("member.lost"));
    assertThatThrownBy(directory::finishMove)
        .hasMessageStartingWith(directory.wal() + " is a link");
  }

  @Test
  void otherFilesOnALinkedVolumeStay() throws IOException {
    Path notes = Files.createFile(link("member/wal").resolve("notes"));
    var directory = filled(disk, root(), Optional.empty());

    directory.moveAside();

    assertThat(notes).exists();
    assertThat(directory.inspect()).isEqualTo(new Empty());
  }

  @Test
  void linkThatAnEarlierReleaseHasMovedIsLeftAlone() throws IOException {
    Files.delete(link("member.lost"));
    link("member/wal");

    filled(disk, root(), Optional.empty()).moveAside();

    assertThat(root().resolve("member.lost")).isSymbolicLink();
    assertThat(root().resolve("member.lost.2/MEMBER")).exists();
  }

  @Test
  void runningMemberIsNotMoved() throws IOException {
    link("member/wal");
    var directory = filled(disk, root(), Optional.empty());

    try (var _ = DataDirectoryLock.take(disk, directory.home())) {
      assertThatThrownBy(directory::moveAside).isInstanceOf(Disk.DirectoryLockedException.class);
    }

    assertThat(directory.inspect()).isInstanceOf(MemberData.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/d/member", "/d/member/state", "/d/member/wal"})
  void crashLeavesTheWholeMemberOrNone(String volume) throws IOException {
    Optional<Path> walDir = Optional.empty();
    var whole = new SimulatedDisk(0);
    var moved = filled(new TwoVolumes(whole, Path.of(volume)), Path.of("/d"), walDir);
    var before = files(whole, Path.of("/"));
    long first = whole.operations();
    moved.moveAside();

    for (long operation = first; operation < whole.operations(); operation++) {
      for (int seed = 0; seed < 8; seed++) {
        var simulated = new SimulatedDisk(seed);
        var directory = filled(new TwoVolumes(simulated, Path.of(volume)), Path.of("/d"), walDir);
        simulated.inject(FaultPlan.at(operation, FaultPlan.Verdict.CRASH_AFTER));
        var _ = catchThrowable(directory::moveAside);
        if (seed == 0) {
          simulated.killProcess();
        } else {
          simulated.powerLoss(seed == 1 ? Survival.NOTHING : Survival.TORN);
        }

        if (directory.inspect() instanceof MemberData) {
          assertThat(files(simulated, Path.of("/"))).containsAll(before);
          directory.moveAside();
        } else {
          assertThat(directory.inspect()).isEqualTo(new Empty());
          // As a start does.
          try (var _ = DataDirectoryLock.take(directory.disk(), directory.home())) {
            directory.finishMove();
          }
          simulated.syncDirectory(directory.home());
        }

        simulated.powerLoss(Survival.NOTHING);
        assertThat(directory.inspect()).isEqualTo(new Empty());
        assertThat(files(simulated, Path.of("/")))
            .as("crash after operation %d", operation - first)
            .isEqualTo(files(whole, Path.of("/")));
      }
    }
  }

  private static final class TwoVolumes extends ForwardingDisk {
    private final Path mount;

    TwoVolumes(Disk disk, Path mount) {
      super(disk);
      this.mount = mount;
    }

    @Override
    public boolean isLinkOrMount(Path path) {
      return path.equals(mount);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
      assertThat(mount.startsWith(from)).as("%s holds a mount point", from).isFalse();
      assertThat(to.startsWith(mount))
          .as("%s is on the volume", to)
          .isEqualTo(from.startsWith(mount));
      super.rename(from, to);
    }
  }

  private static DataDirectory filled(Disk disk, Path root, Optional<Path> walDir)
      throws IOException {
    var directory = DataDirectory.of(disk, root, walDir);
    for (Path file :
        List.of(
            directory.store().resolve(TABLE),
            directory.store().resolve("CURRENT"),
            directory.wal().resolve(SEGMENT),
            directory.wal().resolve(NEXT_SEGMENT))) {
      Path parent = file.resolveSibling("");
      DataDirectoryLock.createDurably(disk, parent);
      disk.open(file, Disk.Mode.CREATE).close();
      disk.syncDirectory(parent);
    }
    new MemberFile(new ServerIdentity(1, 2, 3), "a").write(disk, directory.home());
    directory.recordWalCreated();
    MarkerFile.CORRUPT.create(disk, directory.home(), "bad block");
    return directory;
  }

  private static List<Path> files(SimulatedDisk disk, Path path) throws IOException {
    if (!disk.isDirectory(path)) {
      return List.of(path);
    }
    var found = new ArrayList<Path>();
    for (String name : disk.list(path)) {
      found.addAll(files(disk, path.resolve(name)));
    }
    return found;
  }

  private static long countFiles(Path volume) throws IOException {
    try (var files = Files.walk(volume)) {
      return files.filter(file -> Files.isRegularFile(file) && !file.endsWith("LOCK")).count();
    }
  }

  private Path root() {
    return folder.resolve("the data");
  }

  private Path link(String name) throws IOException {
    Path volume = Files.createTempDirectory(folder, "volume");
    Files.createDirectories(root().resolve(name).resolveSibling(""));
    Files.createSymbolicLink(root().resolve(name), volume);
    return volume;
  }
}
