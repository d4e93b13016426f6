package dev.keelson.raft.role;

import dev.keelson.raft.Effect;
import dev.keelson.raft.Entry;
import dev.keelson.raft.HardState;
import dev.keelson.raft.Input;
import dev.keelson.raft.LogReader;
import dev.keelson.raft.Message;
import dev.keelson.raft.Output;
import dev.keelson.raft.RaftConfig;
import dev.keelson.raft.RaftStatus;
import dev.keelson.raft.RandomSource;
import dev.keelson.raft.RestoredState;
import java.util.ArrayList;
import java.util.List;

/** Members that keep parts of their log that they must drop, or drop what they must keep. */
public final class TamperedLogs {
  private TamperedLogs() {}

  /** Mutant 9: the log is truncated after each message's entries, even committed ones. */
  public static final class TruncatesToEachMessage extends TamperedMember {
    private static final String COMMIT = "commit";

    private long told;

    public TruncatesToEachMessage(
        RaftConfig config, RestoredState restored, LogReader log, RandomSource random) {
      super(config, restored, log, random);
    }

    @Override
    public Output step(Input input) {
      if (input instanceof Input.Receive(Message.AppendRequest request)
          && request.term() == state.term()
          && !(transitions.role() instanceof Leader)
          && !request.entries().isEmpty()
          && request.previous().index() < state.log.lastIndex()
          && state.log.holds(request.previous())) {
        truncateTo(request.entries());
      }
      var output = super.step(input);
      told = Math.max(told, output.status().commitIndex());
      return new Output(
          output.effects().stream().map(TruncatesToEachMessage::withoutCommit).toList(), status());
    }

    /** The log itself would refuse, so its commit index is lowered first. */
    private void truncateTo(List<Entry> entries) {
      long committed = state.log.commit();
      change(state.log, COMMIT, Math.min(committed, entries.getFirst().index() - 1));
      if (state.append(entries)) {
        transitions.configurationChanged();
      }
      change(state.log, COMMIT, Math.min(committed, state.log.lastIndex()));
    }

    /** Storage would refuse as well. */
    private static Effect withoutCommit(Effect effect) {
      return effect instanceof Effect.Append(var sequence, var entries, var kept, var mustSync)
          ? new Effect.Append(
              sequence, entries, new HardState(kept.term(), kept.votedFor(), 0), mustSync)
          : effect;
    }

    @Override
    public RaftStatus status() {
      var status = super.status();
      return new RaftStatus(
          status.id(),
          status.role(),
          status.term(),
          status.leaderId(),
          Math.max(told, status.commitIndex()),
          status.appliedIndex(),
          status.lastIndex(),
          status.durableIndex(),
          status.configuration(),
          status.readyToStop());
    }
  }

  /** Mutant 8: entries after an installed snapshot's position are kept. */
  public static final class KeepsItsSuffix extends TamperedMember {
    private List<Entry> suffix = List.of();

    public KeepsItsSuffix(
        RaftConfig config, RestoredState restored, LogReader log, RandomSource random) {
      super(config, restored, log, random);
    }

    @Override
    public Output step(Input input) {
      var output = super.step(input);
      for (var effect : output.effects()) {
        if (effect instanceof Effect.InstallSnapshot(var snapshot)) {
          suffix = behind(snapshot.position().index());
        }
      }
      if (!(input instanceof Input.SnapshotInstalled) || suffix.isEmpty()) {
        return output;
      }
      if (state.append(suffix)) {
        transitions.configurationChanged();
      }
      suffix = List.of();
      var kept = super.step(new Input.Tick());
      var effects = new ArrayList<>(output.effects());
      effects.addAll(kept.effects());
      return new Output(effects, kept.status());
    }

    private List<Entry> behind(long index) {
      var entries = new ArrayList<Entry>();
      while (index + entries.size() < state.log.lastIndex()) {
        long from = index + entries.size() + 1;
        entries.addAll(state.log.read(from, state.log.lastIndex() + 1, Long.MAX_VALUE));
      }
      return List.copyOf(entries);
    }
  }
}
