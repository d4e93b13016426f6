package dev.keelson.server.admin;

import dev.keelson.etcd.bolt.BoltException;
import dev.keelson.etcd.bolt.OpenFile;
import dev.keelson.etcd.store.EtcdStore;
import dev.keelson.etcd.store.SnapshotDigest;
import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.StoredFiles;
import dev.keelson.machine.disk.SystemEntries;
import dev.keelson.machine.work.Pipeline;
import dev.keelson.server.backup.BackupDirectory;
import dev.keelson.server.backup.BackupPlace;
import dev.keelson.server.backup.IssuedRevisions;
import dev.keelson.server.backup.PlainSnapshot;
import dev.keelson.server.backup.SavedStore;
import dev.keelson.server.backup.Wanted;
import dev.keelson.server.bootstrap.restore.EtcdImport;
import dev.keelson.server.bootstrap.restore.EtcdMember;
import dev.keelson.server.bootstrap.restore.MemberWriter;
import dev.keelson.server.bootstrap.restore.RestoreException;
import dev.keelson.server.bootstrap.restore.StoreOrigin;
import dev.keelson.server.cluster.ClusterBirth;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.cluster.ServerIdentity;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.datadir.DirectoryState;
import dev.keelson.server.datadir.MemberFile;
import dev.keelson.server.datadir.PartialDirectory;
import dev.keelson.server.datadir.StorageEnvironment;
import dev.keelson.server.state.apply.StateImport;
import dev.keelson.server.support.age.Identities;
import dev.keelson.storage.mvcc.MvccStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Makes the data directory of a member from a snapshot. Members that are made of one file with the
 * same list of members form one new cluster, which has nothing in common with the old one but the
 * data.
 */
public final class SnapshotRestore {
  /** For a temporary copy of the source. */
  private static final String DOWNLOAD = "download";

  private final StorageEnvironment tools;
  private final Disk disk;
  private final ServerConfig config;
  private final List<String> warnings = new ArrayList<>();
  private RevisionBump bump;

  /**
   * The data to restore.
   *
   * @param path a snapshot, or the data directory of an etcd that was stopped
   * @param skipHashCheck for a database that was copied from a data directory, and has no digest
   * @param identities decrypt an encrypted snapshot
   */
  public record Source(Path path, boolean skipHashCheck, RevisionBump bump, Identities identities) {
    public Source(Path path, boolean skipHashCheck, long bumpRevision) {
      this(path, skipHashCheck, new RevisionBump(bumpRevision, 0), Identities.NONE);
    }
  }

  /**
   * A new member that was not started yet.
   *
   * @param revision of its store
   * @param warnings what the operator should know about the source
   */
  public record Restored(ServerIdentity identity, long revision, List<String> warnings) {
    public Restored(ServerIdentity identity, long revision) {
      this(identity, revision, List.of());
    }

    /** The same member with these warnings too. */
    public Restored with(List<String> others) {
      return new Restored(
          identity, revision, Stream.concat(warnings.stream(), others.stream()).toList());
    }
  }

  /** Provides a Keelson store to restore from. */
  @FunctionalInterface
  public interface StoreSource {
    /**
     * Opens the store, which the caller closes.
     *
     * @param scratch a directory that does not exist yet, and that the caller deletes
     */
    MvccStore open(Path scratch) throws IOException;
  }

  /** Fills the new store. */
  @FunctionalInterface
  private interface Content {
    /**
     * Returns the store, to which nothing is missing but its end.
     *
     * @param directory for files that are needed meanwhile
     */
    StateImport fill(MvccStore store, MemberTable members, Path directory) throws IOException;
  }

  private SnapshotRestore(StorageEnvironment tools, RevisionBump bump, ServerConfig config)
      throws IOException {
    this.tools = tools;
    this.disk = tools.disk();
    this.bump = bump;
    this.config = config;
    var volumes =
        DataDirectory.linksAndMounts(disk, config.identity().dataDir().resolve(DataDirectory.HOME));
    if (!volumes.isEmpty()) {
      throw new RestoreException(
          volumes.getFirst()
              + " is a link or a mount point, which a restore cannot keep: restore into an empty"
              + " directory, and pass the volumes as --data-dir and --wal-dir");
    }
    requireEmpty(config.identity().dataDir(), "data-dir");
    if (config.identity().walDir().isPresent()) {
      requireEmpty(config.identity().walDir().get(), "wal-dir");
    }
  }

  /**
   * Writes the data directory that the configuration names, for the member that it names. Nothing
   * is left there if that fails.
   *
   * @throws IOException with one line for the operator
   */
  public static Restored run(StorageEnvironment tools, Source source, ServerConfig config)
      throws IOException {
    var restore = new SnapshotRestore(tools, source.bump, config);
    return Files.isDirectory(source.path)
        ? restore.fromMember(source.path)
        : restore.fromFile(source);
  }

  /** The same from backups of the members and the changes after them. */
  public static Restored run(
      StorageEnvironment tools,
      BackupPlace place,
      Wanted wanted,
      long bumpRevision,
      ServerConfig config)
      throws IOException {
    return run(
        tools, place, SavedStore.Request.of(wanted), new RevisionBump(bumpRevision, 0), config);
  }

  /** The same with a choice of history, or with a state that is not exact. */
  public static Restored run(
      StorageEnvironment tools,
      BackupPlace place,
      SavedStore.Request request,
      RevisionBump bump,
      ServerConfig config)
      throws IOException {
    var restore = new SnapshotRestore(tools, bump, config);
    Content content =
        (store, members, directory) -> {
          var temporary = new BackupDirectory(tools.disk(), directory);
          try (var from = SavedStore.open(place, request, temporary)) {
            from.warnings().forEach(problem -> restore.warnings.add(problem.line()));
            if (bump.amount() > 0) {
              restore.exceed(IssuedRevisions.in(place));
            }
            return EtcdImport.run(place.toString(), new StoreOrigin.Backup(from), store, members);
          }
        };
    return restore.write(content);
  }

  /**
   * The same from another member's store.
   *
   * @param name of the source, for messages
   */
  public static Restored run(
      StorageEnvironment tools,
      Path name,
      StoreSource source,
      RevisionBump bump,
      ServerConfig config)
      throws IOException {
    return new SnapshotRestore(tools, bump, config)
        .write(
            (store, members, directory) -> {
              try (var from = source.open(directory);
                  var view = from.openView()) {
                var origin = new StoreOrigin.Keelson(view.content());
                return EtcdImport.run(name.toString(), origin, store, members);
              }
            });
  }

  private void exceed(IssuedRevisions issued) {
    bump = bump.above(issued.highest());
    issued
        .unreadable()
        .forEach(
            file ->
                warnings.add("the highest issued revision is not known exactly: " + file.line()));
  }

  /** Checks the digest during the import. A wrong digest explains any other failure. */
  private Restored fromFile(Source source) throws IOException {
    try (var file = PlainSnapshot.open(source.path, source.identities);
        var digest = new Pipeline("keelson-digest")) {
      if (!source.skipHashCheck) {
        if (!SnapshotDigest.isPresent(file.size())) {
          throw new RestoreException(
              "snapshot missing hash but --skip-hash-check=false" + truncation(file));
        }
        digest.add(() -> checkDigest(file));
      }
      if (bump.amount() > 0) {
        exceed(IssuedRevisions.around(source.path, disk));
      }
      try (var from = EtcdStore.open(file)) {
        return write(
            (store, members, unused) -> {
              var copy = EtcdImport.run(source.path, from, store, members);
              await(digest);
              return copy;
            });
      } catch (IOException | RuntimeException e) {
        await(digest);
        throw e;
      }
    }
  }

  /** What to append for a file without a digest. Empty if it may be a copied database. */
  private static String truncation(OpenFile file) throws IOException {
    if (file.size() == 0) {
      return ": the file is empty";
    }
    try {
      EtcdStore.open(file).close();
      boolean isWhole = SnapshotDigest.isPresent(file.size() + SnapshotDigest.BYTES);
      return isWhole ? "" : ": the file is truncated";
    } catch (BoltException e) {
      return e.place().equals("end") ? ": " + e.reason() : "";
    }
  }

  private static void await(Pipeline digest) throws IOException {
    try {
      digest.await();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private static void checkDigest(OpenFile file) {
    try {
      SnapshotDigest.check(file, file.content());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Restored fromMember(Path path) throws IOException {
    Path home = path.resolve(DataDirectory.HOME);
    if (!(DataDirectory.of(disk, path, Optional.empty()).inspect()
        instanceof DirectoryState.Etcd)) {
      throw new RestoreException(
          path + " is not a snapshot, an etcd or Keelson data directory, or a backup location");
    }
    Path database = EtcdMember.database(home);
    try (var from = EtcdStore.open(database)) {
      var etcd = EtcdMember.open(disk, home, from);
      return write(
          (store, members, unused) -> {
            var copy = EtcdImport.run(database, from, store, members);
            etcd.replay(copy, config.auth().bcryptCost(), etcd.committed());
            return copy;
          });
    }
  }

  private Restored write(Content content) throws IOException {
    var initial = config.initialCluster();
    var members = ClusterBirth.tableOf(initial.peerUrls(), initial.token());
    var own = Objects.requireNonNull(initial.peerUrls().get(config.identity().name()));
    long id = ClusterBirth.memberId(own, initial.token());
    var member = ServerIdentity.restored(members.clusterId(), id, tools.random().nextLong());
    try (var directory = PartialDirectory.begin(disk, config.identity().dataDir())) {
      Path log = walDirectory(directory.path());
      Path download = directory.path().resolve(DOWNLOAD);
      try {
        long revision =
            new MemberWriter(tools, directory.path(), log)
                .write(
                    new MemberFile(member, config.identity().name()),
                    store -> {
                      var copy = content.fill(store, members, download);
                      copy.markRestored();
                      if (bump.amount() > 0) {
                        bump.warning(store.pendingRevision()).ifPresent(warnings::add);
                        copy.raiseRevision(bump.from(store.pendingRevision()));
                      }
                      return copy;
                    });
        disk.deleteTree(download);
        directory.complete();
        return new Restored(member, revision).with(warnings);
      } catch (IOException | RuntimeException e) {
        clear(log);
        throw e;
      }
    }
  }

  private Path walDirectory(Path directory) {
    var identity = config.identity();
    Path home = identity.dataDir().resolve(DataDirectory.HOME).toAbsolutePath();
    return identity
        .walDir()
        .map(Path::toAbsolutePath)
        .map(log -> log.startsWith(home) ? directory.resolve(home.relativize(log)) : log)
        .orElseGet(() -> directory.resolve(DataDirectory.WAL));
  }

  private void clear(Path log) throws IOException {
    for (String name : entries(log)) {
      disk.deleteTree(log.resolve(name));
    }
  }

  private void requireEmpty(Path directory, String flag) throws IOException {
    if (StoredFiles.exists(directory) && !StoredFiles.isDirectory(directory)) {
      throw new RestoreException("%s \"%s\" is not a directory".formatted(flag, directory));
    }
    List<String> found = entries(directory);
    if (!found.isEmpty()) {
      throw new RestoreException(
          ("%s \"%s\" not empty or could not be read: it contains '%s'; use an empty or"
                  + " new directory")
              .formatted(flag, directory, found.getFirst()));
    }
  }

  /** All that would be in the way; what an ended restore has left is not. */
  private List<String> entries(Path directory) throws IOException {
    return disk.list(directory).stream()
        .filter(name -> !SystemEntries.contains(name) && !name.equals(PartialDirectory.NAME))
        .toList();
  }
}
