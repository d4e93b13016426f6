package dev.keelson.server.admin;

import dev.keelson.machine.disk.DataDirectoryLock;
import dev.keelson.machine.disk.Disk;
import dev.keelson.server.datadir.CorruptionMarker;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.datadir.DirectoryState;
import dev.keelson.server.datadir.DirectoryState.WalState;
import dev.keelson.server.datadir.MemberFile;
import dev.keelson.server.datadir.MixedDataException;
import dev.keelson.server.datadir.RecoveryException;
import dev.keelson.server.support.CloseStack;
import dev.keelson.storage.snapshot.StateDirectory;
import dev.keelson.storage.wal.LogFiles;
import dev.keelson.storage.wal.WalIdentity;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the store and the WAL of a member whose marker files may be corrupt. Writes nothing. */
final class DamagedDirectory {
  private static final String DIVERGED = "DIVERGED";

  final DataDirectory files;
  final WalIdentity identity;
  final List<String> warnings = new ArrayList<>();
  private final Disk disk;

  /**
   * @param held receives the locks
   * @throws IOException with one line for the operator
   */
  DamagedDirectory(Disk disk, Path dataDir, Optional<Path> walDir, CloseStack held)
      throws IOException {
    for (Path path : List.of(dataDir, walDir.orElse(dataDir))) {
      if (!Files.isDirectory(path)) {
        throw new RecoveryException(
            path + (Files.exists(path) ? " is not a directory" : " does not exist"));
      }
    }
    this.disk = disk;
    this.files = DataDirectory.of(disk, dataDir, walDir);
    lock(files.home(), held);
    lock(files.wal(), held);
    this.identity = identify();
    CorruptionMarker.read(disk, files.home())
        .ifPresent(reason -> warnings.add("the member has reported corruption: " + reason));
    if (hasDiverged()) {
      warnings.add(
          "the member is marked as DIVERGED, so even keys that are not listed may differ from what"
              + " the cluster has acknowledged. Prefer the data of another member");
    }
  }

  /** Creates no lock file. Without one, no member runs on the directory. */
  private void lock(Path directory, CloseStack held) throws IOException {
    Path file = directory.resolve(DataDirectoryLock.FILE_NAME);
    try {
      if (Files.isWritable(file)) {
        held.add(disk.lock(file));
      } else if (Files.exists(file)) {
        var channel = FileChannel.open(file);
        held.add(channel);
        if (channel.tryLock(0, Long.MAX_VALUE, true) == null) {
          throw new Disk.DirectoryLockedException(file);
        }
      }
    } catch (Disk.DirectoryLockedException e) {
      throw new RecoveryException(e.getMessage() + ": stop the member first, or pass a copy");
    }
  }

  private WalIdentity identify() throws IOException {
    var state = files.inspect();
    if (state instanceof DirectoryState.MemberData member) {
      if (member.wal() == WalState.FLAG_MISSING) {
        throw new RecoveryException(
            files.root()
                + " belongs to a member that ran with --wal-dir: pass its WAL directory as"
                + " --wal-dir, or an empty directory if the WAL is lost");
      }
      if (member.wal() == WalState.FLAG_ADDED) {
        throw new RecoveryException(files.root() + " contains its WAL: omit --wal-dir");
      }
      return member.file().walIdentity();
    }
    if (state instanceof DirectoryState.Unreadable(var cause)) {
      if (cause instanceof MixedDataException
          || cause instanceof MemberFile.UnknownFormatException) {
        throw cause;
      }
      warnings.add(String.valueOf(cause.getMessage()));
    } else if (!disk.exists(files.store())) {
      throw new RecoveryException(files.root() + " is not the data directory of a Keelson member");
    }
    var ofWal = LogFiles.identity(disk, files.wal());
    if (ofWal.isEmpty() && LogFiles.exist(disk, files.wal())) {
      throw new RecoveryException(
          ("failed to identify the member of %s, because MEMBER and the header of the oldest WAL"
                  + " segment are both corrupt: salvage a copy without that segment")
              .formatted(files.root()));
    }
    return ofWal.orElse(new WalIdentity(0, 0));
  }

  boolean hasDiverged() throws IOException {
    return disk.exists(files.home().resolve(DIVERGED));
  }

  /** The directory of the live store, which may not exist. */
  Path store() throws IOException {
    try {
      return StateDirectory.find(disk, files.store());
    } catch (IOException e) {
      var stores =
          disk.list(files.store()).stream().filter(name -> name.matches("store-\\d+")).toList();
      if (stores.size() > 1) {
        throw new RecoveryException(
            "%s, so the current store is unknown: salvage a copy that has only one of %s"
                .formatted(e.getMessage(), String.join(", ", stores)));
      }
      warnings.add(String.valueOf(e.getMessage()));
      return files.store().resolve(stores.isEmpty() ? "store-1" : stores.getFirst());
    }
  }
}
