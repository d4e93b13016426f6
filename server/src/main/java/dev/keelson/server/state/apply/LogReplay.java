package dev.keelson.server.state.apply;

import dev.keelson.raft.Entry;
import dev.keelson.raft.LogReader;
import dev.keelson.server.state.journal.JournalWriter;
import dev.keelson.server.state.quota.QuotaRegister;
import dev.keelson.server.state.timeline.TimelineWriter;
import dev.keelson.storage.mvcc.MvccStore;
import java.util.List;

/** Applies a member's log to a store that no running member uses. */
public final class LogReplay {
  private static final long BATCH_BYTES = 1 << 20;

  private LogReplay() {}

  /** Applies the entries after those that the store has, up to and including {@code last}. */
  public static void run(MvccStore store, LogReader log, long last) {
    while (store.applied().index() < last) {
      var entries = log.read(store.applied().index() + 1, last + 1, BATCH_BYTES);
      apply(store, entries, JournalWriter.MAX_BYTES, false);
    }
  }

  /** Applies the next entries as a running member does, so that their state hashes agree. */
  public static void catchUp(MvccStore store, List<Entry> entries, long journalBytes) {
    apply(store, entries, journalBytes, true);
  }

  private static void apply(
      MvccStore store, List<Entry> entries, long journalBytes, boolean takesHashes) {
    var applier =
        new Applier(
            store,
            MemberRegister.load(store).orElseThrow(),
            AlarmRegister.load(store),
            StandbyRegister.load(store),
            AuthRegister.load(store),
            VersionRegister.load(store),
            QuotaRegister.load(store),
            PendingAnswers.fittingTheHeap());
    var journal = new JournalWriter(store, journalBytes);
    var timeline = new TimelineWriter(store);
    for (Entry entry : entries) {
      switch (entry.type()) {
        case COMMAND -> {
          var command = CommandCodec.decode(entry.payload());
          long before = store.pendingRevision();
          var unused = applier.apply(command, entry.position(), false);
          journal.applied(command, before);
          timeline.applied(entry.position(), command.getRequestId());
        }
        case CONFIGURATION -> {
          var unused = applier.configure(entry, timeline);
        }
        case NO_OP -> timeline.applied(entry.position(), 0);
      }
      if (takesHashes && StateComparison.isDue(entry.index())) {
        var unused = store.takeStateHash(entry.position());
      }
      if (entry.index() == entries.getLast().index() || store.pendingBytes() > BATCH_BYTES) {
        var unused = applier.takeLeaseChanges();
        journal.seal();
        store.commitBatch(entry.position());
      }
    }
  }
}
