package dev.keelson.cli.pod;

import dev.keelson.machine.disk.DataDirectoryLock;
import dev.keelson.machine.disk.Disk;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.datadir.CorruptData;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.datadir.DirectoryState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** A pod's data directory. Data that is no longer current is renamed, never deleted. */
record PodVolume(Disk disk, Path dataDir, Pods pods) {
  private static final String PROMISE = "stopped-for-restore-";
  private static final String CANCELLED = "cancelled-restore-";
  private static final String INSTALLATION = "installation-";
  private static final String EMPTY = "empty-at-restore-";
  private static final String ADDRESS = "address-";

  /**
   * What the volume holds.
   *
   * @param promised the newest restore that this pod has agreed to, or {@link Pods#NONE}
   * @param installation the one that last started a member here
   * @param cancelled the {@link PodSettings#request requests} that must not complete
   */
  record Content(
      Cluster cluster, long memberId, int promised, String installation, List<String> cancelled) {}

  Content read() throws IOException {
    var state = directory().inspect();
    if (state instanceof DirectoryState.Etcd) {
      throw new IOException(
          dataDir + " holds etcd's data. Install Keelson as a new release, and migrate the data");
    }
    int promised = numbers(PROMISE).max().orElse(Pods.NONE);
    Optional<ServerIdentity> known =
        state instanceof DirectoryState.MemberData member
            ? Optional.of(member.file().identity())
            : Optional.empty();
    if (state instanceof DirectoryState.Unreadable(var cause)) {
      // The member repairs or refuses its data itself.
      known = Optional.of(CorruptData.identity(directory()).orElseThrow(() -> cause));
    }
    if (state instanceof DirectoryState.OtherFiles(String name)) {
      throw new IOException(
          "%s contains '%s' and is not a Keelson data directory; use an empty or new directory"
              .formatted(directory().home(), name));
    }
    if (known.isEmpty()) {
      return new Content(Cluster.NONE, 0, promised, "", marks(CANCELLED));
    }
    var identity = known.get();
    var cluster = pods.cluster(identity.clusterId());
    if (!cluster.exists() || !marks(ADDRESS).stream().allMatch(address()::equals)) {
      throw new IOException(
          ("%s holds data of a cluster that was not created at %s. The release's name, namespace,"
                  + " cluster domain and peer TLS cannot change after the installation")
              .formatted(dataDir, pods.peerUrl(0)));
    }
    String installation = String.join(",", marks(INSTALLATION));
    return new Content(cluster, identity.memberId(), promised, installation, marks(CANCELLED));
  }

  /** Records durably that this pod agrees to a restore. */
  void promise(int generation) throws IOException {
    DataDirectoryLock.createDurably(disk, dataDir.resolve(PROMISE + generation));
  }

  /** Records the lowest generation that the settings have had while the volume had no data. */
  void noteEmpty(int generation) throws IOException {
    mark(EMPTY, List.of(Integer.toString(Math.min(generation, emptyAtGeneration()))));
  }

  /** Only a higher generation is known to be a response to the loss of the data. */
  int emptyAtGeneration() throws IOException {
    return numbers(EMPTY).min().orElse(Integer.MAX_VALUE);
  }

  private IntStream numbers(String prefix) throws IOException {
    return marks(prefix).stream()
        .filter(number -> number.matches("[0-9]{1,9}"))
        .mapToInt(Integer::parseInt);
  }

  /** Records durably that this restore must not complete. */
  void cancel(String request) throws IOException {
    mark(CANCELLED, List.of(request));
  }

  /**
   * A cancellation ends when the pod has other settings. The same restore may be requested again.
   */
  void forgetCancellations(PodSettings settings) throws IOException {
    mark(CANCELLED, marks(CANCELLED).stream().filter(settings.request()::equals).toList());
  }

  /** Records that the data is current, and deletes what an interrupted restore has left. */
  void adopt(PodSettings settings) throws IOException {
    mark(ADDRESS, List.of(address()));
    mark(INSTALLATION, List.of(settings.installation()));
    mark(PROMISE, List.of());
    mark(EMPTY, List.of());
    mark(CANCELLED, List.of());
    disk.deleteTree(staging());
  }

  private String address() {
    return Long.toHexString(pods.fixedId(0));
  }

  private List<String> marks(String prefix) throws IOException {
    return disk.list(dataDir).stream()
        .filter(name -> name.startsWith(prefix))
        .map(name -> name.substring(prefix.length()))
        .toList();
  }

  /** Replaces the marks with this prefix. Each is an empty directory. */
  private void mark(String prefix, List<String> values) throws IOException {
    var present = marks(prefix);
    for (String value : values) {
      if (!present.contains(value)) {
        DataDirectoryLock.createDurably(disk, dataDir.resolve(prefix + value));
      }
    }
    for (String value : present) {
      if (!values.contains(value)) {
        disk.deleteTree(dataDir.resolve(prefix + value));
      }
    }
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
    var volumes = DataDirectory.linksAndMounts(disk, home());
    if (!volumes.isEmpty()) {
      throw new IOException(
          volumes.getFirst() + " is a link or a mount point: mount one volume at " + dataDir);
    }
    moveDataAside();
    mark(ADDRESS, List.of(address()));
    disk.deleteTree(home()); // at most a lock file
    disk.rename(staging().resolve(DataDirectory.HOME), home());
    disk.syncDirectory(dataDir);
  }

  private Path home() {
    return dataDir.resolve(DataDirectory.HOME);
  }
}
