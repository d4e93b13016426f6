package dev.keelson.server.backup;

import dev.keelson.etcd.bolt.OpenFile;
import dev.keelson.etcd.store.DamagedSnapshotException;
import dev.keelson.etcd.store.EtcdStore;
import dev.keelson.etcd.store.SnapshotDigest;
import dev.keelson.etcd.store.SnapshotStatus;
import dev.keelson.machine.disk.PosixDisk;
import java.io.IOException;
import java.util.Optional;

/** Verifies a single file: a snapshot, a backup, or a change file. */
public final class SnapshotCheck {
  private SnapshotCheck() {}

  /** Reads the whole file and returns the first problem in it. */
  public static Optional<Problem> of(OpenFile file) {
    String name = String.valueOf(file.name().getFileName());
    try {
      var changes = ChangesFile.of(name);
      if (changes.isPresent()) {
        var directory =
            new BackupDirectory(new PosixDisk(), file.name().toAbsolutePath().resolveSibling(""));
        var scan = new ChangesScan(directory, changes.get(), unused -> {});
        scan.check(unused -> true);
        return scan.problem(false);
      }
      if (!SnapshotDigest.isPresent(file.size())) {
        String noDigest =
            "does not end with a SHA-256: it is truncated, was copied from a data directory, or is"
                + " not a snapshot";
        return Optional.of(new Problem(name, noDigest, false));
      }
      SnapshotDigest.check(file, file.content());
      return ofContent(file);
    } catch (IOException e) {
      return Optional.of(Problem.unusable(name, e));
    }
  }

  /** Checks the pages of a snapshot, and the history that a restore would read from them. */
  static Optional<Problem> ofContent(OpenFile file) {
    String name = String.valueOf(file.name().getFileName());
    try (var store = EtcdStore.open(file)) {
      var unused = SnapshotStatus.read(file);
      store.changes(new HistoryOrder(name, store.revision())::check);
      var ignored = store.state();
      return Optional.empty();
    } catch (DamagedSnapshotException e) {
      return Optional.of(new Problem(name, "is corrupt (" + e.faults().getFirst() + ")", false));
    } catch (IOException e) {
      return Optional.of(Problem.unusable(name, e));
    }
  }
}
