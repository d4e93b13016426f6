package dev.keelson.server.state.apply;

import dev.keelson.api.command.Command;
import dev.keelson.raft.Bytes;
import dev.keelson.raft.LogPosition;
import dev.keelson.server.cluster.MemberTable;
import dev.keelson.server.state.quota.QuotaRegister;
import dev.keelson.storage.mvcc.MvccStore;
import java.util.List;

/**
 * Applies selected commands to a salvaged store, which becomes a snapshot. Unlike {@link
 * LogReplay}, it keeps no members, journal or timeline.
 */
public final class CommandReplay {
  /** The notes of the store on which the effect of a command depends. */
  public static final List<String> NOTES = List.of(VersionRegister.NOTE);

  private static final long BATCH_BYTES = 1 << 20;

  private final MvccStore store;
  private final Applier applier;

  public CommandReplay(MvccStore store) {
    this.store = store;
    this.applier =
        new Applier(
            store,
            MemberRegister.create(store, new MemberTable(0, List.of())),
            AlarmRegister.load(store),
            StandbyRegister.load(store),
            AuthRegister.load(store),
            VersionRegister.load(store),
            QuotaRegister.load(store),
            PendingAnswers.fittingTheHeap());
  }

  /** The command in the payload of an entry. */
  public static Command decode(Bytes payload) {
    return CommandCodec.decode(payload);
  }

  /** The caller commits the last batch. */
  public void apply(Command command, LogPosition entry) {
    var unused = applier.apply(command, entry, false);
    var unusedChanges = applier.takeLeaseChanges();
    if (store.pendingBytes() > BATCH_BYTES) {
      store.commitBatch(entry);
    }
  }
}
