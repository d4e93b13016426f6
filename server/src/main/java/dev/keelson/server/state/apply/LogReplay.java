package dev.keelson.server.state.apply;

import dev.keelson.raft.Entry;
import dev.keelson.raft.LogReader;
import dev.keelson.server.state.journal.JournalWriter;
import dev.keelson.server.state.quota.QuotaRegister;
import dev.keelson.server.state.timeline.TimelineWriter;
import dev.keelson.storage.mvcc.MvccStore;

/** Applies a member's log to a store that no running member uses. */
public final class LogReplay {
  private static final long BATCH_BYTES = 1 << 20;

  private LogReplay() {}

  /** Applies the entries after those that the store has, up to and including {@code last}. */
  public static void run(MvccStore store, LogReader log, long last) {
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
    var journal = new JournalWriter(store, JournalWriter.MAX_BYTES);
    var timeline = new TimelineWriter(store);
    for (long next = store.applied().index() + 1; next <= last; ) {
      for (Entry entry : log.read(next, last + 1, BATCH_BYTES)) {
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
        if (entry.index() == last || store.pendingBytes() > BATCH_BYTES) {
          var unused = applier.takeLeaseChanges();
          journal.seal();
          store.commitBatch(entry.position());
        }
        next++;
      }
    }
  }
}
