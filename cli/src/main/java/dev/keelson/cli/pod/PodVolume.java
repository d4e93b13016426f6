package dev.keelson.cli.pod;

import dev.keelson.machine.disk.DataDirectoryLock;
import dev.keelson.machine.disk.Disk;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.datadir.DirectoryState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** A pod's data directory. Data that is no longer current is renamed, never deleted. */
record PodVolume(Disk disk, Path dataDir, Pods pods) {
  private static final String PROMISE = "stopped-for-restore-";

  /**
   * What the volume holds.
   *
   * @param generation of the data, or {@link Pods#NONE}
   * @param promised the newest restore that this pod has agreed to, or {@link Pods#NONE}
   */
  record Content(int generation, long memberId, int promised) {}

  Content read() throws IOException {
    var state = directory().inspect();
    if (state instanceof DirectoryState.Etcd) {
      throw new IOException(
          dataDir + " holds etcd's data. Install Keelson as a new release, and migrate the data");
    }
    int promised =
        disk.list(dataDir).stream()
            .filter(name -> name.matches(PROMISE + "[0-9]{1,9}"))
            .mapToInt(name -> Integer.parseInt(name.substring(PROMISE.length())))
            .max()
            .orElse(Pods.NONE);
    if (state instanceof DirectoryState.Unreadable(var cause)) {
      throw cause;
    }
    if (state instanceof DirectoryState.OtherFiles(String name)) {
      throw new IOException(
          "%s contains '%s' and is not a Keelson data directory; use an empty or new directory"
              .formatted(directory().home(), name));
    }
    if (!(state instanceof DirectoryState.MemberData member)) {
      return new Content(Pods.NONE, 0, promised);
    }
    int generation = pods.generationOf(member.file().identity().clusterId());
    if (generation == Pods.NONE) {
      throw new IOException(
          ("%s holds data of a cluster that was not created at %s. The release's name, namespace,"
                  + " cluster domain and peer TLS cannot change after the installation")
              .formatted(dataDir, pods.peerUrl(0)));
    }
    return new Content(generation, member.file().identity().memberId(), promised);
  }

  /** Records durably that this pod agrees to a restore. */
  void promise(int generation) throws IOException {
    DataDirectoryLock.createDurably(disk, dataDir.resolve(PROMISE + generation));
  }

  /** Deletes the promises, and what an interrupted restore has left. */
  void cleanUp() throws IOException {
    for (String name : disk.list(dataDir)) {
      if (name.startsWith(PROMISE)) {
        disk.deleteTree(dataDir.resolve(name));
      }
    }
    disk.deleteTree(staging());
  }

  /** The data directory in which a new cluster is prepared. */
  Path staging() {
    return dataDir.resolve("staging");
  }

  void moveDataAside() throws IOException {
    directory().moveAside();
  }

  private DataDirectory directory() throws IOException {
    return DataDirectory.of(disk, dataDir, Optional.empty());
  }

  /** Makes the prepared cluster current. Until the rename, no other pod knows of it. */
  void commitStaging() throws IOException {
    moveDataAside();
    disk.deleteTree(home()); // at most a lock file
    disk.rename(staging().resolve(DataDirectory.HOME), home());
    disk.syncDirectory(dataDir);
  }

  private Path home() {
    return dataDir.resolve(DataDirectory.HOME);
  }
}
