package dev.keelson.server.admin;

import dev.keelson.api.command.Command;
import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.membership.ConfigurationCodec;
import dev.keelson.server.state.apply.CommandReplay;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.SalvagedStore;
import dev.keelson.storage.wal.SalvagedLog;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Applies WAL entries to a salvaged store, up to the first whose effect depends on lost data. The
 * revisions after that entry are unknown, and so are the results of comparisons. The keys of the
 * remaining entries are therefore only listed.
 */
final class SalvageReplay {
  private final SalvagedStore salvaged;
  private final long committed;

  /** Null once even the commands that read only settings cannot be applied. */
  private @Nullable CommandReplay replay;

  private boolean appliesKeys;

  /** Whether an entry after the store is known to exist, but is unreadable. */
  boolean hasGap;

  /** Whether the WAL ends before the store's last entry. */
  boolean isBehind;

  /** Commands that were not applied, because they may not be committed. */
  long uncommitted;

  /** Other commands that were not applied. */
  long skipped;

  boolean skippedAuth;

  /** By how much the recoveries that were not applied have raised the revision. */
  long skippedRaise;

  /**
   * @param committed the last entry that may be applied
   */
  SalvageReplay(SalvagedStore salvaged, long committed) {
    this.salvaged = salvaged;
    this.committed = committed;
    var certainty = salvaged.certainty();
    if (certainty.position() && certainty.settings()) {
      this.replay = new CommandReplay(salvaged.store());
      this.appliesKeys = certainty.keys();
    }
  }

  void run(SalvagedLog log) throws IOException {
    var applied = salvaged.store().applied();
    long next = applied.index() + 1;
    for (var entries = log.read(next); !entries.isEmpty(); entries = log.read(next)) {
      if (entries.getFirst().index() != next) {
        hasGap = true;
        replay = null;
      }
      for (Entry entry : entries) {
        // An older term remains from before the store was replaced by a snapshot.
        if (entry.term() >= applied.term()) {
          take(entry);
        }
      }
      next = entries.getLast().index() + 1;
    }
    hasGap |= next <= log.lastIndex();
    isBehind = applied.index() > log.lastIndex();
  }

  private void take(Entry entry) {
    var target = entry.index() <= committed ? replay : null;
    if (entry.type() == EntryType.CONFIGURATION) {
      var note = CommandReplay.decode(ConfigurationCodec.decodeWithNote(entry.payload()).note());
      long raise = note.getMemberChange().getRecovery().getRaiseRevision();
      if (raise > 0 && target != null && appliesKeys) {
        salvaged.store().raiseRevision(raise);
      } else {
        skippedRaise += raise;
      }
    } else if (entry.type() == EntryType.COMMAND) {
      var command = CommandReplay.decode(entry.payload());
      var keys = new CommandKeys(command);
      appliesKeys &= isDecidable(keys);
      if (target != null && (appliesKeys || command.hasAuth() || command.hasAlarm())) {
        target.apply(command, entry.position());
      } else {
        skip(command, keys, entry.index() > committed);
      }
    }
  }

  private boolean isDecidable(CommandKeys keys) {
    return (salvaged.certainty().leases() || !keys.usesLeases())
        && keys.valuesRead.stream().noneMatch(salvaged::hasLostValue);
  }

  private void skip(Command command, CommandKeys keys, boolean isUncommitted) {
    if (command.hasStateClaim()
        || command.hasMemberAttributes()
        || command.hasLeaseCheckpoints()
        || command.getAuth().hasLogin()) {
      return; // a snapshot has none of this
    }
    uncommitted += isUncommitted ? 1 : 0;
    skipped += isUncommitted ? 0 : 1;
    skippedAuth |= command.hasAuth();
    keys.written.forEach(salvaged.losses()::doubt);
    if (command.hasLeaseRevocation()) {
      for (var key : salvaged.store().attachedKeys(command.getLeaseRevocation().getLeaseId())) {
        salvaged.losses().doubt(new KeyRange.Single(key));
      }
    }
  }
}
