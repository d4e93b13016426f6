package dev.keelson.server.datadir;

import dev.keelson.api.command.Command;
import dev.keelson.api.command.MemberChange;
import dev.keelson.api.command.MemberUrls;
import dev.keelson.api.command.Recovery;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.HardState;
import dev.keelson.raft.membership.Configuration;
import dev.keelson.raft.membership.ConfigurationCodec;
import dev.keelson.storage.wal.Wal;
import java.io.IOException;
import java.util.List;

/**
 * Membership changes that are appended to the WAL of a member that is not running, and after which
 * it is the only member. It elects itself at its next start and commits the change. After a crash
 * the entry is either complete or absent.
 */
public final class OfflineChange {
  private OfflineChange() {}

  /**
   * Changes the peer URLs of a cluster's only member.
   *
   * @param last the last configuration in the WAL
   * @param forks whether this is a forced recovery too, because the original may keep running
   */
  public static void updatePeerUrls(
      Wal wal, Configuration last, long id, List<String> urls, boolean forks) throws IOException {
    if (forks) {
      removeOthers(wal, wal.hardState().term() + 1, last, id, 0);
    }
    var update = MemberUrls.newBuilder().setMemberId(id).addAllPeerUrls(urls);
    append(
        wal,
        wal.hardState().term() + 1,
        forks ? alone(last, id) : last,
        id,
        MemberChange.newBuilder().setUpdate(update));
  }

  /**
   * Removes all other members.
   *
   * @param term above every term that a surviving member knows
   * @param raiseRevision added to the revision, which is then compacted
   */
  public static void removeOthers(
      Wal wal, long term, Configuration last, long id, long raiseRevision) throws IOException {
    var recovery = Recovery.newBuilder().setMemberId(id).setRaiseRevision(raiseRevision);
    append(wal, term, last, id, MemberChange.newBuilder().setRecovery(recovery));
  }

  private static Configuration alone(Configuration last, long id) {
    return new Configuration(last.version() + 1, List.of(id), List.of(), List.of(), List.of());
  }

  private static void append(
      Wal wal, long term, Configuration last, long id, MemberChange.Builder change)
      throws IOException {
    var note = Bytes.wrap(Command.newBuilder().setMemberChange(change).build().toByteArray());
    var entry =
        new Entry(
            term,
            wal.lastIndex() + 1,
            EntryType.CONFIGURATION,
            ConfigurationCodec.encode(alone(last, id), note));
    wal.append(List.of(entry), new HardState(term, id, wal.hardState().commit()));
    wal.sync();
  }
}
