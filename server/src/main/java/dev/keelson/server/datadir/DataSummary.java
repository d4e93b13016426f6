package dev.keelson.server.datadir;

import dev.keelson.raft.LogPosition;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.storage.wal.WalException;
import java.io.IOException;
import java.util.Optional;

/**
 * What a member's store holds, and whether its WAL continues it.
 *
 * @param members as of the last applied entry; empty if there is no store, or a newer one
 * @param newerFormat why this build must not open the store
 * @param recoveryError why no cluster can be recovered from this data
 */
public record DataSummary(
    Optional<MemberTable> members,
    Optional<String> newerFormat,
    LogPosition applied,
    long revision,
    WalCheck wal,
    Optional<IOException> recoveryError) {

  /** The result of comparing the WAL with the store. */
  public sealed interface WalCheck {
    /** The WAL as it is, or as a start will create or reset it. */
    record Continues(LogPosition base, long lastIndex) implements WalCheck {}

    /** It has lost entries that the store has applied (DU-apply). */
    record Mismatch(long firstIndex, long lastIndex) implements WalCheck {}

    /** It is corrupt, or belongs to another member. */
    record Unreadable(WalException cause) implements WalCheck {}
  }

  public boolean hasClientWrites() {
    return revision > 1;
  }
}
