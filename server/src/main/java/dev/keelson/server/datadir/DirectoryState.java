package dev.keelson.server.datadir;

import dev.keelson.raft.LogPosition;
import java.io.IOException;
import java.util.Optional;

/** What a data directory holds, as far as its file names and marker files show. */
public sealed interface DirectoryState {
  /** No data. There may be system entries, and what an interrupted first start left. */
  record Empty() implements DirectoryState {}

  /** The member's directory holds this file, but no MEMBER. */
  record OtherFiles(String name) implements DirectoryState {}

  /** Only the separate WAL is there. */
  record WalOnly(boolean homeIsEmpty) implements DirectoryState {}

  /** The data of an etcd member. */
  record Etcd(boolean wasImportedBefore) implements DirectoryState {}

  /** An import stopped between its two renames. The imported data is complete. */
  record InterruptedImport() implements DirectoryState {}

  /** A restore stopped before its data was complete. */
  record InterruptedRestore() implements DirectoryState {}

  /** Only the copy of etcd's data that an import keeps. */
  record EtcdOriginalOnly() implements DirectoryState {}

  /** A member's data whose identity or installation marker cannot be read. */
  record Unreadable(IOException cause) implements DirectoryState {}

  /**
   * A member's data.
   *
   * @param diverged why the store cannot be trusted
   * @param installing the snapshot that was being installed
   */
  record MemberData(
      MemberFile file,
      WalState wal,
      Optional<String> diverged,
      Optional<LogPosition> installing,
      Membership membership)
      implements DirectoryState {
    /** Why the files alone rule out a recovery from this data; empty if they do not. */
    public Optional<IOException> recoveryError(DataDirectory directory) {
      if (wal != WalState.PRESENT) {
        return Optional.of(
            new RecoveryException(
                "%s has no WAL in %s: pass its WAL directory as --wal-dir"
                    .formatted(directory.root(), directory.wal())));
      }
      return diverged.map(
          unused ->
              new RecoveryException(
                  directory.root()
                      + " cannot be used: its state is corrupt or has diverged from the other"
                      + " members"));
    }
  }

  /**
   * The markers about a member's place in its cluster. A restore from its data needs none of them.
   *
   * @param damage if present, the other components are unknown
   */
  record Membership(
      boolean wasForced,
      boolean wasForcedWithData,
      boolean isRejoining,
      Optional<Exclusion> exclusion,
      Optional<CorruptFileException> damage) {}

  /** Whether the WAL is where the flags say. */
  enum WalState {
    PRESENT,
    /** The first start has not created it yet, or an older release did not record that it had. */
    NOT_CREATED,
    LOST,
    /** It is in the member's directory, but {@code --wal-dir} is set. */
    FLAG_ADDED,
    /** The member ran with {@code --wal-dir}, which is not set. */
    FLAG_MISSING,
    /** The member ran with {@code --wal-dir}, and that directory is empty. */
    VOLUME_MISSING
  }
}
