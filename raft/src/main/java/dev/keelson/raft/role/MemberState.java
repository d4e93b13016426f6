package dev.keelson.raft.role;

import dev.keelson.raft.Entry;
import dev.keelson.raft.EntryType;
import dev.keelson.raft.Invariant;
import dev.keelson.raft.LogReader;
import dev.keelson.raft.RaftConfig;
import dev.keelson.raft.RandomSource;
import dev.keelson.raft.RestoredState;
import dev.keelson.raft.log.ApplyWindow;
import dev.keelson.raft.log.RaftLog;
import dev.keelson.raft.membership.ConfigurationCodec;
import dev.keelson.raft.membership.ConfigurationHistory;
import dev.keelson.raft.read.PendingReads;
import dev.keelson.raft.step.EffectCollector;
import java.util.List;

/** The state that a member keeps across roles. */
final class MemberState {
  private static final long CONFIGURATION_SCAN_BYTES = 4L << 20;
  private static final int MAX_READ_AGE_ELECTIONS = 10;

  final RaftConfig config;
  final RaftLog log;
  final TermAndVote termAndVote;
  final ConfigurationHistory membership;
  final ApplyWindow apply;
  final EffectCollector effects;
  final ElectionTimer timer;
  final PendingReads reads;

  /** Whether this member stops soon and must not lead any more. */
  boolean stopping;

  MemberState(RaftConfig config, RestoredState state, LogReader reader, RandomSource random) {
    this.config = config;
    var hardState = state.hardState();
    long base = state.base().position().index();
    // The saved commit index lags; what was applied was committed.
    this.log = new RaftLog(reader, Math.max(hardState.commit(), state.appliedIndex()));
    Invariant.check(
        base >= log.firstIndex() - 1 && base <= state.appliedIndex(),
        "snapshot index %d is outside [%d, %d], the start of the log and the applied" + " index",
        base,
        log.firstIndex() - 1,
        state.appliedIndex());
    Invariant.check(
        hardState.term() >= log.last().term(),
        "current term %d is behind the log's last term %d",
        hardState.term(),
        log.last().term());
    this.termAndVote = new TermAndVote(hardState, log.durability());
    this.membership = new ConfigurationHistory(base, state.base().configuration());
    this.apply = new ApplyWindow(state.appliedIndex(), config.maxApplyBytes());
    this.effects = new EffectCollector(log.durability());
    this.timer = new ElectionTimer(config.electionTicks(), random);
    this.reads =
        new PendingReads(
            config.maxPendingReads(),
            (long) MAX_READ_AGE_ELECTIONS * config.electionTicks(),
            random.nextLong());
    readConfigurations(base + 1);
  }

  private void readConfigurations(long from) {
    long next = from;
    while (next <= log.lastIndex()) {
      var entries = log.read(next, log.lastIndex() + 1, CONFIGURATION_SCAN_BYTES);
      noteConfigurations(entries);
      next = entries.getLast().index() + 1;
    }
    membership.committed(log.commit());
  }

  long id() {
    return config.id();
  }

  long term() {
    return termAndVote.term();
  }

  boolean isVoter() {
    return membership.current().isVoter(config.id());
  }

  /** Appends entries; returns whether they brought another configuration into force. */
  boolean append(List<Entry> entries) {
    boolean restored = membership.truncateFrom(entries.getFirst().index());
    log.append(entries);
    return noteConfigurations(entries) || restored;
  }

  private boolean noteConfigurations(List<Entry> entries) {
    boolean changed = false;
    for (var entry : entries) {
      if (entry.type() == EntryType.CONFIGURATION) {
        membership.append(entry.index(), ConfigurationCodec.decode(entry.payload()));
        changed = true;
      }
    }
    return changed;
  }

  boolean commitTo(long index) {
    boolean moved = log.commitTo(index);
    if (moved) {
      membership.committed(index);
    }
    return moved;
  }
}
