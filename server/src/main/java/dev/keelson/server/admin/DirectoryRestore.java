package dev.keelson.server.admin;

import dev.keelson.machine.disk.Disk;
import dev.keelson.machine.disk.StoredFiles;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.LogReader;
import dev.keelson.server.admin.SnapshotRestore.Restored;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.server.datadir.DataDirectory;
import dev.keelson.server.datadir.DirectoryState;
import dev.keelson.server.datadir.RecoveryException;
import dev.keelson.server.datadir.StorageEnvironment;
import dev.keelson.server.health.StorageError;
import dev.keelson.server.state.apply.LogReplay;
import dev.keelson.storage.mvcc.MvccStore;
import dev.keelson.storage.mvcc.engine.EngineException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Restores a member of a new cluster from the data directory of a stopped member, including the
 * entries of its WAL that its store has not flushed. The source is locked and not modified.
 */
public final class DirectoryRestore {

  private static final int BUFFER_BYTES = 1 << 20;

  private DirectoryRestore() {}

  /**
   * The member to restore from.
   *
   * @param walDir its WAL directory, if that is a separate one
   * @param includeUncommitted also apply the entries that the member did not know as committed
   */
  public record Source(Path dataDir, Optional<Path> walDir, boolean includeUncommitted) {}

  /** Whether this is a Keelson data directory, in either layout. */
  public static boolean isDataDirectory(Disk disk, Path directory) throws IOException {
    if (!StoredFiles.isDirectory(directory)) {
      return false;
    }
    var state = DataDirectory.of(disk, directory, Optional.empty()).inspect();
    return state instanceof DirectoryState.MemberData || state instanceof DirectoryState.Unreadable;
  }

  /**
   * Writes the data directory that the configuration names.
   *
   * @throws IOException with one line for the operator
   */
  public static Restored run(
      StorageEnvironment tools, Source source, RevisionBump bump, ServerConfig config)
      throws IOException {
    var files = DataDirectory.of(tools.disk(), source.dataDir, source.walDir);
    if (files.inspect() instanceof DirectoryState.MemberData data
        && data.wal() != DirectoryState.WalState.PRESENT) {
      String problem =
          "%s has no WAL in %s: pass its WAL directory as --source-wal-dir"
              .formatted(source.dataDir, files.wal());
      throw data.wal() == DirectoryState.WalState.LOST
          ? new CorruptDirectoryException(problem)
          : new RecoveryException(problem);
    }
    try {
      try {
        return fromStopped(tools, source, bump, config);
      } catch (CorruptDirectoryException e) {
        if (!Salvage.mayBeCopy(tools, source)) {
          throw e;
        }
        return fromCopy(tools, source, bump, config, e);
      }
    } catch (EngineException | UncheckedIOException e) {
      String problem = "failed to restore from %s: %s".formatted(source.dataDir, e.getMessage());
      throw e instanceof EngineException && StorageError.of(e).isBadFile()
          ? new CorruptDirectoryException(problem)
          : new RecoveryException(problem);
    }
  }

  /** The files of a running member are copied at different times, so they may not match. */
  private static Restored fromCopy(
      StorageEnvironment tools,
      Source source,
      RevisionBump bump,
      ServerConfig config,
      CorruptDirectoryException refusal)
      throws IOException {
    var warnings = new ArrayList<String>();
    warnings.add(
        source.dataDir
            + " seems to be a copy of a running member. The restore has its last consistent state,"
            + " without the history of the keys. If clients have seen later revisions, restore with"
            + " --bump-revision=1000000000 --mark-compacted");
    SnapshotRestore.StoreSource store =
        scratch -> {
          Path salvaged;
          try (var salvage = Salvage.of(tools, source, scratch)) {
            if (!salvage.isConsistent()) {
              throw refusal;
            }
            warnings.addAll(salvage.warnings());
            salvaged = salvage.flush();
          }
          return MvccStore.open(
              tools.engines().openReadOnly(salvaged), StorageEnvironment.UNCACHED);
        };
    return SnapshotRestore.run(tools, source.dataDir, store, bump, config).with(warnings);
  }

  private static Restored fromStopped(
      StorageEnvironment tools, Source source, RevisionBump bump, ServerConfig config)
      throws IOException {
    try (var member = open(tools, source)) {
      var log = member.log();
      long end = member.last().index();
      long last = source.includeUncommitted || isOnlyVoter(member) ? end : member.commit();
      Path live = member.storeFiles();
      SnapshotRestore.StoreSource store =
          scratch ->
              last > member.applied()
                  ? replayed(tools, copy(tools, live, scratch), log, last)
                  : MvccStore.open(tools.engines().openReadOnly(live), StorageEnvironment.UNCACHED);
      var warnings = leftOut(source.dataDir, log, last, end);
      return SnapshotRestore.run(tools, source.dataDir, store, bump, config).with(warnings);
    }
  }

  private static StoppedMember open(StorageEnvironment tools, Source source) throws IOException {
    try {
      return StoppedMember.open(tools, source.dataDir, source.walDir);
    } catch (Disk.DirectoryLockedException e) {
      throw new RecoveryException(
          e.getMessage() + ": stop the member first, or use `keelson snapshot save`");
    }
  }

  /** Such a member commits everything in its WAL at its next start. */
  private static boolean isOnlyVoter(StoppedMember member) {
    var configuration = member.latest().configuration();
    return configuration.voters().equals(List.of(member.id()))
        && configuration.outgoing().isEmpty();
  }

  private static List<String> leftOut(Path dataDir, LogReader log, long last, long end) {
    long commands = 0;
    for (long next = last + 1; next <= end; ) {
      var entries = log.read(next, end + 1, BUFFER_BYTES);
      commands += entries.stream().filter(entry -> entry.type() == EntryType.COMMAND).count();
      next += entries.size();
    }
    return commands == 0
        ? List.of()
        : List.of(
            ("the last %d entries in the WAL of %s are not restored, because the member"
                    + " did not know whether they were committed. The cluster may have acknowledged"
                    + " them: restore from a member that stopped later, or pass"
                    + " --include-uncommitted")
                .formatted(commands, dataDir));
  }

  private static MvccStore replayed(
      StorageEnvironment tools, Path directory, LogReader log, long last) {
    var store = MvccStore.open(tools.engines().open(directory), StorageEnvironment.UNCACHED);
    try {
      LogReplay.run(store, log, last);
      return store;
    } catch (RuntimeException e) {
      store.close();
      throw e;
    }
  }

  private static Path copy(StorageEnvironment tools, Path from, Path to) throws IOException {
    var disk = tools.disk();
    disk.createDirectories(to);
    var buffer = new byte[BUFFER_BYTES];
    for (String name : disk.list(from).stream().filter(tools.engines()::isData).toList()) {
      try (var in = Files.newInputStream(from.resolve(name));
          var out = disk.open(to.resolve(name), Disk.Mode.CREATE)) {
        long position = 0;
        for (int read = in.read(buffer); read > 0; read = in.read(buffer)) {
          out.write(ByteBuffer.wrap(buffer, 0, read), position);
          position += read;
        }
      }
    }
    return to;
  }
}
