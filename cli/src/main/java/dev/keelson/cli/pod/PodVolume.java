package dev.keelson.cli.pod;

import dev.keelson.machine.disk.DataDirectoryLock;
import dev.keelson.machine.disk.Disk;
import dev.keelson.server.bootstrap.rejoin.FormerData;
import dev.keelson.server.cluster.MemberDirectory;
import dev.keelson.server.cluster.MemberFile;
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
    if (disk.exists(home().resolve("snap"))) {
      throw new IOException(
          dataDir + " holds etcd's data. Install Keelson as a new release, and migrate the data");
    }
    int promised =
        disk.list(dataDir).stream()
            .filter(name -> name.matches(PROMISE + "[0-9]{1,9}"))
            .mapToInt(name -> Integer.parseInt(name.substring(PROMISE.length())))
            .max()
            .orElse(Pods.NONE);
    var member = MemberFile.read(disk, home()).map(MemberFile::identity);
    if (member.isEmpty()) {
      return new Content(Pods.NONE, 0, promised);
    }
    int generation = pods.generationOf(member.get().clusterId());
    if (generation == Pods.NONE) {
      throw new IOException(
          ("%s holds data of a cluster that was not created at %s. The release's name, namespace,"
                  + " cluster domain and peer TLS cannot change after the installation")
              .formatted(dataDir, pods.peerUrl(0)));
    }
    return new Content(generation, member.get().memberId(), promised);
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
    FormerData.moveAside(disk, dataDir, MemberDirectory.of(disk, dataDir, Optional.empty()));
  }

  /** Makes the prepared cluster current. Until the rename, no other pod knows of it. */
  void commitStaging() throws IOException {
    moveDataAside();
    disk.deleteTree(home()); // at most a lock file
    disk.rename(staging().resolve(MemberDirectory.HOME), home());
    disk.syncDirectory(dataDir);
  }

  private Path home() {
    return dataDir.resolve(MemberDirectory.HOME);
  }
}
